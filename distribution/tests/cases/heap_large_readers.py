"""In the smallest documented container, many clients read one large message at once through each interface, and each gets it whole. Natrium only."""
# case: gate=release seconds=90 cpu=60 part=single args="single"
# case: gate=release seconds=60 cpu=40 part=cluster args="cluster"

import argparse
import base64
import contextlib
import hashlib
import http.client
import json
import os
import random
import socket
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from cluster_lib import Cluster
from edge_lib import sized, text
from heap_lib import container, outliving
from peer import Client, check, done, free_port

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("server")
parser.add_argument("site", choices=["single", "cluster"])
parser.add_argument("names", nargs="*", help="the beginnings of the names of interfaces")
parser.add_argument("--readers", type=int, default=24)
parser.add_argument("--size", type=int, default=8_000_000, help="bytes of a message")
given = parser.parse_intermixed_args()

PATIENCE = 120
BINARY = random.Random(1).randbytes(given.size)
# Control characters take six bytes each in JSON.
TEXT = ("\0" * 999 + "€").encode() * (given.size // 1002)
LIMITS = f"max_payload: {given.size + 4096}\n"
HTTP, MQTT = free_port(), free_port()

# Sends a request, and gives what reads the payload from its answer.
type Reader = Callable[[contextlib.ExitStack], Callable[[], bytes]]


def ask(client: Client, subject: str, body: bytes | dict[str, Any], headers: dict[str, str] | None = None) -> dict[str, Any]:
    client.pub(subject, body if isinstance(body, bytes) else json.dumps(body), "answer", headers)
    answer: dict[str, Any] = json.loads(client.next()["data"])
    assert "error" not in answer, answer
    return answer


def store(client: Client) -> None:
    client.sub("answer", 1)
    for name, subject in (("DOCS", "docs.*"), ("KV_direct", "$KV.direct.>"), ("KV_api", "$KV.api.>"), ("OBJ_files", "$O.files.>")):
        ask(client, f"$JS.API.STREAM.CREATE.{name}", {"name": name, "subjects": [subject], "allow_direct": name != "KV_api"})
    for subject in ("docs.binary", "$KV.direct.key", "$KV.api.key", "$O.files.C.chunks"):
        ask(client, subject, BINARY)
    ask(client, "docs.text", TEXT)
    digest = "SHA-256=" + base64.urlsafe_b64encode(hashlib.sha256(BINARY).digest()).decode()
    ask(client, "$O.files.M.ZmlsZQ==", {"name": "file", "bucket": "files", "nuid": "chunks", "size": len(BINARY), "chunks": 1, "digest": digest})


def of_get(answer: bytes) -> bytes:
    return base64.b64decode(json.loads(answer)["message"]["data"])


def by_nats(connect: Callable[[], Client], subject: str, body: dict[str, Any], payload: Callable[[bytes], bytes] = bytes) -> Reader:
    def begin(opened: contextlib.ExitStack) -> Callable[[], bytes]:
        client = opened.enter_context(contextlib.closing(connect()))
        inbox = f"inbox.{os.urandom(6).hex()}.1"
        client.sub(inbox, 1)
        client.pub("$JS.API." + subject, json.dumps(body), inbox)
        return lambda: payload(client.next()["data"])

    return begin


def by_http(path: str, payload: Callable[[http.client.HTTPResponse], bytes] = lambda response: response.read(), body: str | None = None) -> Reader:
    def begin(opened: contextlib.ExitStack) -> Callable[[], bytes]:
        connection = opened.enter_context(contextlib.closing(http.client.HTTPConnection("127.0.0.1", HTTP, timeout=PATIENCE)))
        connection.request("GET" if body is None else "POST", "/v1/" + path, body)

        def read() -> bytes:
            response = connection.getresponse()
            assert response.status == 200, response.read()
            return payload(response)

        return read

    return begin


def of_event(response: http.client.HTTPResponse) -> bytes:
    event = json.loads(next(line for line in response if line.startswith(b"data: "))[6:])
    return bytes(event["data"], "utf-8") if "data" in event else base64.b64decode(event["data_base64"])


def device(opened: contextlib.ExitStack, first: int, body: bytes) -> Callable[[int], bytes]:
    """Connects and sends a packet. Gives what reads up to a packet of a type."""
    sock = opened.enter_context(socket.create_connection(("127.0.0.1", MQTT), PATIENCE))
    incoming = opened.enter_context(sock.makefile("rb"))

    def until(kind: int) -> bytes:
        while head := incoming.read(1):
            length = shift = 0
            while (digit := incoming.read(1)[0]) > 127:
                length, shift = length | (digit & 127) << shift, shift + 7
            rest = incoming.read(length | digit << shift)
            if head[0] >> 4 == kind:
                return rest
        raise EOFError

    sock.sendall(b"\x10" + sized(text("MQTT") + bytes([4, 2, 0, 0]) + text("")))
    until(2)
    sock.sendall(bytes([first]) + sized(body))
    return until


def by_mqtt(topic: str, qos: int) -> Reader:
    def begin(opened: contextlib.ExitStack) -> Callable[[], bytes]:
        until = device(opened, 0x82, b"\0\1" + text(topic) + bytes([qos]))
        return lambda: until(3)[len(text(topic)) + 2 * qos :]

    return begin


def outcome(read: Callable[[], bytes], wanted: bytes) -> str:
    try:
        return "whole" if read() == wanted else "another payload"
    except (AssertionError, EOFError, IndexError, KeyError, OSError, StopIteration, ValueError, http.client.HTTPException) as error:
        return repr(error)[:120]


def read_at_once(readers: dict[str, Reader]) -> None:
    for name, reader in readers.items():
        if not name.startswith(tuple(given.names or [""])):
            continue
        wanted, start = TEXT if name == "events of text" else BINARY, time.monotonic()
        with contextlib.ExitStack() as opened, ThreadPoolExecutor(given.readers) as threads:
            reads = [reader(opened) for _ in range(given.readers // 4 if wanted is TEXT else given.readers)]
            outcomes = Counter(threads.map(outcome, reads, [wanted] * len(reads)))
        check(f"{name}: each reader gets the message", set(outcomes) == {"whole"}, f"{dict(outcomes)} in {time.monotonic() - start:.1f} s")


def read_behind_stalled(readers: dict[str, Reader]) -> None:
    """Clients that take nothing have filled all buffers."""
    with contextlib.ExitStack() as opened:
        for reader in readers.values():
            for _ in range(4):
                reader(opened)
        for name, reader in readers.items():
            result = outcome(reader(opened), BINARY)
            check(f"{name}: a reader behind stalled ones gets the message", result == "whole", result)


def single() -> None:
    config = f"""listen: "127.0.0.1:@PORT@", server_name: a, jetstream {{ store_dir: "@DIR@/store" }}
        http_api {{ listen: "127.0.0.1:{HTTP}" }}, mqtt {{ listen: "127.0.0.1:{MQTT}" }}\n"""
    with outliving(LIMITS + config, "the server outlives its readers") as server:

        def connect() -> Client:
            return Client(server.port, timeout=PATIENCE)

        store(connect())
        with contextlib.ExitStack() as opened:
            for number in range(4):  # more than the cache holds
                device(opened, 0x33, text(f"firmware/{number}") + b"\0\1" + BINARY)(4)
        readers = {
            "get": by_nats(connect, "STREAM.MSG.GET.DOCS", {"seq": 1}, of_get),
            "direct get": by_nats(connect, "DIRECT.GET.DOCS", {"seq": 1}),
            "direct get by subject": by_nats(connect, "DIRECT.GET.DOCS", {"last_by_subj": "docs.binary"}),
            "direct batch": by_nats(connect, "DIRECT.GET.DOCS", {"seq": 1, "batch": 1}),
            "direct multi-get": by_nats(connect, "DIRECT.GET.DOCS", {"multi_last": ["docs.binary"]}),
            "events": by_http("streams/DOCS?filter=docs.binary", of_event),
            "events of text": by_http("streams/DOCS?filter=docs.text", of_event),
            "key": by_http("kv/direct/key"),
            "key without direct gets": by_http("kv/api/key"),
            "object": by_http("objects/files/file"),
            "request": by_http("request/$JS.API.STREAM.MSG.GET.DOCS", lambda response: of_get(response.read()), '{"seq":1}'),
            "retained in the stream": by_mqtt("firmware/0", 0),
            "retained in the cache": by_mqtt("firmware/3", 1),
        }
        read_at_once(readers)
        if not given.names or "stalled" in given.names:
            read_behind_stalled({name: readers[name] for name in ("get", "direct get", "events", "retained in the stream")})


def cluster() -> None:
    servers = Cluster(start=False)
    servers.accounts += "\n" + LIMITS
    servers.start(*"abc")
    js = servers.client()
    js.api("STREAM.CREATE.DOCS", {"name": "DOCS", "subjects": ["docs"], "num_replicas": 3})
    js.put("docs", BINARY)
    leader = js.leader("DOCS")

    def at(name: str) -> Reader:
        return by_nats(lambda: Client(servers.running[name].port, servers.logins["app"], timeout=PATIENCE), "STREAM.MSG.GET.DOCS", {"seq": 1}, of_get)

    read_at_once({f"get at {'the leader' if name == leader else 'a follower'}": at(name) for name in "abc"})
    check("no server has ended", all(server.is_running() for server in servers.running.values()))


os.environ["NATRIUM_PLUGINS"] = "http"
container(384 if given.site == "single" else 448, 2)
(single if given.site == "single" else cluster)()
done()
