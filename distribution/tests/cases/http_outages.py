"""Senders and readers come through an absent hub, a kill during an upload, and restarts that empty a memory stream."""
# case: part=hub args=hub gate=release seconds=40 cpu=20 needs=curl
# case: part=single args=a gate=release seconds=20 cpu=15 needs=curl
# case: part=cluster args=abc gate=release seconds=90 cpu=80 needs=curl

import atexit
import json
import random
import socket
import sys
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

from cluster_lib import Worker, port
from http_lib import curl, events
from peer import Server, check, done
from rig import eventually

# isort: split
from cluster_rig import Cluster

API = port()
BUCKET = {"allow_rollup_hdrs": True, "allow_direct": True, "discard": "new"}
FILES = {"subjects": ["$O.files.C.>", "$O.files.M.>"], "max_bytes": 8 << 20, **BUCKET}


class Site(Cluster):
    """One server or a cluster, which runs from the start. Server a takes the requests."""

    def __init__(self, names: str, **options: str) -> None:
        super().__init__(sys.argv[1], names, **options)
        atexit.register(self.end)
        self.start(*names)

    def routing(self, name: str) -> str:
        block = f'http_api {{ listen: "127.0.0.1:{API}" }}\n'
        return (super().routing(name) if len(self.first) > 1 else "") + (block if name == "a" else "")

    def client(self) -> Worker:
        return Worker(SimpleNamespace(port=self.places[self.first[0]]["port"]), {})

    def add(self, name: str, **config: object) -> None:
        answer = self.client().stream(name, **{"num_replicas": len(self.first), **config})
        assert "error" not in answer, answer


def post(stream: str, texts: list[str]) -> None:
    for text in texts:
        assert eventually(lambda text=text: curl(API, f"streams/{stream}/{stream}", "-d", text, "-H", "Idempotency-Key: " + text)[0] == 200)


def read(stream: str, last_id: str, final: str) -> tuple[list[str], str]:
    """The payloads and the types of other events up to a final payload, and the last ID."""
    seen = []
    with events(API, "streams/" + stream, "-H", "Last-Event-ID: " + last_id, "--max-time", "40") as reader:
        for line in reader.stdout:
            field, _, value = line.strip().partition(": ")
            if field == "id":
                last_id = value
            elif field == "event":
                seen.append(value)
            elif field == "data" and "subject" in json.loads(value):
                seen.append(json.loads(value)["data"])
            elif final in seen:
                break
        reader.kill()
    return seen, last_id


def absent_hub() -> None:
    address = f"127.0.0.1:{port()}"
    hub = Site("h", jetstream="domain: hub", accounts=f'leafnodes {{ listen: "{address}", share_object_stores: true }}')
    leaf = Site("a", jetstream="domain: edge", accounts=f'leafnodes {{ remotes: [{{url: "nats://{address}"}}], share_object_stores: true }}')
    hub.add("HOOKS")
    hub.add("OBJ_files", **FILES)
    hub.add("KV_keys", subjects=["$KV.keys.>"], max_msgs_per_subject=1, **BUCKET)
    leaf.add("KV_keys", mirror={"name": "KV_keys", "external": {"api": "$JS.hub.API"}}, max_msgs_per_subject=1, **BUCKET)
    requests = ["streams/HOOKS/HOOKS -d x", "streams/HOOKS/HOOKS?js_domain=hub -d x", "kv/keys/mirrored -X PUT -d x", "kv/keys/gone?js_domain=hub -X DELETE"]
    requests += [f"{path}/a?js_domain=hub {options}" for path in ("kv/keys", "objects/files") for options in ("-X PUT -d x", "")]

    def status(request: str) -> int:
        return curl(API, *request.split(), "-H", "Idempotency-Key: once")[0]

    def all_succeed(when: str) -> None:
        for request in requests:
            check(f"{when}: {request}", eventually(lambda request=request: status(request) // 100 == 2, 30))

    def all_are_worth_a_retry(when: str) -> None:
        tried = [*requests, "streams/HOOKS?js_domain=hub"]
        with ThreadPoolExecutor(len(tried)) as pool:
            for request, seen in zip(tried, pool.map(status, tried), strict=True):
                check(f"{when}: {request}", seen in (503, 504), seen)

    all_succeed("with the hub")
    check("a stream that is nowhere is not found", status("streams/NONE/NONE -d x") == 404)
    hub.kill("h")
    all_are_worth_a_retry("without the hub")
    leaf.restart("a")
    all_are_worth_a_retry("after a restart without the hub")
    hub.start("h")
    all_succeed("after the hub's return")
    check("the retries have stored nothing", [hub.client().state(name)["last_seq"] for name in ("HOOKS", "KV_keys")] == [1, 3])

    leaf.kill("a")
    default = f'leafnodes {{ remotes: [{{url: "nats://{address}"}}] }}\ndefault_js_domain {{ "$G": hub }}'
    with Server(f'listen: "127.0.0.1:@PORT@"\nstore_dir: "@DIR@"\nhttp_api {{ listen: "127.0.0.1:{API}" }}\n{default}'):
        assert eventually(lambda: status("objects/files/a") == 200)
        sizes = [curl(API, "objects/files/large", "-T", "-", data=bytes(megabytes << 20))[0] for megabytes in (9, 6)]
        check("a leaf node without JetStream frees a refused upload in its default domain", sizes == [507, 201], sizes)


def interest_stream(site: Site) -> None:
    site.add("INTEREST", retention="interest")
    site.client().consumer("INTEREST", "worker")
    post("INTEREST", ["one", "two"])
    check("an interest stream is read", read("INTEREST", "", "two")[0] == ["one", "two"])
    check("and its worker loses nothing", len(site.client().drain("INTEREST", "worker")) == 2)


def killed_upload(site: Site) -> None:
    site.add("OBJ_files", **FILES)
    content, client = random.Random(1).randbytes(6 << 20), site.client()
    with socket.create_connection(("127.0.0.1", API)) as sender:
        sender.sendall(b"PUT /v1/objects/files/report HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n" % len(content) + content[:4 << 20])
        assert eventually(lambda: client.state("OBJ_files")["bytes"] > 3 << 20)
        site.kill("a")
    site.start("a")
    answer = curl(API, "objects/files/report", "-T", "-", data=content)
    check("a killed upload leaves room for its retry", answer[0] == 201 and curl(API, "objects/files/report") == (200, content), answer)


def restarts(site: Site) -> None:
    streams = {"FILE": {}, "MEMORY": {"storage": "memory"}, "ALONE": {"storage": "memory", "num_replicas": 1}}
    last_ids = dict.fromkeys(streams, "")
    # The emptied stream is first longer than what the reader has, and then shorter.
    for life, count in enumerate((3, 5, 2)):
        if life:
            (site.stop if life == 1 else site.kill)(*site.first)
            site.start(*site.first)
        texts = [f"{life}.{number}" for number in range(count)]
        for name, config in streams.items():
            site.add(name, **config)
            post(name, texts)
            starts_over = life > 0 and site.client().state(name)["last_seq"] == count
            seen, last_ids[name] = read(name, last_ids[name], texts[-1])
            check(f"the reader of {name} after {life} restarts", seen == ["reset"] * starts_over + texts, seen)


if sys.argv[2] == "hub":
    absent_hub()
else:
    servers = Site(sys.argv[2])
    for situation in (interest_stream, killed_upload, restarts):
        situation(servers)
done()
