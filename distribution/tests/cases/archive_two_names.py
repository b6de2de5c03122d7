"""Two archives of one configuration name the same bucket, as after a renaming. A stream that goes from one to the other keeps its objects.

It is also right to reject such a configuration.
"""
# case: gate=release seconds=28 cpu=5

import time

from archive_mock_lib import EVERYTHING, Bucket, Single, archive_of, archived, fill, unreadable
from cluster_lib import problem
from peer import check, done, note

bucket = Bucket()
one = Single(bucket.archive("cold", sweep_interval="5s"))
js = one.js
js.stream("ORDERS", subjects=["orders"], metadata=EVERYTHING)
check("messages 1 to 300 are archived", fill(js, "orders", 300) == 300 and archived(js, "ORDERS"))
if not one.reload(bucket.archive("cold", sweep_interval="5s"), bucket.archive("archive", sweep_interval="5s")):
    note("the second name is rejected", one.server.log().splitlines()[-1])
    done()
check("the stream takes the new name", not problem(js.edit("ORDERS", metadata={**EVERYTHING, "natrium.archive": "archive"})))
js.api("STREAM.PURGE.ORDERS")  # or max_age removes them in time
bucket.await_quiet()
check("messages 301 to 600 are archived", fill(js, "orders", 300, first=301) == 300 and archived(js, "ORDERS"))
chunks = archive_of(js, "ORDERS")["chunks"]
time.sleep(12)
check(f"its {chunks} objects are there after two sweeps", len(bucket.names()) >= chunks, len(bucket.names()))
check("its messages can be read", not (seen := unreadable(js, "ORDERS", [301, 450, 600])), seen)
done()
