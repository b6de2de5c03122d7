#!/usr/bin/env python3
"""Checks that the archives of release 0.3.0, which have no ID and no ledger, go on without an operator. See README.md."""

from __future__ import annotations

import argparse
import base64
import json
import random
import shutil
import signal
import sys
import tempfile
import threading
import time
from contextlib import closing
from pathlib import Path

from contents import ACCOUNTS, DAY
from installation import TIMEOUT, Client, Json, Server, StepFailed, free_ports, home_of, until

OLD_FORMAT, LEDGER_FORMAT = 4, 5
# Reading everything while it grows would take ever longer on a slow machine.
SAMPLE_SIZE = 20


def require(what: str, expected: object, found: object) -> None:
    if found != expected:
        raise StepFailed(f"{what}: expected {expected}, found {found}")


def payload(sequence: int) -> bytes:
    return random.Random(sequence).randbytes(4000)


def api(server: Server, verb: str, **body: object) -> Json:
    with closing(Client(server)) as client:
        client.sock.settimeout(5)  # a request may be lost in an election
        return client.api(verb, **body)


def store_file(server: Server, name: str) -> Path:
    return server.store / "jetstream" / "natrium" / name


def store_format(server: Server) -> int:
    return store_file(server, "STORE").read_bytes()[3]


class Stream:
    """A stream that keeps nothing local, with a thread that publishes to it. Only that thread changes `acknowledged`."""

    def __init__(self, name: str, servers: list[Server], **config: object) -> None:
        self.name, self.servers = name, servers
        self.acknowledged = 0
        self.last_failure = ""
        metadata = {"natrium.archive": "cold", "natrium.local_bytes": "0"}
        until(f"room for {name}", lambda: api(servers[0], "STREAM.CREATE." + name, name=name, duplicate_window=DAY, metadata=metadata, **config))
        self.stopping = threading.Event()
        self.publisher = threading.Thread(target=self.publish, daemon=True)
        self.publisher.start()

    def publish(self) -> None:
        """Repeats each message until it has a PubAck, so its number is its sequence."""
        attempt = 0
        while not self.stopping.wait(0.1):
            attempt += 1
            try:
                with closing(Client(self.servers[attempt % len(self.servers)])) as client:
                    client.sock.settimeout(1)
                    while not self.stopping.wait(0.1):
                        number = self.acknowledged + 1
                        client.publish(self.name, payload(number), {"Nats-Msg-Id": number})
                        self.acknowledged = number
            except (StepFailed, OSError, EOFError) as failure:
                self.last_failure = str(failure)

    def stop(self) -> None:
        self.stopping.set()
        self.publisher.join()

    def info(self, server: Server) -> Json:
        return api(server, "STREAM.INFO." + self.name)

    def lead(self, server: Server) -> None:
        def leads() -> bool:
            if self.info(server)["cluster"].get("leader") == server.name:
                return True
            api(server, "STREAM.LEADER.STEPDOWN." + self.name, placement={"preferred": server.name})
            return False
        until(f"{server.name} to lead {self.name}", leads)

    def await_upload(self, server: Server) -> None:
        """Waits until the archive has a message that came after the call."""
        states: list[Json] = []

        def has_uploaded() -> bool:
            states.append(self.info(server)["state"])
            archive = states[-1].get("archive", {})
            if archive.get("error") or archive.get("remote_bytes", 0) <= states[0]["bytes"]:
                raise StepFailed(f"{archive}; the last failed publish: {self.last_failure or 'none'}")
            return True
        until(f"an upload of {self.name}", has_uploaded)

    def await_last_upload(self, server: Server) -> None:
        until(f"the last upload of {self.name}", lambda: self.info(server)["state"]["archive"]["local_bytes"] == 0)

    def verify(self, server: Server, step: int = 1) -> None:
        with closing(Client(server)) as client:
            wrong = [sequence for sequence in range(self.acknowledged, 0, -step)
                     if base64.b64decode(client.api("STREAM.MSG.GET." + self.name, seq=sequence)["message"]["data"]) != payload(sequence)]
        require(f"wrong messages in {self.name}", [], wrong[:5])


class Site:
    """Servers with an archive in a directory. The upgrade leaves their configuration as it is."""

    def __init__(self, folder: Path, names: str) -> None:
        self.archive = folder / "archive"
        self.archive.mkdir()
        cold = {"directory": str(self.archive), "accounts": "*", "chunk_size": 1 << 14, "upload_delay": "200ms", "sweep_interval": "2s"}
        shared = ACCOUNTS + f"plugins {{ store-s3 {{ archives {{ cold: {json.dumps(cold)} }} }} }}\n"
        ports = free_ports(3 * len(names))
        routes = json.dumps([f"nats://127.0.0.1:{port}" for port in ports[2::3]])
        self.servers: list[Server] = []
        self.streams: list[Stream] = []
        for name, port, http, route in zip(names, ports[0::3], ports[1::3], ports[2::3], strict=False):
            cluster = f'cluster {{ name: compat, listen: "127.0.0.1:{route}", routes: {routes} }}' if len(names) > 1 else ""
            self.servers.append(Server(folder, name, port, http, "", f"server_tags: [{name}]\n{shared}{cluster}"))

    def add_stream(self, name: str, **config: object) -> Stream:
        self.streams.append(Stream(name, self.servers, **config))
        return self.streams[-1]

    def check(self, what: str, server: Server, *streams: Stream) -> None:
        for stream in streams:
            stream.await_upload(server)
            stream.verify(server, step=1 + stream.acknowledged // SAMPLE_SIZE)
        until(f"healthy archives on {server.name}", lambda: server.document("healthz?archives=true"))
        print(f"ok  archives: {what}")

    def finish(self, server: Server, *streams: Stream) -> None:
        for stream in streams:
            stream.stop()
        for stream in streams:
            stream.await_last_upload(server)
            stream.verify(server)
            print(f"ok  archives: all {stream.acknowledged} messages of {stream.name} are read from the archive")

    def require_format(self, expected: int) -> None:
        for server in self.servers:
            require(f"the store format of {server.name}", expected, store_format(server))

    def end_grace_period(self) -> None:
        """Reloads with an option that the old release rejects. Until then, a wrong deletion would only be pending."""
        for server in self.servers:
            server.config.write_text(server.config.read_text().replace('"upload_delay"', '"delete_after": "0s", "upload_delay"'))
            require(f"the reload of {server.name}", True, server.reload(TIMEOUT))

    def close(self) -> None:
        for server in self.servers:
            server.stop(signal.SIGKILL, TIMEOUT)
        for stream in self.streams:
            stream.stop()


def start(executable: str, *servers: Server) -> None:
    for server in servers:
        server.start(executable, home_of(executable).glob("optional-plugins/*-store-s3-*.jar"))
    for server in servers:
        server.await_health()


def is_at_rest(folder: Path) -> bool:
    """Whether the last object that a stream has written is its manifest, and none follows."""
    objects = set(folder.iterdir())
    time.sleep(1)  # five upload delays, since no figure shows that a manifest is due
    return objects == set(folder.iterdir()) and max(objects, key=lambda file: file.stat().st_mtime_ns).name.startswith("manifest-")


def single(site: Site, old: str, new: str) -> None:
    """The old server deletes a stream while its archive is away, and so leaves the objects to the new one."""
    server, = site.servers
    start(old, server)
    deleted = site.add_stream("DELETED")
    deleted.await_upload(server)
    deleted.stop()
    deleted.await_last_upload(server)
    folder, = site.archive.glob("*/*")
    kept = site.add_stream("KEPT")
    site.check("one old server", server, kept)
    until("a manifest of all chunks", lambda: is_at_rest(folder))

    away = site.archive.rename(site.archive.with_name("away"))
    api(server, "STREAM.DELETE.DELETED")
    server.stop(signal.SIGTERM, TIMEOUT)
    away.rename(site.archive)
    disposals = store_file(server, "disposals")
    pending, = disposals.iterdir()
    chunks = set(folder.glob("chunk-*"))
    site.require_format(OLD_FORMAT)

    start(new, server)
    site.check("one upgraded server", server, kept)
    site.require_format(LEDGER_FORMAT)
    require("IDs of the archive", 1, len(list(site.archive.glob("archive-id-*"))))
    until("the pending disposal to be converted", lambda: not pending.exists())
    require("chunks that wait for delete_after", chunks, set(folder.glob("chunk-*")))
    site.end_grace_period()
    until("the objects of the deleted stream to go", lambda: not folder.exists())
    until("the disposal to end", lambda: not any(disposals.iterdir()))
    site.check("the pending disposal is done", server, kept)
    site.finish(server, kept)


def cluster(site: Site, old: str, new: str) -> None:
    """Three servers with an R3 and an R1 stream are upgraded together."""
    first, _, last = site.servers
    start(old, *site.servers)
    replicated = site.add_stream("R3", num_replicas=3)
    site.add_stream("R1", placement={"tags": [first.name]})
    site.check("three old servers", first, *site.streams)
    for server in site.servers:
        server.stop(signal.SIGTERM, TIMEOUT)
    site.require_format(OLD_FORMAT)
    start(new, *site.servers)
    until(f"store format {LEDGER_FORMAT}", lambda: all(store_format(server) == LEDGER_FORMAT for server in site.servers))
    site.end_grace_period()
    replicated.lead(last)
    site.check(f"all upgraded, {last.name} leads", last, *site.streams)
    site.finish(last, *site.streams)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old")
    parser.add_argument("new")
    options = parser.parse_args()
    if unknown := [one for one in (options.old, options.new) if not shutil.which(one)]:
        parser.error("not found: " + ", ".join(unknown))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    status = 0
    for scenario, names in ((single, "a"), (cluster, "abc")):
        folder = Path(tempfile.mkdtemp(prefix="compat-archives-"))
        try:
            with closing(Site(folder, names)) as site:
                scenario(site, options.old, options.new)
            shutil.rmtree(folder)
        except (StepFailed, OSError) as failure:
            status = 1
            print(f"BAD archives: {scenario.__name__}: {failure}\n    kept {folder}")
    return status


if __name__ == "__main__":
    sys.exit(main())
