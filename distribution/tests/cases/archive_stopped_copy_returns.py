"""An older copy of a store takes the archive over, and the former owner starts once more. It must delete nothing."""
# case: gate=release seconds=80 cpu=22

import shutil
import time

from archive_mock_lib import EVERYTHING, Bucket, Single, archive_of, archived, fill, unreadable
from cluster_lib import problem, until
from peer import check, done, note


def generation() -> int:
    return max([int(name.split("-")[-2]) for name in bucket.names("manifest")], default=0)


bucket = Bucket()
archive = bucket.archive(upload_delay="50ms")
old = Single(archive)
old.js.stream("ORDERS", subjects=["orders"], metadata=EVERYTHING)
check("messages 1 to 640 are archived", fill(old.js, "orders", 640) == 640 and archived(old.js, "ORDERS"))
bucket.await_quiet()
old.stop()
kept = Single(archive, start=False)
shutil.copytree(old.store_dir, kept.store_dir)

old.start()  # it goes on for 80 manifests, more than a stream remembers
start, number = generation(), 641
while generation() < start + 80 and number < 5000:
    number += fill(old.js, "orders", 1, first=number)
    time.sleep(0.05)
bucket.await_quiet()
old.stop()

kept.start()
check("the older copy reports the other", until(lambda: "another copy" in archive_of(kept.js, "ORDERS").get("error", ""), True, 20))
check("it takes the archive over", not problem(answer := kept.js.api("STREAM.ARCHIVE.TAKEOVER.ORDERS")), problem(answer))
check("and goes on", until(lambda: archive_of(kept.js, "ORDERS").get("error"), None, 30) is None)
kept.js.api("STREAM.PURGE.ORDERS")  # some of its first objects may have been merged since
check("it archives messages 641 to 1640", fill(kept.js, "orders", 1000, first=641) == 1000 and archived(kept.js, "ORDERS"))
bucket.await_quiet()
needed = set(bucket.names())

old.start()
time.sleep(6)
note("the stopped copy says", archive_of(old.js, "ORDERS").get("error"))
check(f"the {len(needed)} objects of the live stream are there", needed <= set(bucket.names()), len(needed & set(bucket.names())))
check("its messages can be read", not (seen := unreadable(kept.js, "ORDERS", [641, 1000, 1640])), seen)
done()
