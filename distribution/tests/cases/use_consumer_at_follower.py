"""Every replica's dashboard finds a consumer by its name. Otherwise its page says "There is no consumer" after a reload."""
# case: gate=release seconds=30 cpu=25

from functools import partial

from cluster_lib import Cluster
from parity_lib import until
from peer import check, done

cluster = Cluster()
js = cluster.client()
js.stream("ORDERS", subjects=["orders"], num_replicas=3)
js.consumer("ORDERS", "worker")
leader = js.leader("ORDERS")


def names(server: str, query: str) -> list[str]:
    streams = cluster.http(server, "/streamz?account=APP&stream=ORDERS" + query).get("streams", [])
    return [consumer["name"] for stream in streams for consumer in stream["consumers"]]


for server in cluster.running:
    role = "leader" if server == leader else "follower"
    check(f"the {role} {server} lists it", until(partial(names, server, ""), ["worker"], 20) == ["worker"])
    found = until(partial(names, server, "&consumer=worker"), ["worker"], 20)
    check(f"the {role} {server} finds it by name", found == ["worker"], found)
done()
