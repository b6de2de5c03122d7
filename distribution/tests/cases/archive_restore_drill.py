"""The manual's restore is rehearsed while the original runs. Merely starting the restored server must cost the original nothing."""
# case: gate=release seconds=57 cpu=10

import time

from archive_mock_lib import EVERYTHING, Bucket, Single, archive_of, archived, fill, unreadable
from cluster_lib import until
from peer import check, done, note

bucket = Bucket()
archive = bucket.archive(upload_delay="30s")  # longer than the default, so that a slow machine starts the second server in time
live = Single(archive)
live.js.stream("ORDERS", subjects=["orders"], metadata=EVERYTHING)
fill(live.js, "orders", 640)
check("there is a second manifest", until(lambda: [name.split("-")[-2][-1] for name in bucket.names("manifest")], ["2"], 60) == ["2"])
fill(live.js, "orders", 640, first=641)
until(lambda: archive_of(live.js, "ORDERS")["local_bytes"] < 70_000, True)
needed = set(bucket.names())

drill = Single(archive, start=False)
note("restore", bucket.store("restore", drill.store_dir)[0])
try:
    drill.start()
    time.sleep(4)
except RuntimeError as refusal:
    note("the restored server does not start", str(refusal)[-200:])
drill.stop()
check(f"the {len(needed)} objects of the original are there", needed <= set(bucket.names()), len(needed & set(bucket.names())))
check("its messages can be read", not (seen := unreadable(live.js, "ORDERS", [1, 800, 1000, 1200])), seen)
is_archived = archived(live.js, "ORDERS", 50)
error = archive_of(live.js, "ORDERS").get("error", "")
check("it goes on archiving", is_archived and not error, error)
done()
