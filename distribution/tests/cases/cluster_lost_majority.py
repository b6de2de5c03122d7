"""Streams without a majority hold up no other stream of their server."""
# case: gate=release seconds=55 cpu=23

from cluster_lib import Cluster, until
from peer import check, done

# A leader gives up after three and a half heartbeats.
cluster = Cluster(jetstream='raft_heartbeat: "3s"')
js = cluster.client("a")
names = [f"L{number}" for number in range(6)]
js.stream("ONE", subjects=["one"], placement={"tags": ["a"]})
for name in names:
    js.stream(name, subjects=[name], num_replicas=3)
    assert js.whole(name) and js.lead("a", name)


def groups():
    return cluster.http("a", "/raftz?acc=APP")["APP"].values()


cluster.kill("b", "c")
for count, name in enumerate(names[:1] * 8 + names, 1):
    js.post(name, b"x" * 1_000_000)
    until(lambda: sum(group["pindex"] - group["committed"] for group in groups()), count, 0.3)
answers = [js.ask("one", "y" * 10_000, seconds=20).get("seq") for _ in range(20)]
states = [group["state"] for group in groups()]
check("another stream stores its messages before the leaders give up", answers[-1] == 20 and set(states) == {"LEADER"}, states)
done()
