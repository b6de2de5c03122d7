"""What the cases share: start a server, speak the client protocol, sign with nkeys. Standard library only."""

import atexit
import base64
import hashlib
import json
import os
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import time

sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "rig"))
from rig import Connection, Delivery, ServerProcess, for_machine, free_port

BAD = []
tempfile.tempdir = tempfile.mkdtemp(prefix="case-")  # everything below it, gone at the end
atexit.register(shutil.rmtree, tempfile.tempdir, ignore_errors=True)


def check(what, right, seen=""):
    """Says whether a fact is right; done() ends with status 1 if one was not."""
    print(f"{'ok  ' if right else 'BAD '} {what}{'' if seen == '' else f': {seen}'}", flush=True)
    if not right:
        BAD.append(what)
    return right


def note(what, seen):
    """Tells a fact that is not judged."""
    print(f"     {what}: {seen}", flush=True)


def done():
    sys.exit(1 if BAD else 0)


def _preloaded(source, variable):
    """Compiles a shim. Returns the variables that load it, and the descriptor of the file that controls it."""
    folder = tempfile.mkdtemp(prefix="case-")
    shim = os.path.join(os.path.dirname(__file__), "../rig", source)
    subprocess.run(["cc", "-shared", "-fPIC", "-o", f"{folder}/shim.so", shim, "-ldl"], check=True)
    return {"LD_PRELOAD": f"{folder}/shim.so", variable: f"{folder}/value"}, os.open(f"{folder}/value", os.O_RDWR | os.O_CREAT)


class Clock:
    """The system clock of the servers that start with its variables. Needs cc."""

    def __init__(self):
        self.variables, self.file = _preloaded("clock/step.c", "CLOCK_STEP_FILE")
        self.set_ahead(0)

    def set_ahead(self, seconds):
        os.pwrite(self.file, seconds.to_bytes(8, sys.byteorder, signed=True), 0)


class Disk:
    """The time of an fsync for the servers that start with its variables. Needs cc."""

    def __init__(self):
        self.variables, self.file = _preloaded("machine/slow_fsync.c", "FSYNC_US_FILE")
        self.delay(0)

    def delay(self, seconds):
        os.pwrite(self.file, round(seconds * 1e6).to_bytes(8, sys.byteorder), 0)


class Server(ServerProcess):
    """A server of the executable in argv[1]. In the configuration @PORT@, @WS@ and @DIR@ are replaced."""

    def __init__(self, config, *, files=None, args=(), env=None, ready=True, folder=None, exe=None, port=None):
        self.program = exe or sys.argv[1]
        self.dir = folder or tempfile.mkdtemp(prefix="case-")
        self.port, self.ws = port or free_port(), free_port()
        for name, text in (files or {}).items():
            self.write(name, text)
        self.conf = self.write("server.conf", config)
        super().__init__(os.path.join(self.dir, "log"))
        self.launch([self.program, "-c", self.conf, *args], env=env, keep_log=True)
        if ready:
            self.await_start()

    def write(self, name, text):
        path = os.path.join(self.dir, name)
        text = text.replace("@PORT@", str(self.port)).replace("@WS@", str(self.ws)).replace("@DIR@", self.dir)
        with open(path, "w") as file:
            file.write(for_machine(self.program, text))
        return path

    def stop(self, how=signal.SIGTERM):
        """The exit status, which is that of SIGKILL if the server took too long."""
        try:
            return super().stop(how, 15)
        except subprocess.TimeoutExpired:
            return self.process.returncode

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stop()


class Client(Connection):
    """A connection that logs in, and gives what it reads as dicts."""

    def __init__(self, port, options=None, *, host="127.0.0.1", connect=True, tls=None, first=False, timeout=5):
        super().__init__(port, host=host, timeout=timeout)
        if tls and first:
            self.sock = tls.wrap_socket(self.sock, server_hostname="localhost")
        self.info = json.loads(self.frame()[5:])
        if tls and not first:
            self.sock = tls.wrap_socket(self.sock, server_hostname="localhost")
        if connect:
            self.hello(options)

    def hello(self, options=None):
        said = {"verbose": False, "pedantic": False, "headers": True, "no_responders": True, "protocol": 1, "lang": "cases", "version": "1"}
        super().hello({**said, **(options or {})})

    def message(self):
        """The next MSG or HMSG as a dict; other lines come as {'line': ...}, but the INFO that follows a login is left out."""
        while not isinstance(frame := self.frame(), Delivery):
            if not frame.startswith("INFO ") or '"ldm":true' in frame:
                return {"line": frame}
            self.info = json.loads(frame[5:])
        return {**frame._asdict(), "reply": frame.reply or None}

    def next(self):
        """The next message; a PING is answered on the way."""
        while True:
            message = self.message()
            if message.get("line") != "PING":
                return message
            self.send("PONG\r\n")

    def flush(self):
        """PING, and all that came before its PONG."""
        self.send("PING\r\n")
        got = []
        while (message := self.next()).get("line") != "PONG":
            got.append(message)
        return got

    def within(self, seconds):
        """Everything that comes within a time; 'closed' at the end if the server closed."""
        got, end = [], time.time() + seconds
        while True:
            left = end - time.time()
            if left <= 0:
                break
            self.sock.settimeout(left)
            try:
                message = self.message()
                if message.get("line") == "PING":
                    self.send("PONG\r\n")
                else:
                    got.append(message)
            except (socket.timeout, TimeoutError):
                break
            except (EOFError, ConnectionError, ssl.SSLError) as closed:
                got.append({"line": "closed" if isinstance(closed, EOFError) else type(closed).__name__})
                break
        self.sock.settimeout(5)
        return got


# Ed25519 after RFC 8032, slow and small; nkeys and their tokens.
P = 2**255 - 19
L = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, P - 2, P) % P


def _add(a, b):
    (x1, y1, z1, t1), (x2, y2, z2, t2) = a, b
    e, f = (y1 - x1) * (y2 - x2) % P, (y1 + x1) * (y2 + x2) % P
    c, d = 2 * t1 * t2 * D % P, 2 * z1 * z2 % P
    return (f - e) * (d - c) % P, (d + c) * (f + e) % P, (d - c) * (d + c) % P, (f - e) * (f + e) % P


def _times(scalar, point):
    result = (0, 1, 1, 0)
    while scalar:
        if scalar & 1:
            result = _add(result, point)
        point, scalar = _add(point, point), scalar >> 1
    return result


_Y = 4 * pow(5, P - 2, P) % P
_X2 = (_Y * _Y - 1) * pow(D * _Y * _Y + 1, P - 2, P) % P
_X = pow(_X2, (P + 3) // 8, P)
if (_X * _X - _X2) % P:
    _X = _X * pow(2, (P - 1) // 4, P) % P
if _X & 1:
    _X = P - _X
BASE = (_X, _Y, 1, _X * _Y % P)


def _bytes(point):
    inverse = pow(point[2], P - 2, P)
    return (point[1] * inverse % P | ((point[0] * inverse % P & 1) << 255)).to_bytes(32, "little")


def _crc(data):
    crc = 0
    for byte in data:
        crc ^= byte << 8
        for _ in range(8):
            crc = (crc << 1 ^ 0x1021 if crc & 0x8000 else crc << 1) & 0xFFFF
    return crc.to_bytes(2, "little")


class Nkey:
    """kind: 'U' for a user, 'A' for an account."""

    def __init__(self, kind, seed=None):
        digest = hashlib.sha512(seed or os.urandom(32)).digest()
        self.scalar = int.from_bytes(digest[:32], "little") & ((1 << 254) - 8) | (1 << 254)
        self.prefix = digest[32:]
        self.raw = _bytes(_times(self.scalar, BASE))
        head = bytes([{"U": 20 << 3, "A": 0}[kind]]) + self.raw
        self.public = base64.b32encode(head + _crc(head)).decode().rstrip("=")

    def sign(self, data):
        r = int.from_bytes(hashlib.sha512(self.prefix + data).digest(), "little") % L
        point = _bytes(_times(r, BASE))
        h = int.from_bytes(hashlib.sha512(point + self.raw + data).digest(), "little") % L
        return point + ((r + h * self.scalar) % L).to_bytes(32, "little")

    def token(self, claims):
        """A JWT of these claims, signed by this key."""
        claims = {"iat": int(time.time()), "iss": self.public, "jti": base64.b32encode(os.urandom(20)).decode(), **claims}
        text = ".".join(b64(json.dumps(part).encode()) for part in ({"typ": "JWT", "alg": "ed25519-nkey"}, claims))
        return text + "." + b64(self.sign(text.encode()))


def b64(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Key(Nkey):
    """An nkey with its seed. kind: 'O' operator, 'A' account, 'U' user."""

    def __init__(self, kind):
        secret, prefix = os.urandom(32), ord(kind) - 65 << 3
        super().__init__("A", secret)
        self.public, self.seed = (
            base64.b32encode(data + _crc(data)).decode().rstrip("=")
            for data in (bytes([prefix]) + self.raw, bytes([18 << 3 | prefix >> 5, (prefix & 31) << 3]) + secret))

    def issue(self, kind, key, name, top=None, **nats):
        return self.token({"sub": key.public, "name": name, **(top or {}), "nats": {"type": kind, "version": 2, **nats}})

    def account(self, key, name, limits=None, **nats):
        free = dict.fromkeys(("subs", "data", "payload", "imports", "exports", "conn", "leaf"), -1)
        return self.issue("account", key, name, limits={**free, "wildcards": True, **(limits or {})}, **nats)

    def user(self, key, name, **nats):
        return self.issue("user", key, name, **{"subs": -1, "data": -1, "payload": -1, **nats})
