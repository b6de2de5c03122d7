"""Fills a server with one of everything that a store holds, and reads it back as facts."""

from __future__ import annotations

import hashlib
import random
from collections.abc import Iterator

from installation import Client, Json, Server, StepFailed, until

ACCOUNTS = """accounts {
  SHOP { jetstream: enabled, users: [{ user: shop, password: shop }] }
  OTHER { jetstream: enabled, users: [{ user: other, password: other }] }
}
"""
DAY = 86400 * 10**9
NO_MESSAGE = 10037
ORDERS = 300
GAPS = {1, 2, 3, 77, *range(120, 140), ORDERS}
OBJECTS = {"small": b"one chunk", "large": random.Random(1).randbytes(700_000)}


def digest(data: bytes) -> str:
    return f"{len(data)}:{hashlib.sha256(data).hexdigest()[:24]}"


def delivery(reply: str) -> tuple[int, int]:
    """The sequence in the stream and the number of deliveries, from both forms of the subject."""
    words = reply.split(".")
    count, sequence = words[4:6] if len(words) == 9 else words[6:8]
    return int(sequence), int(count)


def fill(server: Server, replicas: int) -> tuple[list[str], list[str]]:
    """Returns the reply subjects of all that ORDERS.worker has delivered, and those of them that are unacknowledged."""
    shop, other, rng = Client(server), Client(server, "other"), random.Random(2)

    def stream(client: Client, name: str, **config: object) -> Json:
        return client.api("STREAM.CREATE." + name, name=name, storage="file", num_replicas=replicas, **config)

    def consumer(of: str, name: str, **config: object) -> None:
        shop.api(f"CONSUMER.CREATE.{of}.{name}", stream_name=of, config={"durable_name": name, "ack_policy": "explicit", "ack_wait": DAY, **config})

    until("room for replicas", lambda: stream(Client(server), "ORDERS", subjects=["orders.>"], duplicate_window=DAY, metadata={"owner": "shöp"}))
    for n in range(1, ORDERS + 1):
        shop.publish(f"orders.{n % 7}", rng.randbytes(300_000 if n == 50 else n % 40 * 9), {"Nats-Msg-Id": f"order-{n}", "Note": f"nº {n}"})
    for n in sorted(GAPS):
        shop.api("STREAM.MSG.DELETE.ORDERS", seq=n, no_erase=n != 77)
    kinds: dict[str, Json] = {
        "PACKED": {"compression": "s2"}, "LIMITED": {"max_msgs": 8, "max_msgs_per_subject": 3}, "PURGED": {}, "SEALED": {}, "GONE": {},
        "JOBS": {"retention": "workqueue"}, "MIXED": {"allow_rollup_hdrs": True, "allow_msg_ttl": True},
    }
    for name, config in kinds.items():
        stream(shop, name, subjects=[name.lower() + ".>"], **config)
        for n in range(20):
            shop.publish(f"{name.lower()}.{n % 4}", f"{name} in the clear {n} ".encode() * 20)
    shop.api("STREAM.PURGE.PURGED")
    shop.api("STREAM.DELETE.GONE")
    shop.api("STREAM.UPDATE.SEALED", **{**shop.api("STREAM.INFO.SEALED")["config"], "sealed": True})
    shop.api("STREAM.PURGE.MIXED", filter="mixed.2", keep=1)
    shop.publish("mixed.1", b"sum", {"Nats-Rollup": "sub", "Nats-TTL": "24h"})
    stream(shop, "COUNTS", subjects=["counts.>"], allow_msg_counter=True)
    shop.publish("counts.a", headers={"Nats-Incr": "+41"})
    stream(shop, "MIRROR", mirror={"name": "PACKED"})
    stream(shop, "SOURCED", sources=[{"name": "PACKED"}])
    stream(other, "ORDERS", subjects=["orders.>"])
    other.publish("orders.1", b"of another account")

    consumer("ORDERS", "worker")
    consumer("ORDERS", "filtered", filter_subjects=["orders.1", "orders.2"], ack_policy="all")
    consumer("ORDERS", "pushed", deliver_subject="pushed", deliver_policy="by_start_sequence", opt_start_seq=100)
    consumer("ORDERS", "paused", pause_until="2100-01-01T00:00:00Z")
    consumer("ORDERS", "gone")
    consumer("JOBS", "worker")
    shop.api("CONSUMER.DELETE.ORDERS.gone")
    delivered = shop.pull("ORDERS.worker", 30)
    shop.request(delivered[5], b"-NAK")
    delivered[5], = shop.pull("ORDERS.worker", 1)
    pending = delivered[5::3]
    for reply in delivered:
        if reply not in pending:
            shop.request(reply, b"+TERM" if reply == delivered[6] else b"+ACK")
    shop.request(shop.pull("ORDERS.filtered", 6)[3], b"+ACK")
    for reply in shop.pull("JOBS.worker", 10)[1::2]:
        shop.request(reply, b"+ACK")

    server.cli("kv", "add", "settings", "--history=3", f"--replicas={replicas}")
    for n in range(20):
        shop.publish(f"$KV.settings.key{n % 4}", f"value {n}".encode())
    server.cli("kv", "del", "settings", "key1", "-f")
    server.cli("kv", "purge", "settings", "key2", "-f")
    server.cli("object", "add", "files", f"--replicas={replicas}")
    for name, data in [("small", b"replaced"), ("gone", b"deleted"), *OBJECTS.items()]:
        server.cli("object", "put", "files", "--name", name, "-f", "--no-progress", data=data)
    server.cli("object", "del", "files", "gone", "-f")
    await_copies(server)
    until("the work queue", lambda: shop.state("JOBS")["messages"] == 15)
    return delivered, pending


def add_bulk(server: Server, name: str, replicas: int, metadata: Json) -> None:
    """Adds a stream with so much data that a quiet server seals its log."""
    shop, rng = Client(server), random.Random(3)
    shop.api("STREAM.CREATE." + name, name=name, subjects=[name + ".*"], num_replicas=replicas, metadata=metadata)
    for n in range(128):
        shop.publish(f"{name}.{n % 5}", rng.randbytes(24_000) + b"in the clear" * 100, {"Number": n})


def thin_out(server: Server, name: str) -> None:
    """Removes messages of such a stream from its chunks, and puts a new one in the log."""
    shop = Client(server)
    shop.api("STREAM.MSG.DELETE." + name, seq=7, no_erase=True)
    shop.api("STREAM.MSG.DELETE." + name, seq=41)
    shop.api("STREAM.PURGE." + name, filter=name + ".3", keep=10)
    shop.publish(name + ".0", b"not sealed")


def await_copies(server: Server) -> None:
    def copied() -> bool:
        shop = Client(server)
        return all(shop.state(name)["messages"] == shop.state("PACKED")["messages"] for name in ("MIRROR", "SOURCED"))
    until("mirror and source to have each message once", copied)


def flatten(facts: Json, path: str, value: object) -> None:
    """Leaves out what tells of the server's version or of the moment."""
    if isinstance(value, dict):
        for name, part in value.items():
            if not name.startswith(("_nats.", "natrium.waits_for", "waits_for", "last_active")):
                flatten(facts, f"{path}/{name}", part)
    elif isinstance(value, list) and value and isinstance(value[0], dict):
        flatten(facts, path, {"count": len(value), **{str(n): part for n, part in enumerate(value)}})
    else:
        facts[path] = value


def messages(client: Client, stream: str) -> Iterator[tuple[int, tuple[str, ...]]]:
    sequence = 0
    while True:
        try:
            message = client.api("STREAM.MSG.GET." + stream, seq=sequence + 1, next_by_subj=">")["message"]
        except StepFailed as failure:
            if failure.code == NO_MESSAGE:
                return
            raise
        sequence = message["seq"]
        yield sequence, (message["subject"], message["time"], digest(message.get("hdrs", "").encode()), digest(message.get("data", "").encode()))


def read(server: Server) -> Json:
    """All that is stored, as {path: value}. Lists of names and sequences show what is there and should not be."""
    facts: Json = {}
    for user in ("shop", "other"):
        client = Client(server, user)
        facts[f"{user}/streams"] = sorted(client.streams())
        for stream in facts[f"{user}/streams"]:
            info = client.api("STREAM.INFO." + stream, deleted_details=True, subjects_filter=">")
            info["state"].pop("consumer_count")  # counts the passing consumers of mirrors and of the command line
            info["state"].setdefault("lost", None)
            stored = dict(messages(client, stream))
            consumers = [one for one in client.api("CONSUMER.LIST." + stream)["consumers"] or [] if one["config"].get("durable_name")]
            fields = ("config", "created", "delivered", "ack_floor", "num_ack_pending", "num_redelivered", "num_pending", "paused")
            flatten(facts, f"{user}/{stream}", {
                "message": {str(sequence): message for sequence, message in stored.items()},
                "consumers": sorted(one["name"] for one in consumers),
                "consumer": {one["name"]: {field: one.get(field) for field in fields} for one in consumers},
                **{field: info[field] for field in ("config", "created", "state")}, "sequences": list(stored),
            })
    try:
        facts["keys"] = sorted(server.cli("kv", "ls", "settings").decode().split())
        facts["key/key3"] = server.cli("kv", "get", "settings", "key3", "--raw").decode()
        for name in OBJECTS:
            server.cli("object", "get", "files", name, "-f", "--no-progress", "-O", str(server.folder / "object"))
            facts["object/" + name] = digest((server.folder / "object").read_bytes())
        facts["command line"] = "works"
    except StepFailed as failure:
        facts["command line"] = str(failure)
    return facts
