"""What a follower's client publishes between the death of the leader and the next election is counted as dropped. Natrium only."""
# case: gate=release seconds=20 cpu=15

from cluster_lib import Cluster, until
from load_lib import Setup, flood
from peer import check, done

cluster = Cluster()
js = cluster.client("a")
js.stream("TICKS", num_replicas=3)
js.lead("b", "TICKS")


def dropped():
    return cluster.http("a", "/varz")["stream_drops"]["total"]


def stored():
    return js.state("TICKS")["messages"] - 1


def routes():
    return {route["remote_name"] for route in cluster.http("a", "/routez")["routes"]}


js.lead("c", "TICKS")
js.put("TICKS")
check("a transfer drops nothing", dropped() == 0, dropped())

cluster.kill("c")
until(routes, {"b"}, 10)
with flood(Setup(3, lambda: cluster.client("a")), "PUB TICKS 4\r\ntick\r\n") as ticks:
    until(lambda: js.ask("$JS.API.STREAM.INFO.TICKS", "", None, 0.5).get("cluster", {}).get("leader") in ("a", "b"), True, 30)
sent = ticks.sent
check("all is stored or counted", until(lambda: stored() + dropped() >= sent, True, 5), (stored(), dropped(), sent))
check("the gap is long enough to lose messages", stored() < sent, (stored(), sent))
check("the log names the stream", cluster.running["a"].wait_for('messages for stream "TICKS" of account "APP": it has no leader'))
done()
