"""num_pending is exact for filtered consumers in the middle of a stream that takes several rounds to count."""
# case: gate=release seconds=60 cpu=20

from cluster_lib import Cluster, until
from heap_lib import Flooder
from peer import check, done

COUNT = 1_200_000

cluster = Cluster(names="a", start=False)
cluster.launch("a", clustered=False)
cluster.healthy("a", 90)
js = cluster.client()
js.stream("S", subjects=["s.>"])
writer = Flooder(cluster.running["a"])
for start in range(0, COUNT, 10_000):
    writer.send("".join(f"PUB s.{n % 100}.{n % 4} 0\r\n\r\n" for n in range(start, start + 10_000)))
    writer.flush()
    until(lambda: js.state("S").get("messages"), start + 10_000, 30)

for name, first in (("early", 500_001), ("late", 700_001)):
    config = {"durable_name": name, "filter_subject": "s.*.1", "deliver_policy": "by_start_sequence", "opt_start_seq": first}
    created = js.api(f"CONSUMER.CREATE.S.{name}", {"stream_name": "S", "config": {**config, "ack_policy": "explicit"}})
    check(f"{name} is created with its count", created.get("num_pending") == (COUNT - first + 1) // 4, created.get("num_pending"))

cluster.stop("a")
cluster.launch("a", clustered=False)
cluster.healthy("a", 90)
js = cluster.client()
pending = [int(message["reply"].split(".")[-1]) for message in js.fetch("S", "late", 1, 30)]
check("the first delivery after a restart has the count", pending == [124_999], pending)
listed = [each["num_pending"] for each in js.api("CONSUMER.LIST.S")["consumers"]]
check("the list has both counts", sorted(listed) == [124_999, 175_000], listed)
done()
