"""Launches a cluster on 127.0.0.1, for the cases, the scripts and the benchmarks. Standard library only."""

import http.client
import json
import os
import random
import shutil
import signal
import socket
import tempfile
import time
from collections.abc import Iterable
from typing import Any, TypedDict

from rig import ServerProcess, for_machine, http_get

_taken: set[int] = set()
# Scripts seed the shared generator, and two runs with one seed must not choose the same ports.
_random = random.SystemRandom()


def lasting_port() -> int:
    """A port below those that the system gives to outgoing connections, so that it is still free after a restart."""
    for _ in range(200):
        number = _random.randrange(12000, 30000)
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", number))
            except OSError:
                continue
        if number not in _taken:
            _taken.add(number)
            return number
    raise RuntimeError("no free port")


def cluster_block(name: str, port: int, routes: Iterable[int], more: str = "", host: str = "127.0.0.1") -> str:
    """The configuration of a server that listens for routes on a port and solicits those to other ports of the host."""
    urls = ", ".join(f'"nats://{host}:{each}"' for each in routes)
    return f'cluster {{ name: {name}, listen: "127.0.0.1:{port}", routes: [{urls}]\n{more}\n}}\n'


class Place(TypedDict):
    """What a server keeps across restarts."""

    dir: str
    port: int
    route: int
    http: int


class Cluster:
    """JetStream servers, each with its name as a tag. A server that is added later has routes to three that run."""

    def __init__(self, program: str, names: Iterable[str], *, accounts: str = "", jetstream: str = "", folder: str | None = None) -> None:
        self.program, self.accounts, self.jetstream, self.folder = program, accounts, jetstream, folder
        self.name, self.first = "east", list(names)
        self.places: dict[str, Place] = {}
        self.running: dict[str, ServerProcess] = {}
        for name in self.first:
            self.place(name)

    def place(self, name: str) -> Place:
        if name not in self.places:
            folder = tempfile.mkdtemp(prefix=name + "-", dir=self.folder)
            self.places[name] = Place(dir=folder, port=lasting_port(), route=lasting_port(), http=lasting_port())
        return self.places[name]

    def routing(self, name: str) -> str:
        """The cluster block of a server."""
        others = self.first if name in self.first else list(self.running)[-3:]
        return cluster_block(self.name, self.places[name]["route"], (self.places[each]["route"] for each in others))

    def spawn(self, place: Place, config: str) -> ServerProcess:
        path = os.path.join(place["dir"], "server.conf")
        with open(path, "w", encoding="utf-8") as file:
            file.write(for_machine(self.program, config))
        server = ServerProcess(os.path.join(place["dir"], "log"))
        server.launch([self.program, "-c", path], keep_log=True)
        return server

    def launch(self, name: str, called: str | None = None, clustered: bool = True) -> None:
        """Starts a server and does not wait. called: another server_name for the same ports and store."""
        place = self.place(name)
        self.running[name] = self.spawn(
            place,
            f'server_name: "{called or name}"\nserver_tags: ["{name}"]\nlisten: "127.0.0.1:{place["port"]}"\nhttp: "127.0.0.1:{place["http"]}"\n'
            f'lame_duck_grace_period: "1s"\njetstream {{\nstore_dir: "{place["dir"]}/store"\n{self.jetstream}\n}}\n'
            f'{self.routing(name) if clustered else ""}{self.accounts}')

    def start(self, *names: str) -> None:
        for name in names:
            self.launch(name)
        for name in names:
            if not self.healthy(name, 90):
                raise RuntimeError(f"{name} is not healthy: {self.health(name)}")

    def http(self, name: str, path: str) -> Any:
        try:
            return json.loads(http_get(self.places[name]["http"], path, 10)[1])
        except (OSError, ValueError, http.client.HTTPException):
            return {"error": "no answer"}

    def health(self, name: str, query: str = "") -> Any:
        answer = self.http(name, "/healthz" + query)
        return answer.get("error") or answer.get("status")

    def healthy(self, name: str, seconds: float = 40, query: str = "") -> bool:
        end = time.time() + seconds
        while self.health(name, query) != "ok":
            if time.time() > end or not self.running[name].is_running():
                return False
            time.sleep(0.3)
        return True

    def stop(self, *names: str, how: int = signal.SIGTERM) -> None:
        servers = [self.running.pop(name) for name in names]
        for server in servers:
            server.send_signal(how)
        for server in servers:
            server.stop(0)

    def kill(self, *names: str) -> None:
        self.stop(*names, how=signal.SIGKILL)

    def restart(self, *names: str) -> None:
        self.stop(*names)
        self.start(*names)

    def wipe(self, name: str) -> None:
        shutil.rmtree(os.path.join(self.places[name]["dir"], "store"))

    def other(self, *names: str) -> str:
        return next(each for each in self.running if each not in names)

    def end(self) -> None:
        self.kill(*self.running)
        if os.environ.get("KEEP_LOGS"):
            for name, place in self.places.items():
                if os.path.exists(log := os.path.join(place["dir"], "log")):
                    shutil.copy(log, f"{os.environ['KEEP_LOGS']}.{name}.log")
