"""Declared streams appear once although the meta leader dies midway, and none replaces that of a single server that joins last."""
# case: gate=release seconds=50 cpu=50

import re

from cluster_lib import Cluster, until
from cluster_rig import cluster_block
from peer import check, done
from rig import http_text

STREAMS = sorted(f"S{number}" for number in range(40))
MANY = "streams: [" + ", ".join(f"{{name: {name}, num_replicas: 3, consumers: [{{name: work}}]}}" for name in STREAMS) + "]"
ONE = "streams: [{name: ORDERS, consumers: [{name: work}]}]\nkv_buckets: [{bucket: settings}]"
ANONYMOUS: dict[str, dict[str, str]] = {"app": {}}


class NamingOthers(Cluster):
    """Each server has routes to the other two only, so the number of its routes does not tell the cluster's size."""

    def routing(self, name: str) -> str:
        return cluster_block(self.name, self.places[name]["route"], (self.places[each]["route"] for each in self.first if each != name))


def gauges(name: str) -> dict[str, float]:
    page = http_text(cluster.places[name]["http"], "/metrics")
    return {field: float(value) for field, value in re.findall(r"^gnatsd_varz_declarations_(\w+)\{.*} (\S+)$", page, re.MULTILINE)}


def await_gauges(name: str, total: int, missing: int = 0) -> None:
    wanted = {"total": total, "missing": missing, "different": 0, "unchecked": 0}
    check(f"the metrics of {name} are {wanted}", (seen := until(lambda: gauges(name), wanted, 90)) == wanted, seen)


def is_logged(text: str) -> bool:
    return any(text in server.log() for server in cluster.running.values())


cluster = Cluster(accounts="", jetstream=MANY, logins=ANONYMOUS, start=False)
for name in "cab":
    cluster.launch(name)
check("the first stream is created", until(lambda: is_logged("Created the declared"), True, 90))
leader = cluster.http("a", "/jsz")["meta_cluster"]["leader"]
cluster.kill(leader)
for name in cluster.running:
    await_gauges(name, 2 * len(STREAMS))
cluster.start(leader)
await_gauges(leader, 2 * len(STREAMS))
js = cluster.client(leader)
check("each stream exists once", js.api("STREAM.NAMES")["streams"] == STREAMS)
check("and so does its consumer", all(js.api("CONSUMER.NAMES." + name)["consumers"] == ["work"] for name in STREAMS))
check("no server reports an error", not is_logged("Cannot provide"))
cluster.end()

cluster = NamingOthers(accounts="", jetstream=ONE, logins=ANONYMOUS, start=False)
cluster.launch("c", clustered=False)
check("a single server stores a message", cluster.healthy("c", 90) and cluster.client("c").put("ORDERS")["seq"] == 1)
cluster.start("a", "b")
await_gauges("a", 3, missing=3)
check("the log names the awaited route", until(lambda: is_logged(f"server 127.0.0.1:{cluster.places['c']['route']} has not answered"), True, 30))
cluster.restart("c")
for name in "abc":
    await_gauges(name, 3)
check("the stream goes on", cluster.client("a").put("ORDERS")["seq"] == 2)
done()
