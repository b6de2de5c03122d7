"""A reload gives an archive another prefix by mistake. The stream finds neither its manifest nor its objects there, so it must not go on there."""
# case: gate=always seconds=17 cpu=7

import time

from archive_mock_lib import EVERYTHING, Bucket, Single, archive_of, archived, fill, unreadable
from peer import check, done, note

bucket = Bucket()
one = Single(bucket.archive(prefix="east"))
js = one.js
js.stream("S", subjects=["s"], metadata=EVERYTHING)
check("messages 1 to 640 are archived", fill(js, "s", 640) == 640 and archived(js, "S"))
bucket.await_quiet()
note("the reload is accepted", one.reload(bucket.archive(prefix="eats")))
fill(js, "s", 640, first=641)
time.sleep(6)
note("stream info and health", (archive_of(js, "S").get("error"), one.health()))
check("nothing is uploaded to the wrong place", not (seen := sum(name.startswith("eats/") for name in bucket.keys())), seen)
one.reload(bucket.archive(prefix="east"))
time.sleep(2)
check("with the right prefix again, all can be read", not (seen := unreadable(js, "S", [1, 800, 1280])), seen)
done()
