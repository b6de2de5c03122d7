"""A server that can be started from any installation, and a client for it."""

from __future__ import annotations

import json
import os
import shutil
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parent.parent / "rig"))
from cluster_rig import lasting_port
from rig import Connection, Delivery, ServerProcess, http_text
from rig import http_get as http_get

CLI = os.environ.get("NATS_CLI", "nats")
TIMEOUT = 90  # seconds for a start, an election or a copy
UNAVAILABLE = 10008

Json = dict[str, Any]


class StepFailed(Exception):
    """A step could not be taken."""

    def __init__(self, text: str, code: int | None = None) -> None:
        super().__init__(text)
        self.code = code


def until(what: str, attempt: Callable[[], object]) -> None:
    """Repeats the attempt until its result is true."""
    end, last = time.monotonic() + TIMEOUT, ""
    while time.monotonic() < end:
        try:
            if attempt():
                return
        except (StepFailed, OSError) as failure:
            last = f" ({failure})"
        time.sleep(0.2)
    raise StepFailed(f"waited in vain for {what}{last}")


def free_ports(count: int) -> list[int]:
    return [lasting_port() for _ in range(count)]


def home_of(executable: str) -> Path:
    return Path(executable).resolve().parent.parent


class Server(ServerProcess):
    def __init__(self, folder: Path, name: str, port: int, http: int, jetstream: str, more: str) -> None:
        super().__init__(str(folder / f"{name}.log"))
        self.name, self.port, self.http = name, port, http
        self.folder, self.store, self.config = folder, folder / name, folder / f"{name}.conf"
        self.config.write_text(f"""
            server_name: {name}
            listen: "127.0.0.1:{port}"
            http: "127.0.0.1:{http}"
            authorization {{ timeout: 30 }}
            jetstream {{ store_dir: "{self.store}", max_file_store: 1GB {jetstream} }}
            {more}
            """)

    def start(self, executable: str, more_plugins: Iterable[Path]) -> None:
        """Uses a copy of the plugins directory, so that the installation stays as it is."""
        plugins = self.folder / f"{self.name}-plugins"
        if plugins.exists():
            shutil.rmtree(plugins)
        shutil.copytree(home_of(executable) / "plugins", plugins)
        for jar in more_plugins:
            shutil.copy(jar, plugins)
        options = f"-XX:TieredStopAtLevel=1 -Dnatrium.plugins={plugins}"
        self.launch([executable, "-c", str(self.config)], env={"NATRIUM_CACHE": "off", "NATRIUM_JAVA_OPTS": options}, keep_log=True)

    def document(self, name: str) -> Json:
        return dict(json.loads(http_text(self.http, "/" + name, 20)))

    def await_health(self) -> None:
        until(f"the health of {self.name}", lambda: not self.is_running() or self.document("healthz"))
        if not self.is_running():
            raise StepFailed(f"{self.name} ended: {self.log().splitlines()[-3:]}")

    def cli(self, *words: str, data: bytes = b"") -> bytes:
        env = {name: value for name, value in os.environ.items() if not name.startswith("NATS_")}
        command = [CLI, "--no-context", "--timeout=20s", f"--server=nats://shop:shop@127.0.0.1:{self.port}", *words]
        run = subprocess.run(command, input=data, capture_output=True, timeout=TIMEOUT, env=env)
        if run.returncode:
            raise StepFailed(f"nats {' '.join(words[:4])}: {run.stderr.decode().strip()}")
        return run.stdout


class Client(Connection):
    """One connection, one request at a time. A user's password is its name."""

    def __init__(self, server: Server, user: str = "shop") -> None:
        super().__init__(server.port, timeout=20)
        self.inbox = "_INBOX." + os.urandom(8).hex()
        self.frame()
        self.hello({"verbose": False, "headers": True, "no_responders": True, "user": user, "pass": user})
        self.sub(self.inbox + ".*", 1)

    def message(self) -> Delivery:
        while isinstance(frame := self.receive(), str):
            if frame.startswith("-ERR"):
                raise StepFailed(frame)
        return frame

    def request(self, subject: str, data: bytes = b"", headers: Json | None = None) -> Delivery:
        reply = f"{self.inbox}.{os.urandom(6).hex()}"
        self.pub(subject, data, reply, headers)
        try:
            while True:
                answer = self.message()
                if answer.subject == reply or not answer.subject.startswith(self.inbox):  # a pulled message keeps its subject
                    return answer
        except (socket.timeout, EOFError) as failure:
            raise StepFailed(f"{subject}: {failure}") from failure

    def publish(self, subject: str, data: bytes = b"", headers: Json | None = None) -> Json:
        """The answer as JSON. Repeats only what the server has said it did not take."""
        for _ in range(50):
            answer: Json = json.loads(self.request(subject, data, headers).data or "{}")
            error: Json = answer.get("error", {}) if answer else {"description": "no responders", "err_code": UNAVAILABLE}
            if not error:
                return answer
            if error.get("err_code") != UNAVAILABLE:
                break
            time.sleep(0.2)
        raise StepFailed(f"{subject}: {error['description']}", error.get("err_code"))

    def api(self, verb: str, **body: object) -> Json:
        return self.publish("$JS.API." + verb, json.dumps(body).encode() if body else b"")

    def streams(self) -> list[str]:
        return self.api("STREAM.NAMES")["streams"] or []

    def state(self, stream: str) -> Json:
        return dict(self.api("STREAM.INFO." + stream)["state"])

    def pull(self, consumer: str, count: int) -> list[str]:
        """The subjects that acknowledge the next messages of STREAM.CONSUMER."""
        replies = [self.request("$JS.API.CONSUMER.MSG.NEXT." + consumer, b'{"batch":1,"expires":10000000000}').reply for _ in range(count)]
        if not all(replies):
            raise StepFailed(f"{consumer} gave fewer than {count} messages")
        return replies
