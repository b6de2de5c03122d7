"""What the cases of `natrium migrate` share: a nats-server, a target and the command. Not a case."""

import atexit
import contextlib
import os
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import peer
from cluster_lib import Worker
from parity_lib import SINGLE

NATRIUM = str(Path(sys.argv[1]).resolve().with_name("natrium"))
REFERENCE = os.environ["NATS_REFERENCE"]
DOMAIN = 'listen: "127.0.0.1:@PORT@"\njetstream { store_dir: "@DIR@/store", domain: %s }\nleafnodes { %s }\n'
HUB = DOMAIN % ("hub", 'listen: "127.0.0.1:@WS@"')


def start(config: str, **more: Any) -> peer.Server:
    server = peer.Server(config, ready=False, **more)
    atexit.register(server.stop)
    if not server.wait_for("Server is ready", 90):
        raise RuntimeError(server.log())
    return server


def leaf(hub: peer.Server | None, former: peer.Server | None = None, **more: Any) -> peer.Server:
    """The server of the domain 'site', offline without a hub. It takes the store of a former one."""
    if former:
        former.stop()
        os.remove(former.log_path)
    remotes = f'remotes: [{{url: "nats://127.0.0.1:{hub.ws}"}}]' if hub else ""
    return start(DOMAIN % ("site", remotes), folder=former and former.dir, **more)


class Move:
    """Both sides have the same configuration. Every password is 'p'."""

    def __init__(self, config: str = "", base: str = SINGLE) -> None:
        self.origin = start(base + config, exe=REFERENCE)
        self.target = start(base + config)

    def clients(self, user: str | None = None) -> list[Worker]:
        return [Worker(side, user and {"user": user, "pass": "p"}) for side in (self.origin, self.target)]

    def sides(self, user: str | None) -> list[str]:
        old, new = (f"nats://{user + ':p@' if user else ''}127.0.0.1:{side.port}" for side in (self.origin, self.target))
        return ["--from", old, "--to", new]

    def begin(self, verb: str, *more: str, user: str | None = None) -> subprocess.Popen[str]:
        return subprocess.Popen([NATRIUM, "migrate", verb, *self.sides(user), *more], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def run(self, verb: str, *more: str, user: str | None = None) -> tuple[int, str]:
        """The exit status and the output."""
        process = self.begin(verb, *more, user=user)
        said = process.communicate(timeout=100)[0]
        return process.returncode, said.strip()


def interrupt(process: subprocess.Popen[str], when: Callable[[], bool], how: int = signal.SIGTERM) -> str:
    """Signals the command once a condition holds, and returns its output."""
    while process.poll() is None and not when():
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(0.005)
    process.send_signal(how)
    return process.communicate(timeout=100)[0]


def is_fenced(js: Worker, stream: str) -> bool:
    return "_NATRIUM" in str(js.api(f"STREAM.INFO.{stream}")["config"].get("subjects"))


def warns(said: str, name: str) -> bool:
    """Whether a warning or a problem names it."""
    return any(name in line for line in said.splitlines() if line.startswith(("Warning", "Problem")))


def payloads(js: Worker, stream: str) -> list[str]:
    """Those of all messages, in base64."""
    found, at = [], 1
    while message := js.api(f"STREAM.MSG.GET.{stream}", {"seq": at, "next_by_subj": ">"}).get("message"):
        found.append(message["data"])
        at = message["seq"] + 1
    return found


@contextlib.contextmanager
def publishing(js: Worker, subject: str) -> Iterator[None]:
    """Publishes numbers on a thread, and waits for each answer."""
    stop = threading.Event()

    def publish() -> None:
        number = 0
        while not stop.wait(0.003):
            number += 1
            js.ask(subject, str(number), None, 0.1)

    (thread := threading.Thread(target=publish, daemon=True)).start()
    try:
        yield
    finally:
        stop.set()
        thread.join()
