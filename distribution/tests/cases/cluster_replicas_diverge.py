"""A server returns with messages and streams that the others have forgotten. It keeps them, and fetches fresh replicas. Natrium only."""
# case: gate=release seconds=30 cpu=25

from cluster_lib import Cluster, Worker, problem, until
from divergence_lib import adopt, body, five_messages, fork, orphans, put, replication
from peer import check, done
from rig import http_text


def lost(js: Worker) -> None:
    assert not problem(js.stream("ONE", subjects=["ONE"], placement={"tags": ["a"]}))
    assert not problem(js.stream("TWO", subjects=["TWO"], num_replicas=2))
    assert not problem(js.consumer("S", "C"))
    put(js, "BIG", "x" * 100_000, 6)
    for stream in ("ONE", "TWO", "S"):
        put(js, stream, "old", 10)


cluster = Cluster()
five_messages(cluster, "S")
five_messages(cluster, "BIG")
fork(cluster, lost)
js = cluster.client("c")
put(js, "S", "new", 10)
put(js, "BIG", "y" * 100_000, 6)
advisories = js.listen("$JS.EVENT.ADVISORY.STREAM.REPLICA_DIVERGED.S")
js.flush()

cluster.jetstream = "max_file_store: 1MB"
cluster.launch("a")
check("there is an advisory", js.take(advisories, 1, 60))
check("without room, health says why", until(lambda: "max_file_store has no room" in cluster.health("a"), True, 40), cluster.health("a"))
check("and so does the log", "max_file_store has no room" in cluster.running["a"].log())
check("the replicas that fit become orphans", until(lambda: sorted(orphans(cluster, "a")), ["S", "TWO"], 40) == ["S", "TWO"], orphans(cluster, "a"))
check("the other one stays", replication(cluster, "a")["diverged"] == 1, replication(cluster, "a"))
check("a stream that needs no other server goes on", until(lambda: body(js, "ONE", 10), "old", 20) == "old")

cluster.kill("a")
cluster.jetstream = ""
cluster.start("a")
kept = orphans(cluster, "a")
check("with room it is replaced too", sorted(name for name in kept if "diverged" in kept[name]) == ["BIG", "S", "TWO"], kept)
check("the fresh replica has the majority's messages", js.lead("a", "S") and body(js, "S", 6) == "new")
lines = [line for line in http_text(cluster.places["a"]["http"], "/metrics").splitlines() if line.startswith("gnatsd_varz_replication_diverged_orphans")]
check("the metric outlasts the replacement and a restart", [float(line.split()[-1]) for line in lines] == [3], lines)

check("the orphans can be adopted", not adopt(cluster, "a", "S", "LOST") and not adopt(cluster, "a", "TWO", "TWO"))
check("with every acknowledged message", (seen := [body(js, "LOST", n) for n in range(1, 16)]) == ["first"] * 5 + ["old"] * 10, seen)
check("also of the forgotten stream", body(js, "TWO", 10) == "old")
check("and with the consumer", len(js.drain("LOST", "C")) == 15)
check("the copy can be replicated", js.scale("LOST", 3))
check("the stream keeps its subject", js.put("S").get("stream") == "S" and js.state("LOST")["messages"] == 15)
check("the metric falls", replication(cluster, "a")["diverged_orphans"] == 1)
done()
