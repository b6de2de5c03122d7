"""AWS demands Content-MD5 or an x-amz-checksum header of each upload to a bucket with a default retention of Object Lock."""
# case: gate=rotation seconds=10 cpu=8

from __future__ import annotations

from archive_mock_lib import EVERYTHING, Bucket, Single, archive_of, archived, fill
from peer import check, done
from s3_mock_lib import Request, Response, error


def demand_checksum(request: Request) -> Response | None:
    names = [name.lower() for name in request.headers]
    if request.command == "PUT" and not any(name == "content-md5" or name.startswith("x-amz-checksum-") for name in names):
        return error(400, "InvalidRequest")
    return None


bucket = Bucket()
bucket.before = demand_checksum
js = Single(bucket.archive()).js
js.stream("S", subjects=["s"], metadata=EVERYTHING)
fill(js, "s", 100)
check("the messages are archived", archived(js, "S", 15), archive_of(js, "S").get("error", ""))
done()
