"""What the cases archive_* share: SeaweedFS, a proxy that makes it fail, and the plugin store-s3. Not a case. Needs curl."""

import atexit
import http.client
import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from cluster_lib import port
from rig import eventually

HOME = Path(sys.argv[1]).resolve().parent.parent
SECRET = "never-in-a-log"


def plugins() -> Path:
    """Has all servers and commands use a copy of the plugins with store-s3, and returns its jar."""
    folder = tempfile.mkdtemp(prefix="plugins-")
    for jar in HOME.glob("plugins/*.jar"):
        shutil.copy(jar, folder)
    os.environ["NATRIUM_JAVA_OPTS"] = f"{os.environ.get('NATRIUM_JAVA_OPTS', '')} -Dnatrium.plugins={folder}"
    return Path(shutil.copy(next(HOME.glob("optional-plugins/*-store-s3-*.jar")), Path(folder, "store-s3.jar")))


class Seaweed:
    """An S3 server on loopback that checks signatures. WEED names its executable."""

    def __init__(self) -> None:
        folder = tempfile.mkdtemp(prefix="seaweed-")
        user = {"name": "t", "credentials": [{"accessKey": "tester", "secretKey": SECRET}], "actions": ["Admin"]}
        Path(folder, "s3.json").write_text(json.dumps({"identities": [user]}))
        self.port = port()
        ports = [f"-{part}.port.grpc={port()}" for part in ("master", "volume", "filer", "s3")]
        ports += [f"-{part}.port={port()}" for part in ("master", "volume", "filer")]
        process = subprocess.Popen(
            [os.environ.get("WEED", "weed"), "server", "-dir=.", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false",
             "-master.peers=none", "-master.volumeSizeLimitMB=1000", "-volume.max=100", "-s3", "-s3.config=s3.json",
             "-s3.port.iceberg=0", f"-s3.port={self.port}", *ports],
            cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        atexit.register(process.kill)
        if not eventually(lambda: self.curl("", "-X", "PUT").returncode == 0, 180):
            raise RuntimeError("SeaweedFS does not start")

    def curl(self, path: str, *options: str) -> "subprocess.CompletedProcess[bytes]":
        return subprocess.run(
            ["curl", "-sf", "--noproxy", "*", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", f"tester:{SECRET}",
             "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", *options, f"http://127.0.0.1:{self.port}/bucket{path}"],
            capture_output=True, check=False)

    def names(self) -> list[str]:
        """All keys, as curl sees them."""
        found: list[str] = []
        while True:
            after = "&marker=" + found[-1].replace("/", "%2F") if found else ""
            answer = self.curl("?" + (after + "&max-keys=1000")[1:])
            answer.check_returncode()
            found += re.findall(r"<Key>(.*?)</Key>", answer.stdout.decode())
            if b"<IsTruncated>true" not in answer.stdout:
                return found


class Gate:
    """Passes requests on to a server. A share of them gets 503 or half an answer; while it is down, all are dropped."""

    def __init__(self, upstream: int) -> None:
        self.share, self.down, self.uploading = 0.0, False, threading.Event()
        self.faults = {"503": 0, "cut": 0}
        chance, gate = random.Random(1), self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def relay(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                if gate.down:
                    self.close_connection = True
                    return
                fault = chance.choice(list(gate.faults)) if chance.random() < gate.share else ""
                if fault:
                    gate.faults[fault] += 1
                status, headers, content = 503, {}, b"<Error><Code>SlowDown</Code></Error>"
                if fault != "503":
                    if self.command == "PUT" and "/chunk-" in self.path:
                        gate.uploading.set()
                    connection = http.client.HTTPConnection("127.0.0.1", upstream, timeout=60)
                    connection.request(self.command, self.path, body, dict(self.headers))
                    answer = connection.getresponse()
                    status, content = answer.status, answer.read()
                    headers = {name: value for name, value in answer.getheaders() if name.lower() in ("content-range", "etag")}
                    connection.close()
                self.close_connection = fault == "cut"
                if fault != "cut" or content:
                    self.send_response(status)
                    for name, value in {**headers, "Content-Length": str(len(content))}.items():
                        self.send_header(name, value)
                    self.end_headers()
                    self.wfile.write(content[:len(content) // 2] if fault == "cut" else content)

            do_GET = do_PUT = do_DELETE = relay  # noqa: N815

            def log_message(self, *_: Any) -> None:
                pass

        class Quiet(ThreadingHTTPServer):
            request_queue_size = 128

            def handle_error(self, *_: Any) -> None:
                """A killed server breaks its connections."""

        web = Quiet(("127.0.0.1", 0), Handler)
        threading.Thread(target=web.serve_forever, daemon=True).start()
        self.endpoint = f"http://127.0.0.1:{web.server_port}"

    def config(self, chunk_size: str) -> str:
        return (f'plugins {{ store-s3 {{ archives {{ cold {{ endpoint: "{self.endpoint}", bucket: bucket, access_key: tester, '
                f'secret_key: "{SECRET}"\naccounts: [APP], chunk_size: {chunk_size}, '
                'upload_delay: "1s", sweep_interval: "5s", delete_after: "1s" } } } }\n')
