"""The backup of a stream that is larger than max_file_store can be restored on the server that has made it."""
# case: gate=release seconds=61 cpu=22

import time

from archive_mock_lib import Bucket, Single, archive_of, fill, unreadable
from cluster_lib import problem, until
from peer import check, done

COUNT, SIZE = 8000, 10_000
bucket = Bucket()
one = Single(bucket.archive(chunk_size=2_000_000), jetstream="max_file_store: 24MB")
js = one.js
js.stream("S", subjects=["s"], metadata={"natrium.archive": "cold", "natrium.local_bytes": "2MB"})
for first in range(1, COUNT, 500):
    fill(js, "s", 500, SIZE, first)
    until(lambda: archive_of(js, "S")["local_bytes"] < 8_000_000, True, 30)
check("80 MB are stored", js.state("S")["messages"] == COUNT)
backup = js.backup("S")
js.api("STREAM.DELETE.S")
bucket.before = lambda request: time.sleep(request.size / 2e6 + 0.03)  # 30 ms, and 2 MB/s for each upload
answer = js.restore(backup)
if check("the backup is restored", not problem(answer), problem(answer)):
    check("and read", not (seen := unreadable(js, "S", [1, COUNT // 2, COUNT])), seen)
done()
