#!/usr/bin/env python3
"""Runs the example plugins and the optional plugins of a release in a new server, and uses each of them."""

from __future__ import annotations

import argparse
import base64
import hashlib
import json
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time
import zipfile
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from urllib.request import Request, urlopen

from contents import ACCOUNTS, add_bulk, messages
from installation import TIMEOUT, Client, Json, Server, StepFailed, free_ports, until
from rig import Connection

ISSUER = "https://issuer.invalid"
SPANS_RECEIVED = threading.Event()


class Collector(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response_only(200)
        self.end_headers()
        SPANS_RECEIVED.set()


def configuration(folder: Path, collector_port: int) -> Json:
    """Returns the block of each plugin, and writes the files that they name."""
    password_hash = base64.b64encode(hashlib.pbkdf2_hmac("sha256", b"shop", b"salt", 1)).decode()
    (folder / "users").write_text(f"shop 1:c2FsdA:{password_hash}\n")
    (folder / "archive").mkdir()
    subprocess.run(["openssl", "genrsa", "-out", "private.pem", "2048"], cwd=folder, check=True, capture_output=True)
    subprocess.run(["openssl", "rsa", "-in", "private.pem", "-pubout", "-out", "public.pem"], cwd=folder, check=True, capture_output=True)
    issuer = {"issuer": ISSUER, "audience": "nats", "algorithms": ["RS256"], "key_file": f"{folder}/public.pem", "rules": [{"account": "SHOP"}]}
    return {
        "time-service": {"subject": "clock", "zone": "-03:00"},
        "stamp": {"subjects": "stamped"},
        "file-auth": {"file": f"{folder}/users"},
        "unix-socket": {"path": f"{folder}/socket"},
        "quotas": {"slow_for": "0s", "limits": [{"account": "OTHER", "messages_per_second": 1}]},
        "opentelemetry": {"endpoint": f"http://127.0.0.1:{collector_port}"},
        "auth-oidc": {"issuers": [issuer]},
        "store-s3": {"archives": {"cold": {"directory": f"{folder}/archive", "accounts": "*", "chunk_size": 1 << 18, "upload_delay": "200ms"}}},
    }


def first_answer(server: Server, login: Json, commands: str = "") -> str:
    """PONG, or the error that the login or the commands cause."""
    client = Connection(server.port, timeout=TIMEOUT)
    client.frame()
    client.send(f"CONNECT {json.dumps({'verbose': False, **login})}\r\n{commands}PING\r\n")
    return str(client.receive())


def stamps(server: Server) -> bool:
    client = Client(server)
    client.sub("stamped", 2)
    client.pub("stamped", "hi")
    return b"Received-At" in client.message().headers


def checks_passwords(server: Server) -> bool:
    right, wrong = (first_answer(server, {"user": "shop", "pass": password}) for password in ("shop", "wrong"))
    return right == "PONG" and "Authorization Violation" in wrong


def serves_unix_socket(server: Server) -> bool:
    with socket.socket(socket.AF_UNIX) as local:
        local.settimeout(TIMEOUT)
        local.connect(str(server.folder / "socket"))
        local.sendall(b'CONNECT {"user":"shop","pass":"shop"}\r\nPING\r\n')
        return b"PONG\r\n" in local.makefile("rb")


def publishes_over_http(server: Server) -> bool:
    client = Client(server)
    client.sub("posted", 2)
    client.request("$JS.API.INFO")
    url = re.findall(r"HTTP API clients on (\S+)", server.log())[0] + "/v1/publish/posted"
    with urlopen(Request(url, b"hi", {"Authorization": "Basic " + base64.b64encode(b"shop:shop").decode()}), timeout=TIMEOUT):
        return bool(client.message().data == b"hi")


def exports_spans(server: Server) -> bool:
    Client(server).request("traced", headers={"traceparent": "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"})
    return SPANS_RECEIVED.wait(TIMEOUT)


def admits_token(server: Server) -> bool:
    def encode(part: bytes) -> bytes:
        return base64.urlsafe_b64encode(part).rstrip(b"=")

    claims = {"iss": ISSUER, "aud": "nats", "sub": "ann", "exp": int(time.time()) + 600}
    signed = encode(b'{"alg":"RS256"}') + b"." + encode(json.dumps(claims).encode())
    signature = subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", "private.pem"], cwd=server.folder, input=signed)
    return first_answer(server, {"auth_token": (signed + b"." + encode(signature)).decode()}) == "PONG"


def archives(server: Server) -> bool:
    add_bulk(server, "COLD", 1, {"natrium.archive": "cold", "natrium.local_bytes": "100KB"})
    until("a manifest", lambda: any((server.folder / "archive").rglob("manifest-*")))
    shop = Client(server)
    return bool(len(list(messages(shop, "COLD"))) == shop.state("COLD")["last_seq"])


CHECKS: dict[str, Callable[[Server], bool]] = {
    "hello": lambda server: Client(server).request("hello").data.startswith(b"Hello"),
    "time-service": lambda server: Client(server).request("clock").data.endswith(b"-03:00"),
    "stamp": stamps,
    "file-auth": checks_passwords,
    "door-auth": lambda server: first_answer(server, {"user": "alice", "pass": "wonder"}) == "PONG" and first_answer(server, {}) != "PONG",
    "http": publishes_over_http,
    "unix-socket": serves_unix_socket,
    "quotas": lambda server: "quota exceeded" in first_answer(server, {"user": "other", "pass": "other"}, "PUB a 0\r\n\r\n" * 100),
    "opentelemetry": exports_spans,
    "auth-oidc": admits_token,
    "store-s3": archives,
}


def plugin_id(jar: Path) -> str:
    with zipfile.ZipFile(jar) as archive:
        return str(re.findall(r"Plugin-Id: (\S+)", archive.read("META-INF/MANIFEST.MF").decode())[0])


def widened(jar: Path, folder: str) -> Path:
    """A copy that accepts later SPIs. Natrium's own plugins name only that of their release, so this is their upgrade step."""
    copy = Path(folder, jar.name)
    with zipfile.ZipFile(jar) as original, zipfile.ZipFile(copy, "w") as changed:
        for entry in original.infolist():
            data = original.read(entry)
            is_manifest = entry.filename == "META-INF/MANIFEST.MF"
            changed.writestr(entry, re.sub(rb"(Plugin-Requires: \S+ & <)\S+", rb"\g<1>2.0.0", data) if is_manifest else data)
    return copy


def all_work(executable: str, jars: list[Path], accounts: str, collector_port: int) -> bool:
    ids = [plugin_id(jar) for jar in jars]
    with tempfile.TemporaryDirectory(prefix="compat-") as folder:
        blocks = {plugin: block for plugin, block in configuration(Path(folder), collector_port).items() if plugin in ids}
        port, http = free_ports(2)
        listener = 'http_api { listen: "127.0.0.1:-1" }\n' if "http" in ids else ""
        server = Server(Path(folder), "a", port, http, "", f"{accounts}{listener}plugins: {json.dumps(blocks)}")
        server.start(executable, jars)
        try:
            server.await_health()
            for plugin in ids:
                if not CHECKS[plugin](server):
                    raise StepFailed(f"{plugin} does not work")
                print("ok ", plugin)
            return True
        except (StepFailed, OSError, EOFError) as failure:
            print(f"BAD {failure}\n{server.log()}")
            return False
        finally:
            server.kill()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", type=Path, help="a directory from build-release.sh")
    parser.add_argument("new", help="the new server's executable")
    options = parser.parse_args()
    examples, optional = (sorted(options.release.glob(folder + "/*.jar")) for folder in ("examples", "home/optional-plugins"))
    if not examples:
        parser.error(f"{options.release} has no examples")
    collector = HTTPServer(("127.0.0.1", 0), Collector)
    threading.Thread(target=collector.serve_forever, daemon=True).start()
    with tempfile.TemporaryDirectory(prefix="compat-") as folder:
        optional = [widened(jar, folder) for jar in optional]
        results = [all_work(options.new, jars, accounts, collector.server_port) for jars, accounts in ((examples, ""), (optional, ACCOUNTS)) if jars]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
