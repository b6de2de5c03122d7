"""What the cases edge_* share: a small MQTT client, certificates, and a few waits. Not a case."""

import base64
import json
import os
import socket
import struct
import subprocess
import time

import peer

BROKER = 'listen: "127.0.0.1:@PORT@"\nserver_name: broker\njetstream { store_dir: "@DIR@/js" }\nmqtt { listen: "127.0.0.1:@WS@" }\n'


def raw(value):
    return value.encode() if isinstance(value, str) else value


def text(value):
    return struct.pack("!H", len(raw(value))) + raw(value)


def sized(data):
    size, head = len(data), b""
    while size > 127:
        head, size = head + bytes([size & 127 | 128]), size >> 7
    return head + bytes([size]) + data


def unsized(data):
    """(what a variable length covers, the rest), or None while bytes are missing."""
    size = 0
    for at, byte in enumerate(data[:4]):
        size |= (byte & 127) << 7 * at
        if byte < 128:
            return (data[at + 1:at + 1 + size], data[at + 1 + size:]) if len(data) > at + size else None
    return None


class Mqtt:
    """One connection of MQTT 3.1, 3.1.1 (version 4) or 5. .code is that of CONNACK, None if none came. wrap puts TLS or WebSocket around the socket."""

    def __init__(self, port, name="", *, version=4, clean=True, user=None, password=None, will=None, keep=0, patience=15, acks=True, wrap=None):
        self.sock = socket.create_connection(("127.0.0.1", port), timeout=patience)
        self.sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.sock = wrap(self.sock) if wrap else self.sock
        self.five, self.patience, self.acks = version == 5, patience, acks
        self.buffer, self.inbox, self.id, self.closed, self.reason = b"", [], 0, False, None
        flags, rest = clean << 1, text(name)
        if will:
            topic, data, qos, retain = will
            flags, rest = flags | 4 | qos << 3 | retain << 5, rest + self.properties() + text(topic) + text(data)
        if user is not None:
            flags, rest = flags | 192, rest + text(user) + text(user if password is None else password)
        expiry = self.properties(b"" if clean else b"\x11" + struct.pack("!I", 3600))
        self.send(0x10, text("MQIsdp" if version == 3 else "MQTT") + struct.pack("!BBH", version, flags, keep) + expiry + rest)
        answer = self.until(2)
        self.present, self.code = answer[:2] if answer else (None, None)

    def properties(self, data=b""):
        return sized(data) if self.five else b""

    def send(self, first, body=b""):
        try:
            self.sock.sendall(bytes([first]) + sized(body))
        except ConnectionError:
            pass

    def packet(self, seconds):
        """The next packet as (type, body), or None. A PUBLISH is acknowledged and goes to .inbox as (topic, data, qos, retained)."""
        while not (whole := unsized(self.buffer[1:])):
            self.sock.settimeout(seconds)
            try:
                got = self.sock.recv(1 << 14)
            except socket.timeout:
                return None
            except ConnectionError:
                got = b""
            if not got:
                self.closed = True
                return None
            self.buffer += got
        first, (body, self.buffer) = self.buffer[0], whole
        if first >> 4 == 3:
            qos, end = first >> 1 & 3, 2 + int.from_bytes(body[:2], "big")
            data = body[end + (2 if qos else 0):]
            self.inbox.append((body[2:end].decode(), (unsized(data)[1] if self.five else data).decode("latin-1"), qos, first & 1))
            if qos and self.acks:
                self.send(0x30 + 16 * qos, body[end:end + 2])
        elif first >> 4 == 6:
            self.send(0x70, body[:2])
        elif first >> 4 == 14:
            self.reason = body
        return first >> 4, body

    def until(self, kind):
        while got := self.packet(self.patience):
            if got[0] == kind:
                return got[1]
        return None

    def next_id(self):
        self.id = self.id % 65535 + 1
        return struct.pack("!H", self.id)

    def sub(self, filters, qos=0):
        """The codes of SUBACK, or None."""
        filters = [filters] if isinstance(filters, str) else filters
        self.send(0x82, self.next_id() + self.properties() + b"".join(text(one) + bytes([qos]) for one in filters))
        answer = self.until(9)
        return answer and list(answer[-len(filters):])

    def pub(self, topic, data="", qos=0, retain=False, wait=True, properties=b""):
        """True if the server answered: with its acknowledgement, or for QoS 0 a ping."""
        number = self.next_id() if qos else b""
        self.send(0x30 | qos << 1 | retain, text(topic) + number + self.properties(properties) + raw(data))
        if not wait:
            return None
        if qos == 2 and self.until(5):
            self.send(0x62, number)
            return self.until(7) is not None
        return self.until(4) is not None if qos == 1 else qos == 0 and self.ping()

    def ping(self):
        self.send(0xC0)
        return self.until(13) is not None

    def take(self, quiet=1.0, count=None):
        """The messages that come until there are so many, or nothing came for a time."""
        while (count is None or len(self.inbox) < count) and self.packet(quiet):
            pass
        got, self.inbox = self.inbox, []
        return got

    def leave(self):
        self.send(0xE0)
        self.take(2)
        self.sock.close()


def client(server, user=None, **options):
    """A NATS client that is logged in; a user's password is its name."""
    made = peer.Client(server.port, {"user": user, "pass": user} if user else options, timeout=15)
    made.flush()
    return made


def ask(through, subject, data="", seconds=5):
    """The answer to a request: JSON if it is that, else its text or status; None if none came."""
    inbox = "_INBOX." + os.urandom(6).hex()
    through.sub(inbox, inbox)
    through.pub(subject, data if isinstance(data, str) else json.dumps(data), inbox)
    end = time.time() + seconds
    while time.time() < end:
        for got in through.within(0.05):
            if got.get("sid") == inbox:
                return json.loads(got["data"]) if got["data"][:1] == b"{" else (got["data"] or got["headers"][9:12]).decode()
    return None


def crosses(sender, receiver, subject="probe", seconds=10):
    """Whether a message gets from one NATS client to the other within a time."""
    sid = os.urandom(4).hex()
    receiver.sub(subject, sid)
    end, seen = time.time() + seconds, False
    while time.time() < end and not seen:
        sender.pub(subject, "x")
        seen = any(got.get("sid") == sid for got in receiver.within(0.2))
    receiver.send(f"UNSUB {sid}\r\n")
    return seen


def complaints(server):
    """The different warnings and errors in a log."""
    lines = (line[line.index(level):] for line in server.log().splitlines() for level in ("[WRN]", "[ERR]", "[FTL]") if level in line)
    return [line.replace(server.dir, "") for line in dict.fromkeys(lines) if "Plaintext" not in line]


def login(port, options):
    """'ok', or what the server said instead."""
    try:
        made = peer.Client(port, options)
        said = made.flush()
        made.close()
        return str(said) if said else "ok"
    except (EOFError, ConnectionError):
        return "closed"


def claims(token):
    part = token.split(".")[1]
    return json.loads(base64.urlsafe_b64decode(part + "=" * (-len(part) % 4)))


def certificates(folder):
    """Makes ca.crt, and server.crt with server.key for localhost. Needs openssl."""
    with open(folder + "/server.ext", "w") as file:
        file.write("subjectAltName=DNS:localhost\n")
    for command in ("req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.crt -days 30 -subj /CN=authority",
                    "req -newkey rsa:2048 -nodes -keyout server.key -out server.csr -subj /CN=server",
                    "x509 -req -in server.csr -CA ca.crt -CAkey ca.key -CAcreateserial -days 30 -out server.crt -extfile server.ext"):
        subprocess.run(["openssl", *command.split()], check=True, capture_output=True, cwd=folder)
