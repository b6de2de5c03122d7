"""Over a link of 600 KB/s (5 Mbit/s) that is never silent, a backlog is uploaded."""
# case: gate=release seconds=56 cpu=9

import socket
import threading
import time

from archive_mock_lib import EVERYTHING, Bucket, Single, archive_of, fill
from cluster_lib import until
from peer import check, done, note
from s3_mock_lib import Request

RATE, PIECE = 600_000, 16384


class Link:
    """The bandwidth that the threads of all uploads share."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.free_at = 0.0
        self.carried = 0

    def receive(self, request: Request) -> bytes:
        body = bytearray()
        while piece := request.rfile.read(min(request.size - len(body), PIECE)):
            with self.lock:  # a thread that wakes late may catch up by 50 ms
                self.free_at = due = max(self.free_at, time.time() - 0.05) + len(piece) / RATE
                self.carried += len(piece)
            time.sleep(max(0, due - time.time()))
            body += piece
        return bytes(body)


bucket, link = Bucket(), Link()
bucket.receive = link.receive
bucket.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 32768)
one = Single(bucket.archive(chunk_size=6_000_000, timeout="10s"))
one.js.stream("S", subjects=["s"])
fill(one.js, "s", 3000, 10_000)
one.js.edit("S", metadata=EVERYTHING)
moved = until(lambda: archive_of(one.js, "S").get("remote_bytes", 0) > 0, True, 150)
note("MB that the link has carried", link.carried // 10**6)
check("one of five objects of 6 MB is archived within 150 s", moved, archive_of(one.js, "S"))
done()
