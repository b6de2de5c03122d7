"""A server process and a connection to it, for the cases and the scripts. Standard library only."""

import glob
import json
import os
import re
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import closing
from http.client import HTTPConnection
from typing import Any, NamedTuple

READY = "Server is ready"
RELOADED = "Reloaded server configuration"


def free_port(host: str = "127.0.0.1") -> int:
    with socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET) as probe:
        probe.bind((host, 0))
        return int(probe.getsockname()[1])


def eventually(condition: Callable[[], object], seconds: float = 90, pause: float = 0.1) -> bool:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            return False
        time.sleep(pause)
    return True


def wait_until(condition: Callable[[], object], what: str, seconds: float = 60, pause: float = 0.05) -> float:
    """Asserts that a condition comes true, and returns the seconds that it took."""
    start = time.monotonic()
    assert eventually(condition, seconds, pause), f"not within {seconds} s: {what}"
    return round(time.monotonic() - start, 2)


def http_get(port: int, path: str, seconds: float = 60) -> tuple[int, str]:
    """The status and the text of a page on 127.0.0.1. Unlike urllib, it ignores the proxy of the environment."""
    with closing(HTTPConnection("127.0.0.1", port, timeout=seconds)) as connection:
        connection.request("GET", path)
        answer = connection.getresponse()
        return answer.status, answer.read().decode()


def http_text(port: int, path: str, seconds: float = 60) -> str:
    """The text of a page. Any status but 200 is an OSError."""
    status, text = http_get(port, path, seconds)
    if status != 200:
        raise OSError(f"{path} has the status {status}: {text}")
    return text


def for_machine(program: str, config: str) -> str:
    """A configuration with the file shards of the machine that machine.sh has chosen, if the program runs there. A key of its own wins."""
    shards = os.environ.get("RIG_FILE_SHARDS")
    if not shards or not os.path.isdir(os.path.join(os.path.dirname(program), "..", "machine")):
        return config
    return re.sub(r"(?m)^jetstream\s*[:=]?\s*\{", rf"\g<0> file_shards: {shards}\n", config)


class ServerProcess:
    """A server whose output goes to a file. It can be launched again after it has ended.

    With own_group, signals reach all that the command has started, as a wrapper like unshare needs.
    """

    def __init__(self, log_path: str, *, own_group: bool = False) -> None:
        self.log_path, self.own_group = log_path, own_group
        self.process: subprocess.Popen[bytes] | None = None

    def launch(self, command: Sequence[str], *, env: Mapping[str, str] | None = None, keep_log: bool = False) -> None:
        """Starts the command and does not wait. env is added to the environment."""
        state = {"XDG_STATE_HOME": os.path.abspath(self.log_path + ".state")}  # for a server without store_dir
        with open(self.log_path, "ab" if keep_log else "wb") as log:
            self.process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={**os.environ, **state, **(env or {})}, start_new_session=self.own_group)

    def is_running(self) -> bool:
        return self.process is not None and self.process.poll() is None

    def cpu_seconds(self) -> float:
        assert self.process
        with open(f"/proc/{self.process.pid}/stat") as stat:
            return sum(map(int, stat.read().rsplit(")", 1)[1].split()[11:13])) / os.sysconf("SC_CLK_TCK")

    def log(self) -> str:
        with open(self.log_path, errors="replace") as file:
            return file.read()

    def wait_for(self, text: str, seconds: float = 20, start: int = 0) -> bool:
        """Waits for words in the log, looking from the given place on."""
        return self._first_logged([text], seconds, start) is not None

    def _first_logged(self, texts: Sequence[str], seconds: float, start: int) -> str | None:
        end = time.monotonic() + seconds
        while True:
            # Asked before the log is read, so that the last words of a server are seen.
            is_over = not self.is_running() or time.monotonic() > end
            new = self.log()[start:]
            found = next((text for text in texts if text in new), None)
            if found or is_over:
                return found
            time.sleep(0.005)

    def await_start(self, seconds: float = 60, sign: str = READY) -> None:
        """Kills the server and raises unless it logs the sign and still runs."""
        if not (self.wait_for(sign, seconds) and self.is_running()):
            self.kill()
            raise RuntimeError("the server did not start:\n" + self.log())

    def await_ports(self, folder: str, seconds: float = 30) -> dict[str, list[str]]:
        """The URLs of the listeners, from the file that the server writes to its ports_file_dir."""
        end = time.monotonic() + seconds
        while not (found := [path for path in glob.glob(folder + "/*.ports") if os.path.getsize(path)]):
            if not self.is_running() or time.monotonic() > end:
                self.kill()
                raise RuntimeError("the server wrote no ports file:\n" + self.log())
            time.sleep(0.05)
        with open(found[0], encoding="utf-8") as file:
            return dict(json.load(file))

    def send_signal(self, how: int) -> None:
        if self.process and self.is_running():
            (os.killpg if self.own_group else os.kill)(self.process.pid, how)

    def reload(self, seconds: float = 15) -> bool | None:
        """HUP; true if the log tells of a reload, false if of a failure, None if of neither."""
        start = len(self.log())
        self.send_signal(signal.SIGHUP)
        found = self._first_logged([RELOADED, "Failed to reload"], seconds, start)
        return None if found is None else found == RELOADED

    def stop(self, how: int = signal.SIGTERM, seconds: float | None = None) -> int | None:
        """Signals and returns the exit status. A server that outlasts the seconds is killed, and TimeoutExpired is raised."""
        if self.process is None:
            return None
        self.send_signal(how)
        try:
            return self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            self.kill()
            raise

    def kill(self) -> None:
        self.send_signal(signal.SIGKILL)
        if self.process:
            self.process.wait()


class Delivery(NamedTuple):
    """A MSG or HMSG. The reply and the headers are empty if it has none."""

    subject: str
    sid: str
    reply: str
    headers: bytes
    data: bytes


def publication(subject: str, data: bytes = b"", reply: str | None = None, headers: Iterable[str] = ()) -> bytes:
    """A PUB, or an HPUB if there are headers, each of which is a line like 'Name: value'."""
    target = f"{subject} {reply}" if reply else subject
    lines = "".join(line + "\r\n" for line in headers)
    if not lines:
        return f"PUB {target} {len(data)}\r\n".encode() + data + b"\r\n"
    block = f"NATS/1.0\r\n{lines}\r\n".encode()
    return f"HPUB {target} {len(block)} {len(block) + len(data)}\r\n".encode() + block + data + b"\r\n"


class Connection:
    """A blocking connection in the client protocol. It sends nothing unasked. Reading after the server has closed is an EOFError."""

    def __init__(self, port: int, *, host: str = "127.0.0.1", timeout: float | None = None) -> None:
        self.sock = socket.create_connection((host, port), timeout)
        self.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.buffer = bytearray()

    def send(self, text: str | bytes) -> None:
        self.sock.sendall(text.encode() if isinstance(text, str) else text)

    def hello(self, options: Mapping[str, Any]) -> None:
        self.send(f"CONNECT {json.dumps(options)}\r\n")

    def pub(self, subject: str, data: str | bytes = b"", reply: str | None = None, headers: Mapping[str, object] | None = None) -> None:
        lines = [f"{name}: {value}" for name, value in headers.items()] if headers else ()
        self.send(publication(subject, data.encode() if isinstance(data, str) else data, reply, lines))

    def sub(self, subject: str, sid: str | int, queue: str | None = None) -> None:
        self.send(f"SUB {subject}{' ' + queue if queue else ''} {sid}\r\n")

    def fill(self) -> None:
        got = self.sock.recv(1 << 16)
        if not got:
            raise EOFError("the server has closed the connection")
        self.buffer += got

    def frame(self) -> Delivery | str:
        """The next message, or any other line. A timeout consumes nothing, so reading can go on after it."""
        while (end := self.buffer.find(b"\r\n")) < 0:
            self.fill()
        line, start = self.buffer[:end].decode(errors="replace"), end + 2
        verb, *words = line.split(" ")
        if verb not in ("MSG", "HMSG"):
            del self.buffer[:start]
            return line
        end = start + int(words.pop())
        split = start + (int(words.pop()) if verb == "HMSG" else 0)
        while len(self.buffer) < end + 2:
            self.fill()
        delivery = Delivery(words[0], words[1], "".join(words[2:]), bytes(self.buffer[start:split]), bytes(self.buffer[split:end]))
        del self.buffer[:end + 2]
        return delivery

    def receive(self) -> Delivery | str:
        """The next frame that is no PING; those are answered on the way."""
        while (frame := self.frame()) == "PING":
            self.send("PONG\r\n")
        return frame

    def close(self) -> None:
        self.sock.close()
