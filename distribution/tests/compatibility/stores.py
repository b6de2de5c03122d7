#!/usr/bin/env python3
"""Checks that a new server serves what an old one has stored, and goes on with it. See README.md."""

from __future__ import annotations

import argparse
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from enum import Enum, auto
from pathlib import Path
from typing import NamedTuple

from contents import ACCOUNTS, GAPS, OBJECTS, ORDERS, add_bulk, await_copies, delivery, digest, fill, read, thin_out
from installation import CLI, TIMEOUT, Client, Json, Server, StepFailed, free_ports, home_of, http_get, until

WRONG_REVISION = 10071
REFUSAL = "which runs a Natrium release before 0.7.0"


class Tier(Enum):
    """How far the old server has moved its messages."""

    LOG = auto()
    CHUNKS = auto()
    ARCHIVE = auto()


class Upgrade(Enum):
    STOP = auto()
    KILL = auto()
    ROLLING = auto()
    REFUSED = auto()


class Scenario(NamedTuple):
    upgrade: Upgrade = Upgrade.STOP
    servers: int = 1
    cipher: str = ""
    tier: Tier = Tier.LOG


SCENARIOS = {
    "plain": Scenario(),
    "killed": Scenario(Upgrade.KILL),
    "aes": Scenario(cipher="aes"),
    "chacha": Scenario(cipher="chacha"),
    "at-once": Scenario(servers=3),
    "rolling": Scenario(Upgrade.ROLLING, servers=3),
    "sealed": Scenario(tier=Tier.CHUNKS),
    "sealed-killed": Scenario(Upgrade.KILL, cipher="chacha", tier=Tier.CHUNKS),
    "archive": Scenario(cipher="aes", tier=Tier.ARCHIVE),
    "at-once-archive": Scenario(servers=3, tier=Tier.ARCHIVE),
    "rolling-archive": Scenario(Upgrade.ROLLING, servers=3, tier=Tier.ARCHIVE),
    "refused": Scenario(Upgrade.REFUSED, servers=3),
}


def differences(expected: Json, found: Json) -> list[str]:
    return [f"{path}: expected {str(value)[:120]}, found {str(found.get(path, 'nothing'))[:120]}"
            for path, value in expected.items() if found.get(path, ...) != value]


def lead(server: Server) -> None:
    """Makes the server the leader of every stream, so that its own replicas answer."""
    def leads(user: str) -> bool:
        client = Client(server, user)
        others = [name for name in client.streams() if client.api("STREAM.INFO." + name)["cluster"].get("leader") != server.name]
        for name in others:
            client.api("STREAM.LEADER.STEPDOWN." + name, placement={"preferred": server.name})
        return not others
    until(f"{server.name} to lead", lambda: leads("shop") and leads("other"))


class Trial:
    """One scenario in a folder of its own."""

    def __init__(self, name: str, options: argparse.Namespace, folder: Path) -> None:
        self.name, self.options, self.scenario = name, options, SCENARIOS[name]
        self.failures = 0
        self.facts: Json = {}
        self.archive = folder / "archive"
        shared = ACCOUNTS
        if self.scenario.tier is Tier.ARCHIVE:
            self.archive.mkdir()
            cold = {"directory": str(self.archive), "accounts": "*", "chunk_size": 1 << 18, "upload_delay": "200ms"}
            shared += f"plugins {{ store-s3 {{ archives {{ cold: {json.dumps(cold)} }} }} }}\n"
        encryption = f', cipher: {self.scenario.cipher}, key: "{os.urandom(32).hex()}"' if self.scenario.cipher else ""
        ports = free_ports(3 * self.scenario.servers)
        routes = [f"nats://127.0.0.1:{port}" for port in ports[2::3]]
        self.servers: list[Server] = []
        for server, port, http, route in zip("abc", ports[0::3], ports[1::3], ports[2::3], strict=False):
            cluster = f'cluster {{ name: compat, listen: "127.0.0.1:{route}", routes: {json.dumps(routes)} }}' if len(routes) > 1 else ""
            self.servers.append(Server(folder, server, port, http, encryption, shared + cluster))
        self.first = self.servers[0]
        self.ids = {f"order-{n}": n for n in range(1, ORDERS + 1) if n not in GAPS}
        self.last = ORDERS

    def compare(self, what: str, expected: Json, found: Json) -> None:
        wrong = differences(expected, found)
        self.failures += len(wrong)
        print(f"BAD {self.name}: {what}: {len(wrong)} of {len(expected)} facts differ" if wrong else f"ok  {self.name}: {what}: {len(expected)} facts")
        for line in wrong[:6]:
            print("      " + line)

    def plugins(self, executable: str) -> list[Path]:
        return list(home_of(executable).glob("optional-plugins/*-store-s3-*.jar")) if self.scenario.tier is Tier.ARCHIVE else []

    def start(self, executable: str) -> None:
        for server in self.servers:
            server.start(executable, self.plugins(executable))
        for server in self.servers:
            server.await_health()

    def stop(self, how: int = signal.SIGTERM) -> None:
        for server in self.servers:
            server.stop(how, TIMEOUT)

    def check(self, what: str, servers: list[Server]) -> None:
        for server in servers:
            if len(self.servers) > 1:
                lead(server)
            self.compare(f"{what}, read from {server.name}", self.facts, read(server))

    def seal(self) -> None:
        add_bulk(self.first, "BULK", len(self.servers), {"natrium.compression": "zstd"})
        until("sealed chunks", lambda: all(any(server.store.rglob("chunks/*")) for server in self.servers))
        thin_out(self.first, "BULK")

    def upload(self) -> None:
        """Publishes 3 MB to the stream with an archive, and waits until most of that is there."""
        before = set(self.archive.rglob("chunk-*"))
        add_bulk(self.first, "COLD", len(self.servers), {"natrium.archive": "cold", "natrium.local_bytes": "100KB"})
        until("uploads", lambda: sum(chunk.stat().st_size for chunk in set(self.archive.rglob("chunk-*")) - before) > 2_500_000)
        until("a manifest", lambda: any(self.archive.rglob("manifest-*")))
        until("the last upload", self.archive_is_idle)

    def archive_is_idle(self) -> bool:
        """Uploads, merges and rewrites change the figures in the stream's state, which are compared later."""
        shop = Client(self.first)
        before = shop.state("COLD")["archive"]
        time.sleep(1)  # five upload delays, since no figure shows that a merge is due
        return bool(before["lag_bytes"] == 0 and shop.state("COLD")["archive"] == before)

    def prepare(self) -> None:
        self.start(self.options.old)
        self.delivered, self.pending = fill(self.first, len(self.servers))
        if self.scenario.tier is not Tier.LOG:
            self.seal()
        if self.scenario.tier is Tier.ARCHIVE:
            self.upload()
            objects = list(self.archive.rglob("chunk-*"))
            thin_out(self.first, "COLD")
            until("the object with the erased message to go", lambda: not all(one.exists() for one in objects))
            until("the last rewrite", self.archive_is_idle)
        self.facts = read(self.first)
        written = {"shop/ORDERS/sequences": list(self.ids.values()), "shop/ORDERS/consumer/worker/num_ack_pending": len(self.pending),
                   "command line": "works", "keys": ["key0", "key3"], "key/key3": "value 19",
                   **{"object/" + name: digest(data) for name, data in OBJECTS.items()}}
        if wrong := differences(written, self.facts):
            raise StepFailed("the old server does not show what was written: " + wrong[0])
        if self.options.remove in REMOVALS:
            REMOVALS[self.options.remove](self, Client(self.first))

    def write(self, server: Server) -> None:
        """More orders, which must continue the sequence; what is stored then is the new expectation."""
        shop, more = Client(server), {f"order-{n}": n for n in range(self.last + 1, self.last + 11)}
        given = {name: shop.publish("orders.later", name.encode(), {"Nats-Msg-Id": name})["seq"] for name in more}
        self.ids.update(more)
        self.last += len(more)
        self.facts = read(server)
        self.compare(f"writes to {server.name}", {**more, "shop/ORDERS/sequences": list(self.ids.values())}, {**given, **self.facts})

    def upgrade_at_once(self) -> None:
        if self.scenario.upgrade is Upgrade.KILL:
            time.sleep(2)  # deliveries need not be stored at once
        self.stop(signal.SIGKILL if self.scenario.upgrade is Upgrade.KILL else signal.SIGTERM)
        self.start(self.options.new)
        self.check("upgraded", self.servers)

    def upgrade_in_turn(self) -> None:
        for server, following in zip(self.servers, self.servers[1:] + self.servers[:1], strict=True):
            server.stop(signal.SIGTERM, TIMEOUT)
            self.check(f"{server.name} away", [following])
            self.write(following)
            server.start(self.options.new, self.plugins(self.options.new))
            server.await_health()
            self.check(f"{server.name} upgraded", [server])
            self.write(server)
            self.check(f"{server.name} upgraded", [following])
            if self.failures:
                return

    def refuse_in_turn(self) -> None:
        """An upgrade one server at a time from a release that is too old. The majority serves, and the other server gets nothing."""
        a, b, c = self.servers
        a.stop(signal.SIGTERM, TIMEOUT)
        a.start(self.options.new, [])
        until("a to refuse the others in /healthz", lambda: REFUSAL in http_get(a.http, "/healthz", 20)[1])
        self.write_without(a, b)
        b.stop(signal.SIGTERM, TIMEOUT)
        c.stop(signal.SIGTERM, TIMEOUT)
        b.start(self.options.new, [])
        a.await_health()
        b.await_health()
        c.start(self.options.old, [])
        until("b to refuse c in its log", lambda: f"refuses server c, {REFUSAL}" in b.log())
        self.write_without(c, a)
        self.compare("beside an old server", {"a": 200, "b": 200, "c": 503}, {one.name: http_get(one.http, "/healthz", 20)[0] for one in self.servers})
        c.stop(signal.SIGTERM, TIMEOUT)
        c.start(self.options.new, [])
        c.await_health()
        self.check("upgraded", self.servers)

    def write_without(self, outsider: Server, server: Server) -> None:
        before = self.last
        self.check(f"without {outsider.name}", [server])
        self.write(server)
        streams, = (one["stream_detail"] for one in outsider.document("jsz?streams=true")["account_details"] if one["name"] == "SHOP")
        self.compare(f"the replica of {outsider.name}", {"ORDERS": before}, {one["name"]: one["state"]["last_seq"] for one in streams})

    def go_on(self) -> None:
        shop = Client(self.first)
        answers = {name: shop.publish("orders.again", b"again", {"Nats-Msg-Id": name}) for name in self.ids}
        self.compare("message ids", {name: (True, n) for name, n in self.ids.items()},
                     {name: (answer.get("duplicate"), answer["seq"]) for name, answer in answers.items()})
        for reply in self.delivered:  # the subjects that the old server gave; settled messages must stay settled
            shop.request(reply, b"-NAK")
        expected = {
            "deliveries": [(n, count + 1) for n, count in map(delivery, self.pending)] + [(delivery(self.delivered[-1])[0] + 1, 1)],
            "after a purge": 21, "counter": "42", "old revision": WRONG_REVISION, "revision": 23,
        }
        found = {
            "deliveries": sorted(map(delivery, shop.pull("ORDERS.worker", len(self.pending) + 1))),
            "after a purge": shop.publish("purged.1")["seq"],
            "counter": shop.publish("counts.a", headers={"Nats-Incr": "+1"}).get("val"),
        }
        for what, revision in (("old revision", 16), ("revision", 20)):
            try:
                found[what] = shop.publish("$KV.settings.key3", b"new", {"Nats-Expected-Last-Subject-Sequence": revision})["seq"]
            except StepFailed as failure:
                found[what] = failure.code
        self.compare("going on", expected, found)
        shop.publish("packed.1", b"for the copies")
        await_copies(self.first)
        if self.scenario.tier is Tier.ARCHIVE:
            self.upload()
        self.write(self.first)

    def run(self) -> None:
        self.prepare()
        if self.scenario.upgrade is Upgrade.ROLLING:
            self.upgrade_in_turn()
        elif self.scenario.upgrade is Upgrade.REFUSED:
            self.refuse_in_turn()
        else:
            self.upgrade_at_once()
        if self.failures:
            return
        self.go_on()
        self.stop()
        if self.scenario.cipher:
            clear = [file.name for file in self.first.store.rglob("*") if file.is_file() and b"in the clear" in file.read_bytes()]
            self.compare("encryption", {"files with plain payloads": []}, {"files with plain payloads": clear})
        self.start(self.options.new)
        self.check("restarted", [self.first])


REMOVALS: dict[str, Callable[[Trial, Client], object]] = {
    "archive": lambda trial, shop: [chunk.write_bytes(b"") for chunk in trial.archive.rglob("chunk-*")],
    "message": lambda trial, shop: shop.api("STREAM.MSG.DELETE.ORDERS", seq=200),
    "stream": lambda trial, shop: shop.api("STREAM.DELETE.PURGED"),
    "consumer": lambda trial, shop: shop.api("CONSUMER.DELETE.ORDERS.paused"),
    "pending": lambda trial, shop: shop.request(trial.pending[3], b"+ACK"),
    "revision": lambda trial, shop: shop.api("STREAM.PURGE.KV_settings", filter="$KV.settings.key0", keep=2),
    "object": lambda trial, shop: trial.first.cli("object", "del", "files", "large", "-f"),
}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old")
    parser.add_argument("new")
    parser.add_argument("--only", type=lambda text: text.split(","), required=True, metavar="SCENARIO,...")
    parser.add_argument("--remove", choices=REMOVALS, help="take this away before the upgrade, to show that the check notices")
    parser.add_argument("--keep", action="store_true", help="keep stores and logs")
    options = parser.parse_args()
    unknown = [name for name in options.only if name not in SCENARIOS] + [one for one in (options.old, options.new, CLI) if not shutil.which(one)]
    if unknown:
        parser.error("not found: " + ", ".join(unknown))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    failures = 0
    for name in options.only:
        folder = Path(tempfile.mkdtemp(prefix=f"compat-{name}-"))
        trial = Trial(name, options, folder)
        try:
            trial.run()
        except (StepFailed, OSError, subprocess.TimeoutExpired) as failure:
            trial.failures += 1
            print(f"BAD {name}: {failure}")
        finally:
            trial.stop(signal.SIGKILL)
            if options.keep or trial.failures:
                print(f"    kept {folder}")
            else:
                shutil.rmtree(folder)
        failures += trial.failures
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
