"""A replica catches up although its consumers, a single one, or the meta group's state exceed max_pending."""
# case: gate=search seconds=234 cpu=74 needs=idle

from cluster_lib import ACCOUNTS, SECOND, Cluster, problem, until
from peer import check, done

PENDING = 200_000
cluster = Cluster(accounts=ACCOUNTS % "enabled" + "max_payload: 64KB\nmax_pending: 512KB\n")
js = cluster.client("a")
for name in ("MANY", "HUGE"):
    js.stream(name, subjects=[name], num_replicas=3)
for number in range(40):
    js.consumer("MANY", f"c{number}", metadata={"filler": "x" * 30_000})
js.consumer("HUGE", "c", max_ack_pending=-1, ack_wait=3600 * SECOND)
assert js.fill_stream("HUGE", PENDING, 1) == PENDING
while js.fetch("HUGE", "c", 2000):
    pass

cluster.stop("c")
cluster.wipe("c")
cluster.launch("c")
healthy = cluster.healthy("c", 40)
check("a server with an empty store becomes healthy", healthy, cluster.health("c"))
if not healthy:
    done()
assert js.lead("c", "MANY") and js.lead("c", "HUGE")
check("it has all consumers", js.api("CONSUMER.NAMES.MANY").get("total") == 40)
info = js.info_of("HUGE", "c")
check("it has the pending messages", info.get("num_ack_pending") == PENDING, info)

answer = js.api("CONSUMER.CREATE.HUGE.c", {"stream_name": "HUGE", "config": {**info["config"], "description": "changed"}})
check("the huge consumer can be changed", not problem(answer), answer)
js.put("HUGE")
counts = until(lambda: cluster.counts("HUGE"), [PENDING + 1] * 3, 20)
check("all replicas go on behind that entry", counts == [PENDING + 1] * 3, counts)
slow = [cluster.http(name, "/varz")["slow_consumers"] for name in "abc"]
check("no route has overflowed", slow == [0, 0, 0], slow)
done()
