"""What the cases archive_* with the S3 mock share. All servers get the plugin store-s3 and a small heap. Not a case."""

import atexit
import base64
import hashlib
import json
import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterable
from typing import Any

import peer
from archive_lib import HOME, SECRET, plugins
from cluster_lib import NUMBERS, Worker, port, problem, status, until
from s3_mock_lib import S3Mock
from rig import http_get

EVERYTHING = {"natrium.archive": "cold", "natrium.local_bytes": "0"}

plugins()
os.environ["NATRIUM_JAVA_OPTS"] = "-Xmx256m " + os.environ["NATRIUM_JAVA_OPTS"]


class Bucket(S3Mock):
    """The mock as an archive."""

    def names(self, kind: str = "chunk") -> list[str]:
        return [key for key in self.keys() if f"/{kind}-" in key]

    def access(self) -> dict[str, str]:
        return {"endpoint": self.endpoint, "bucket": "bucket", "access_key": "tester", "secret_key": SECRET}

    def archive(self, name: str = "cold", **options: object) -> str:
        """The configuration of an archive. With the default delete_after, no case could see a wrong deletion."""
        options = {**self.access(), "accounts": "*", "chunk_size": 65536, "upload_delay": "200ms", "delete_after": "1s", **options}
        return f"{name}: {json.dumps(options)}\n"

    def store(self, *arguments: str) -> list[str]:
        """Runs 'natrium store' on this bucket, and returns the lines that it prints."""
        command = [str(HOME / "bin/natrium"), "store", *arguments, *(f"{key}={value}" for key, value in self.access().items())]
        return subprocess.check_output(command, text=True, timeout=120).splitlines()

    def await_quiet(self) -> None:
        """Waits for up to a minute until there has been no upload or deletion for a while."""
        for _ in range(40):
            before = self.writes
            time.sleep(1.5)
            if self.writes == before:
                return


def section(*archives: str) -> str:
    return "plugins { store-s3 { archives {\n" + "".join(archives) + "} } }\n"


class Single:
    """One server with its own folder. Each start connects a new client, `js`."""

    server: peer.Server
    js: Worker

    def __init__(self, *archives: str, jetstream: str = "", start: bool = True) -> None:
        self.folder, self.port, self.http = tempfile.mkdtemp(prefix="single-"), port(), port()
        self.store_dir, self.jetstream = self.folder + "/store", jetstream
        self.configure(*archives)
        if start:
            self.start()

    def configure(self, *archives: str) -> None:
        """Sets the archives of the next start."""
        self.config = (f'listen: "127.0.0.1:{self.port}"\nhttp: "127.0.0.1:{self.http}"\n'
                       f'jetstream {{\nstore_dir: "{self.store_dir}"\n{self.jetstream}\n}}\n{section(*archives)}')

    def start(self) -> None:
        log = os.path.join(self.folder, "log")
        before = os.path.getsize(log) if os.path.exists(log) else 0
        self.server = peer.Server(self.config, folder=self.folder, port=self.port, ready=False)
        atexit.register(self.server.stop, signal.SIGKILL)
        if not self.server.wait_for("Server is ready", 90, before):
            raise RuntimeError("the server did not start:\n" + self.server.log()[before:])
        self.js = self.client()

    def client(self) -> Worker:
        return Worker(self.server, None)

    def stop(self) -> None:
        self.server.stop()

    def reload(self, *archives: str) -> bool:
        self.configure(*archives)
        self.server.write("server.conf", self.config)
        return bool(self.server.reload())

    def page(self, path: str) -> dict[str, Any]:
        return dict(json.loads(http_get(self.http, path, 20)[1]))

    def health(self) -> str:
        answer = self.page("/healthz?archives=true")
        return str(answer.get("error") or answer["status"])


def payload(number: int, size: int) -> bytes:
    return hashlib.shake_128(b"%d" % number).digest(size)


def fill(js: Worker, subject: str, count: int, size: int = 1000, first: int = 1) -> int:
    """Publishes messages that do not compress, each made from its number, and returns how many were stored."""
    inbox, stored = f"{js.inbox}.{next(NUMBERS)}", 0
    header = f"PUB {subject} {inbox} {size}\r\n".encode()
    in_flight = min(500, 2_000_000 // size)
    for start in range(first, first + count, in_flight):
        batch = range(start, min(start + in_flight, first + count))
        js.send(b"".join(header + payload(number, size) + b"\r\n" for number in batch))
        stored += sum(b'"error"' not in ack["data"] and b'"seq"' in ack["data"] for ack in js.take(inbox, len(batch), 30))
    return stored


def archive_of(js: Worker, stream: str) -> dict[str, Any]:
    return dict(js.state(stream).get("archive", {}))


def archived(js: Worker, stream: str, seconds: float = 40) -> bool:
    """Waits until no message is local."""
    return until(lambda: archive_of(js, stream).get("local_bytes"), 0, seconds) == 0


def unreadable(js: Worker, stream: str, sequences: Iterable[int]) -> dict[int, str]:
    """Those of the sequences that a get does not return as fill() has made them, each with the error."""
    found = {}
    for sequence in sequences:
        answer = js.ask(f"$JS.API.STREAM.MSG.GET.{stream}", {"seq": sequence}, seconds=15)
        data = base64.b64decode(answer.get("message", {}).get("data", ""))
        if not data or data != payload(sequence, len(data)):
            found[sequence] = problem(answer) or "other content"
    return found


def direct(js: Worker, stream: str, subject: str, seconds: float) -> str:
    """The result of a direct get of the last message of a subject."""
    got = js.take(js.post(f"$JS.API.DIRECT.GET.{stream}.{subject}"), 1, seconds)
    return (status(got[0]) or "ok") if got else "no answer"
