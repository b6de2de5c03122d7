"""A small S3 server in memory on 127.0.0.1. It has conditional writes, and checks no signature. Not a case."""

import hashlib
import sys
import threading
import urllib.parse
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, NamedTuple


class Response(NamedTuple):
    status: int
    body: bytes = b""
    headers: dict[str, str] | None = None


def error(status: int, code: str) -> Response:
    return Response(status, f"<Error><Code>{code}</Code></Error>".encode())


def etag(content: bytes) -> str:
    return f'"{hashlib.md5(content).hexdigest()}"'


class Request(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: S3Mock

    @property
    def size(self) -> int:
        return int(self.headers.get("Content-Length", 0))

    def serve(self) -> None:
        body = self.server.receive(self)
        if len(body) < self.size:
            self.close_connection = True
            return
        response = self.server.before(self) or self.server.respond(self, body)
        self.send_response(response.status)
        for name, value in {"Content-Length": str(len(response.body)), **(response.headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(response.body)

    do_GET = do_PUT = do_DELETE = serve

    def log_message(self, *_: Any) -> None:
        pass


class S3Mock(ThreadingHTTPServer):
    """One bucket, with a thread for each connection.

    A case may replace `receive`, which reads a request's body, and `before`, which may wait or respond in the bucket's place.
    """

    request_queue_size = 128

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Request)
        self.endpoint = f"http://127.0.0.1:{self.server_port}"
        self.receive: Callable[[Request], bytes] = lambda request: request.rfile.read(request.size)
        self.before: Callable[[Request], Response | None] = lambda request: None
        self.writes = 0
        self._objects: dict[str, bytes] = {}
        self._lock = threading.Lock()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def keys(self) -> list[str]:
        with self._lock:
            return sorted(self._objects)

    def respond(self, request: Request, body: bytes) -> Response:
        url = urllib.parse.urlsplit(request.path)
        key = url.path.split("/", 2)[2]
        with self._lock:
            if not key:
                return self._list(dict(urllib.parse.parse_qsl(url.query)).get("prefix", ""))
            if request.command == "GET":
                return self._get(key, request.headers.get("Range"))
            self.writes += 1
            if request.command == "PUT":
                return self._put(key, body, request)
            self._objects.pop(key, None)
            return Response(204)

    def _list(self, prefix: str) -> Response:
        rows = "".join(f"<Contents><Key>{key}</Key><Size>{len(content)}</Size></Contents>"
                       for key, content in sorted(self._objects.items()) if key.startswith(prefix))
        return Response(200, f"<ListBucketResult><IsTruncated>false</IsTruncated>{rows}</ListBucketResult>".encode())

    def _get(self, key: str, byte_range: str | None) -> Response:
        if (content := self._objects.get(key)) is None:
            return error(404, "NoSuchKey")
        if byte_range is None:
            return Response(200, content, {"ETag": etag(content)})
        first, last = map(int, byte_range.removeprefix("bytes=").split("-"))
        if not (part := content[first:last + 1]):
            return error(416, "InvalidRange")
        return Response(206, part, {"Content-Range": f"bytes {first}-{first + len(part) - 1}/{len(content)}", "ETag": etag(content)})

    def _put(self, key: str, body: bytes, request: Request) -> Response:
        present, expected = self._objects.get(key), request.headers.get("If-Match")
        if present is None:
            if expected:
                return error(404, "NoSuchKey")
        elif "If-None-Match" in request.headers or (expected and expected.strip('"') != etag(present).strip('"')):
            return error(412, "PreconditionFailed")
        self._objects[key] = body
        return Response(200, headers={"ETag": etag(body)})

    def handle_error(self, request: Any, client_address: Any) -> None:
        if not isinstance(sys.exc_info()[1], ConnectionError):  # a killed server breaks its connections
            super().handle_error(request, client_address)
