"""After an upgrade, the scrub finds the differences that 0.4.0 has left. NATRIUM_OLD is the executable of 0.4.0. Natrium only."""
# case: gate=search seconds=120 cpu=90 needs=natrium-0.4.0

import os
import sys

from cluster_lib import Cluster, Worker, problem, until
from divergence_lib import adopt, body, five_messages, fork, orphans, put, replication
from peer import check, done

NEW, OLD = sys.argv[1], os.environ["NATRIUM_OLD"]
STREAMS = ("FOLLOWS", "LEADS", "PAIR")


def write(js: Worker, text: str) -> None:
    for stream in STREAMS:
        put(js, stream, text, 10)


sys.argv[1] = OLD
cluster = Cluster(jetstream='key: "a key for the stores of this case"')
for name in (*STREAMS, "SAME"):
    five_messages(cluster, name, compression="s2")
assert cluster.client("a").fill_stream("SAME", 80_000, 1000) == 80_000
assert cluster.client("a").fill_stream("FOLLOWS", 5_000) == 5_000
fork(cluster, lambda js: write(js, "old"))
write(cluster.client("c"), "new")
cluster.start("a")
js = cluster.client("a")
check("0.4.0 serves both versions", [js.lead(name, "LEADS") and body(js, "LEADS", 6) for name in "ab"] == ["old", "new"])
assert js.lead("a", "PAIR") and js.scale("PAIR", 2), js.api("STREAM.INFO.PAIR")

cluster.stop(*"abc")
sys.argv[1] = NEW
cluster.jetstream += "\nscrub_interval: 0"
cluster.launch("b")
cluster.launch("c")
assert until(lambda: cluster.http("c", "/healthz?js-meta-only=true").get("status"), "ok", 90) == "ok"  # PAIR needs a
cluster.jetstream = cluster.jetstream.split("\n")[0]
js = cluster.client("c")
advisories = js.listen("$JS.EVENT.ADVISORY.STREAM.REPLICA_DIVERGED.*")
cluster.start("a")
assert cluster.healthy("b", 90) and cluster.healthy("c", 90)
assert all(js.lead("a", name) for name in ("SAME", "PAIR", "LEADS"))
check("the majority outvotes the leader", until(lambda: list(orphans(cluster, "a")), ["LEADS"], 60) == ["LEADS"])
check("two replicas are only reported", until(lambda: replication(cluster, "a")["disputed"], 1, 30) == 1 and not problem(js.put("PAIR")))
check("equal replicas pass", until(lambda: replication(cluster, "a")["comparisons"], 3, 90) == 3, replication(cluster, "a"))
check("scrub_interval: 0 compares nothing", [replication(cluster, name)["comparisons"] for name in "bc"] == [0, 0])
told = sorted(each["subject"].split(".")[-1] for each in js.take(advisories, 3, 1))
check("each has one advisory", told == ["LEADS", "PAIR"], told)

assert js.lead("c", "FOLLOWS")
cluster.restart("b")
assert js.lead("b", "FOLLOWS")
check("the majority outvotes a follower", until(lambda: sorted(orphans(cluster, "a")), ["FOLLOWS", "LEADS"], 60) == ["FOLLOWS", "LEADS"])
check("its orphan names the messages", "from sequence 5006 to" in (why := orphans(cluster, "a")["FOLLOWS"]["diverged"]), why)
check("the others keep their replicas", not orphans(cluster, "b") and not orphans(cluster, "c"))
check("the fresh replica agrees", cluster.healthy("a") and js.lead("a", "LEADS") and body(js, "LEADS", 6) == "new")
check("the orphan has the other version", not adopt(cluster, "a", "LEADS", "LOST") and body(js, "LOST", 6) == "old")
done()
