"""The OpenTelemetry plugin waits for a slow collector, obeys its answers, and does not hold up a shutdown."""
# case: gate=release seconds=22 cpu=4

import gzip
import json
import shutil
import sys
import tempfile
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from parity_lib import Js, until
from peer import Server, check, done, free_port
from rig import http_text

PARENT = {"traceparent": "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"}
requests: list[tuple[float, str]] = []
over = threading.Event()


def times(subject: str) -> list[float]:
    return [at for at, body in requests if f'"{subject}"' in body]


class Collector(BaseHTTPRequestHandler):
    """The subject of a span says how it is answered."""

    def do_POST(self) -> None:
        body = gzip.decompress(self.rfile.read(int(self.headers["Content-Length"]))).decode()
        requests.append((time.time(), body + self.path + self.headers.get("Key", "")))
        if '"slow"' in body or '"hang"' in body:
            over.wait(3.5 if '"slow"' in body else 60)
        if over.is_set():
            return
        busy = '"busy"' in body and len(times("busy")) == 1
        self.send_response(429 if busy else 401 if '"stranger"' in body else 200)
        self.send_header("Retry-After", "3")
        self.end_headers()
        if '"partial"' in body:
            self.wfile.write(b'{"partialSuccess":{"rejectedSpans":"1","errorMessage":"too old"}}')

    def log_message(self, *_: object) -> None:
        pass


def count(name: str) -> int:
    return int(json.loads(http_text(HTTP, "/varz"))["opentelemetry"][name])


web = ThreadingHTTPServer(("127.0.0.1", 0), Collector)
threading.Thread(target=web.serve_forever, daemon=True).start()
HTTP = free_port()
home, plugins = Path(sys.argv[1]).resolve().parent.parent, tempfile.mkdtemp(prefix="case-")
for pattern in ("plugins/*-tcp-*.jar", "plugins/*-monitoring-*.jar", "optional-plugins/*-opentelemetry-*.jar"):
    shutil.copy(next(home.glob(pattern)), plugins)
variables = {
    "NATRIUM_JAVA_OPTS": f"-Dnatrium.plugins={plugins}",
    "OTEL_EXPORTER_OTLP_ENDPOINT": f"http://127.0.0.1:{web.server_port}/base",
    "OTEL_EXPORTER_OTLP_HEADERS": "Key=a%20b",
    "OTEL_SERVICE_NAME": "orders",
}

CONFIG = f'listen: "127.0.0.1:@PORT@"\nhttp_port: {HTTP}\nplugins {{ opentelemetry {{}} }}\n'

with Server(CONFIG, env=variables) as server:
    js = Js(server)
    js.post("slow", "", PARENT)
    check("a slow collector gets a span once", until(lambda: count("exported_spans"), 1, 20) == 1 == len(times("slow")))
    check("as the variables say", '"orders"' in requests[0][1] and requests[0][1].endswith("/base/v1/tracesa b"))
    js.post("partial", "", PARENT)
    check("a rejected span is counted and logged", server.wait_for("too old") and until(lambda: count("rejected_spans"), 1) == 1)
    js.post("stranger", "", PARENT)
    check("status 401 is final", server.wait_for("HTTP status 401") and until(lambda: count("rejected_spans"), 2) == 2)
    js.post("busy", "", PARENT)
    until(lambda: count("exported_spans"), 2, 20)
    check("Retry-After is obeyed", len(times("busy")) == 2 and times("busy")[1] - times("busy")[0] >= 3)
    js.post("hang", "", PARENT)
    until(lambda: len(times("hang")), 1)
    began = time.time()
    server.stop()
    check("a hanging request does not hold up the shutdown", time.time() - began < 6, time.time() - began)
over.set()
done()
