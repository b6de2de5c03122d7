"""A stream's archive leaves the configuration. Its archived messages cannot be read then, so the check of archives fails and the log says so."""
# case: gate=release seconds=23 cpu=7

import time

from archive_mock_lib import EVERYTHING, Bucket, Single, archive_of, archived, fill
from peer import check, done, note

bucket = Bucket()
one = Single(bucket.archive("cold"))
one.js.stream("S", subjects=["s"], metadata=EVERYTHING)
check("the messages are archived", fill(one.js, "s", 300) == 300 and archived(one.js, "S"))
one.js.edit("S", metadata={})
bucket.await_quiet()
one.stop()
one.configure(bucket.archive("renamed"))
before = len(one.server.log())
one.start()
time.sleep(5)
note("stream info", archive_of(one.js, "S").get("error"))
note("/varz", {key: one.page("/varz")["archive"][key] for key in ("lag_seconds", "damaged", "stalled")})
check("/healthz?archives=true fails", one.health() != "ok", one.health())
check("the log names the archive", "archive cold" in one.server.log()[before:])
done()
