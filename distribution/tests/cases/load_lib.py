"""What the cases load_* and store_* share: one server and then three, a flood of publishes, and a slow restore. Not a case."""

import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from cluster_lib import Cluster, Worker, problem
from parity_lib import single
from peer import note


@dataclass
class Setup:
    """Running servers. In a cluster, clients use server a, whichever leads."""

    replicas: int
    client: Callable[[], Worker]

    def create(self, name: str, **config: Any) -> None:
        client = self.client()
        answer = client.stream(name, num_replicas=self.replicas, **config)
        client.close()
        assert not problem(answer), answer


def setups() -> Iterator[Setup]:
    note("servers", 1)
    with single() as server:
        yield Setup(1, lambda: Worker(server, None))
    note("servers", 3)
    cluster = Cluster()
    yield Setup(3, lambda: cluster.client("a"))


@dataclass
class Flood:
    """Its publishes so far."""

    sent: int = 0


@contextmanager
def flood(setup: Setup, publish: str) -> Iterator[Flood]:
    """Repeats a PUB or HPUB from shortly before the block until its end."""
    progress, client, stop = Flood(), setup.client(), threading.Event()

    def repeat() -> None:
        while not stop.wait(0.0005):
            client.send(publish * 5)
            progress.sent += 5
        client.flush()
        client.close()

    with ThreadPoolExecutor(1) as pool:
        publisher = pool.submit(repeat)
        try:
            time.sleep(0.2)
            yield progress
        finally:
            stop.set()
            publisher.result()


@contextmanager
def restoring(js: Worker, backup: tuple[dict[str, Any], list[bytes]]) -> Iterator[None]:
    """Sends half of a backup before the block and the rest after it. The restore has to succeed."""
    head, data = backup[0], b"".join(backup[1])
    subject = js.api("STREAM.RESTORE." + head["config"]["name"], {"config": head["config"], "state": head["state"]})["deliver_subject"]

    def send(chunk: bytes) -> None:
        answer = js.ask(subject, chunk, seconds=20)
        assert not problem(answer), answer

    send(data[: len(data) // 2])
    yield
    send(data[len(data) // 2 :])
    send(b"")
