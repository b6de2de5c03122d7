"""Three replicas lose nothing and stay equal while the reads of all fail for 16 s."""
# case: gate=release seconds=243 cpu=85 needs=strace

import time

from cluster_lib import Cluster
from peer import check, done
from storage_lib import COUNT, fill, tampered, use, verify

cluster = Cluster()
delivered = fill(cluster.client("a"), 3)
cluster.restart(*"abc")
js = cluster.client("a")
with tampered(cluster):
    end = time.time() + 16
    js.backup("BACKUP")
    while time.time() < end:
        got = use(js, delivered)
        check("nothing is delivered", not any(got.values()))
    health = [cluster.health(name) for name in "abc"]
    check("health names the failed reads", any("cannot read segment" in each for each in health), health)
check("all are healthy afterwards", all(cluster.healthy(name) for name in "abc"))
cluster.restart(*"abc")
for stream in ("QUEUE", "AGAIN", "LIMITS", "INTEREST", "BACKUP"):
    check(f"{stream}: every replica has every message", cluster.counts(stream) == [COUNT] * 3, cluster.counts(stream))
verify(cluster.client("a"), got)
done()
