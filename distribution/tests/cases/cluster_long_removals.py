"""A long purge and a tighter limit, which the leader writes in batches, leave all replicas the same.

A second argument names the executable of the two followers, such as that of release 0.7.0.
"""
# case: gate=release seconds=58 cpu=25

import sys

from cluster_lib import Cluster, until
from heap_lib import Flooder
from peer import check, done

cluster = Cluster(start=False)
cluster.launch("a")
sys.argv[1] = sys.argv[-1]
cluster.start("b", "c")
js = cluster.client("a")
js.stream("S", subjects=["s.>"], num_replicas=3)
check("a leads", js.lead("a", "S"))
js.consumer("S", "C", filter_subject="s.*.7")
writer = Flooder(cluster.running["a"])
for start in range(0, 40_000, 2_000):
    writer.send("".join(f"PUB s.{n % 2}.{n % 100} 1\r\nx\r\n" for n in range(start, start + 2_000)))
    writer.flush()
    until(lambda: js.state("S").get("messages"), start + 2_000, 30)


def replicas_have(count: int) -> bool:
    return bool(until(lambda: cluster.counts("S"), [count] * 3, 30) == [count] * 3)


purged = js.api("STREAM.PURGE.S", {"filter": "s.0.*", "keep": 50})
check("the purge counts all its batches", purged.get("purged") == 19_950, purged)
check("each replica has applied them", replicas_have(20_050), cluster.counts("S"))
js.edit("S", max_msgs_per_subject=2)
check("each replica keeps the tighter limit", replicas_have(150), cluster.counts("S"))
check("the consumer counts what is left", js.info_of("S", "C").get("num_pending") == 2)
check("b takes over", js.lead("b", "S"))
check("another leader has the same messages", js.state("S").get("first_seq") == 39_802, js.state("S"))
done()
