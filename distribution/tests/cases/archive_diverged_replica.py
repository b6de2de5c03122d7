"""A diverged replica and its stream share an archive. Neither deletes what only the other has uploaded, or what the stream needs."""
# case: gate=release seconds=112 cpu=47

import time

from archive_mock_lib import EVERYTHING, Bucket, archived, fill, section, unreadable
from cluster_lib import ACCOUNTS, Cluster, Worker, problem, until
from divergence_lib import adopt, body, fork, orphans, put
from peer import check, done


def lost(js: Worker) -> None:
    put(js, "S", "old", 10)
    assert archived(js, "S")


bucket = Bucket()
cluster = Cluster(accounts=ACCOUNTS % "enabled" + section(bucket.archive(sweep_interval="1s")))
js = cluster.client("a")
js.stream("S", subjects=["S"], num_replicas=3, metadata=EVERYTHING)
assert js.whole("S") and fill(js, "S", 200) == 200 and archived(js, "S")
fork(cluster, lost)
js = cluster.client("c")
put(js, "S", "new", 10)
check("the stream takes its archive back", not problem(js.api("STREAM.ARCHIVE.TAKEOVER.S")) and archived(js, "S"))
cluster.launch("a")
assert cluster.healthy("a", 60) and until(lambda: list(orphans(cluster, "a")), ["S"], 30) == ["S"]
check("the orphan is adopted", not adopt(cluster, "a", "S", "LOST"))
time.sleep(4)  # for wrong deletions
check("it reads its messages", not unreadable(js, "LOST", [1, 200]) and body(js, "LOST", 210) == "old")
needed = set(bucket.names())
assert not problem(js.api("STREAM.PURGE.LOST")) and not problem(js.api("STREAM.DELETE.LOST"))
time.sleep(4)
check("its purge and deletion leave all objects", needed <= set(bucket.names()))
check("the fresh replica reads them", js.lead("a", "S") and not unreadable(js, "S", [1, 200]) and body(js, "S", 210) == "new")
put(js, "S", "more")
check("and goes on archiving", archived(js, "S"))
done()
