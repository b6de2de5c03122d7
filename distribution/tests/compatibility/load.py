#!/usr/bin/env python3
"""Upgrades three servers one at a time while clients publish, consume and update a key. See README.md."""

from __future__ import annotations

import argparse
import base64
import itertools
import shutil
import signal
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

from contents import DAY, delivery, digest, messages
from installation import TIMEOUT, Client, Server, StepFailed, until
from stores import Trial, lead

STEPS_PER_PHASE = 30
PAUSE = 0.1  # seconds between the steps of a writer, so that one consumer keeps up with three


class Worker(threading.Thread):
    """Takes numbered steps, and repeats one that fails at the next server. Only its own thread writes its fields."""

    def __init__(self, name: str, servers: list[Server], step: Callable[[Client, int], None], pause: float = PAUSE) -> None:
        super().__init__(name=name, daemon=True)
        self.servers, self.step, self.pause = itertools.cycle(servers), step, pause
        self.ending = threading.Event()
        self.done = self.repeated = 0
        self.failure = ""

    def run(self) -> None:
        while self.failure or not self.ending.is_set():
            try:
                with closing(Client(next(self.servers))) as client:
                    client.sock.settimeout(5)
                    while self.failure or not self.ending.wait(self.pause):
                        self.step(client, self.done)
                        self.done, self.failure = self.done + 1, ""
            except (StepFailed, OSError, EOFError) as failure:
                self.repeated, self.failure = self.repeated + 1, repr(failure)
                time.sleep(0.1)

    def has_done(self, steps: int) -> bool:
        if self.failure:
            raise StepFailed(self.failure)
        return self.done >= steps

    def finish(self) -> None:
        self.ending.set()
        self.join(TIMEOUT)
        if self.is_alive():
            raise StepFailed(f"{self.name} cannot end its step: {self.failure}")


class Load:
    """What the servers have confirmed. Each entry has one worker that writes it."""

    def __init__(self, servers: list[Server]) -> None:
        self.stored: dict[str, int] = {}
        self.revision = 0
        self.delivered: set[int] = set()
        self.settled: set[int] = set()
        self.revived: list[int] = []
        self.writers = [Worker(server.name, servers[at:] + servers[:at], self.publish) for at, server in enumerate(servers)]
        self.updater = Worker("updater", servers, self.update)
        self.consumer = Worker("consumer", servers, self.consume, pause=0)
        self.workers = [*self.writers, self.updater, self.consumer]

    def publish(self, client: Client, number: int) -> None:
        subject = f"load.{threading.current_thread().name}.{number}"
        self.stored[subject] = client.publish(subject, subject.encode(), {"Nats-Msg-Id": subject})["seq"]

    def update(self, client: Client, number: int) -> None:
        try:
            self.revision = client.publish("key", b"value", {"Nats-Expected-Last-Subject-Sequence": number})["seq"]
        except StepFailed as failure:
            # Only the answer to an earlier attempt was lost.
            if not (self.updater.failure and str(failure).endswith(f"wrong last sequence: {number + 1}")):
                raise
            self.revision = number + 1

    def consume(self, client: Client, _: int) -> None:
        reply = client.request("$JS.API.CONSUMER.MSG.NEXT.LOAD.worker", b'{"batch":1,"expires":1000000000}').reply
        if not reply:
            if self.consumer.ending.is_set():
                return
            raise StepFailed("no message")
        sequence = delivery(reply)[0]
        self.delivered.add(sequence)
        if sequence in self.settled:
            self.revived.append(sequence)
        answer = client.request(reply, b"+ACK")
        if answer.headers or answer.data:
            raise StepFailed(f"the acknowledgement of {sequence} got {answer}")
        self.settled.add(sequence)

    def await_progress(self) -> None:
        goals = {worker: worker.done + STEPS_PER_PHASE for worker in self.workers}
        until("all clients to go on", lambda: all(worker.has_done(goal) for worker, goal in goals.items()))


def upgrade(trial: Trial) -> None:
    trial.start(trial.options.old)
    until("room for replicas", lambda: Client(trial.first).api(
        "STREAM.CREATE.LOAD", name="LOAD", subjects=["load.>"], num_replicas=3, duplicate_window=DAY))
    shop = Client(trial.first)
    shop.api("STREAM.CREATE.KEY", name="KEY", subjects=["key"], num_replicas=3, max_msgs_per_subject=1)
    shop.api("CONSUMER.CREATE.LOAD.worker", stream_name="LOAD", config={"durable_name": "worker", "ack_policy": "explicit", "ack_wait": 10**10})
    load = Load(trial.servers)
    for worker in load.workers:
        worker.start()
    for server in trial.servers:
        lead(server)
        load.await_progress()
        server.stop(signal.SIGTERM, TIMEOUT)
        load.await_progress()
        server.start(trial.options.new, [])
        server.await_health()
        lead(server)
        load.await_progress()
    for worker in (*load.writers, load.updater):
        worker.finish()
    while (left := len(load.stored) - len(load.delivered)) > 0:
        until(f"{left} more deliveries", lambda: len(load.stored) - len(load.delivered) < left)
    load.consumer.finish()
    print(f"    {len(load.stored)} messages, {load.revision} updates, {sum(worker.repeated for worker in load.workers)} repeated steps")
    check(trial, load)


def check(trial: Trial, load: Load) -> None:
    trial.compare("consumed", {"missed": set(), "delivered after a confirmed acknowledgement": []},
                  {"missed": set(load.stored.values()) - load.delivered, "delivered after a confirmed acknowledgement": load.revived})
    expected = {subject: (sequence, digest(base64.b64encode(subject.encode()))) for subject, sequence in load.stored.items()}
    for server in trial.servers:
        lead(server)
        shop = Client(server)
        found = {subject: (sequence, payload) for sequence, (subject, _, _, payload) in messages(shop, "LOAD")}
        trial.compare(f"read from {server.name}", {**expected, "messages": len(expected), "revision": load.updater.done},
                      {**found, "messages": shop.state("LOAD")["messages"], "revision": shop.state("KEY")["last_seq"]})


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old")
    parser.add_argument("new")
    options = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    folder = Path(tempfile.mkdtemp(prefix="compat-load-"))
    trial = Trial("rolling", options, folder)
    trial.name = "under load"
    try:
        upgrade(trial)
    except (StepFailed, OSError) as failure:
        trial.failures += 1
        print(f"BAD {trial.name}: {failure}")
    finally:
        trial.stop(signal.SIGKILL)
    if trial.failures:
        print(f"    kept {folder}")
        return 1
    shutil.rmtree(folder)
    return 0


if __name__ == "__main__":
    sys.exit(main())
