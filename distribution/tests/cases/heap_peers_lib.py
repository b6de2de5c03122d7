"""Clients and scripted servers that all send and expect messages in the same way, for the cases heap_*. Not a case."""

import base64
import json
import os
import socket
import struct
import time
from http.client import HTTPConnection

import peer  # noqa: F401 (puts the rig on the path)
from edge_lib import text
from fleet_lib import Device
from framing_lib import S2, WebSocket
from rig import Connection, Delivery, publication

PATIENCE = 40


class Nats(Connection):
    """A client whose password is p. It answers no PING, so the server must allow many. wrap comes before INFO, and secure after it."""

    inbox = ""

    def __init__(self, port, user, *, wrap=None, secure=None):
        super().__init__(port, timeout=PATIENCE)
        self.sock = wrap(self.sock) if wrap else self.sock
        self.frame()
        self.sock = secure(self.sock) if secure else self.sock
        self.hello({"user": user, "pass": "p", "verbose": False, "headers": True, "no_responders": True, "protocol": 1})
        self.flush()

    def listen(self, subject):
        self.sub(subject, subject)
        self.flush()
        return self

    def encode(self, subject, data, reply, headers):
        return publication(subject, data, reply, headers)

    def publish(self, subjects, data, reply="", headers=()):
        self.send(b"".join(self.encode(subject, data, reply, headers) for subject in subjects))

    def message(self):
        while not isinstance(frame := self.frame(), Delivery):
            assert not frame.startswith("-ERR"), frame
        return frame

    def expect(self, count, data):
        """Reads until so many messages had this data, and returns the reply subject of the last."""
        while count:
            message = self.message()
            count -= message.data == data
        return message.reply

    def flush(self):
        self.send("PING\r\n")
        while (frame := self.frame()) != "PONG":
            assert isinstance(frame, Delivery) or not frame.startswith("-ERR"), frame

    def request(self, subject, data=b"", headers=()):
        if not self.inbox:
            self.inbox = "_INBOX." + os.urandom(6).hex()
            self.listen(self.inbox)
        self.publish([subject], data, self.inbox, headers)
        while (message := self.message()).sid != self.inbox:
            pass
        return message

    def ask(self, subject, data=b"", headers=()):
        """An answer of JetStream, which must be no error."""
        answer = self.request(subject, data, headers)
        assert answer.data and "error" not in (fields := json.loads(answer.data)), (subject, answer.headers, answer.data[:300])
        return fields

    def api(self, subject, **body):
        return self.ask("$JS.API." + subject, json.dumps(body).encode() if body else b"")


class LooseNats(Nats):
    """A client with two blanks between the arguments, whose messages the server must copy."""

    def encode(self, subject, data, reply, headers):
        line, rest = super().encode(subject, data, reply, headers).split(b"\r\n", 1)
        return line.replace(b" ", b"  ") + b"\r\n" + rest


class Link(Nats):
    """What scripted servers share. Routes and gateways name the account in each line, and leaf nodes do not."""

    account = ""

    def adopt(self, sock):
        """Takes a connection that the server has opened."""
        sock.settimeout(PATIENCE)
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.sock, self.buffer = sock, bytearray()

    def introduce(self, name, **fields):
        self.send(f"INFO {json.dumps({'server_id': name.upper(), 'server_name': name, 'headers': True, 'proto': 3, 'max_payload': 1 << 20, **fields})}\r\n")

    def compress(self):
        self.sock, self.buffer = S2(self.sock, self.buffer), bytearray()

    def listen(self, subject):
        self.send(f"RS+ {self.account} {subject}\r\n" if self.account else f"LS+ {subject}\r\n")
        self.flush()
        return self

    def encode(self, subject, data, reply, headers):
        frame = publication(f"{self.account} {subject}".lstrip(), data, reply, headers)
        return (b"HMSG" if headers else b"RMSG" if self.account else b"LMSG") + frame[4 if headers else 3:]

    def frame(self):
        while (end := self.buffer.find(b"\r\n")) < 0:
            self.fill()
        verb, *words = self.buffer[:end].decode().split()
        if verb in ("LMSG", "RMSG", "HMSG"):  # a client's line has the subscription where this may have the account
            words = words[1:] if self.account else words
            self.buffer[:end] = " ".join(["HMSG" if verb == "HMSG" else "MSG", words[0], "-", *words[1:]]).encode()
        return super().frame()

    def seem_far(self):
        """Answers the first PING. If that has waited for 10 ms, s2_auto begins to compress."""
        self.send("PONG\r\n")
        self.flush()


class Leaf(Link):
    def __init__(self, port, name, user=None, *, compressed=False, wrap=None):
        Connection.__init__(self, port, timeout=PATIENCE)
        self.sock = wrap(self.sock) if wrap else self.sock
        self.frame()
        if compressed:
            self.introduce(name, compression="s2_auto")
            self.compress()
        login = {"user": user, "pass": "p"} if user else {}
        self.hello({"name": name, "server_id": name.upper(), "version": "2.15.4", "headers": True, "protocol": 3, "remote_account": "$G", **login})
        self.flush()


class Hub(Link):
    """The other end of a remote."""

    def __init__(self, listener, name, *, websocket=False):
        self.adopt(listener.accept()[0])
        self.sock = WebSocket(self.sock, None, deflate=True) if websocket else self.sock
        said = {"version": "2.15.4", "client_id": 1, "leafnode_urls": [], "info_on_connect": True, "nonce": name}
        self.introduce(name, compression="off" if websocket else "s2_auto", **said)
        if self.frame().startswith("INFO"):
            self.compress()
            self.introduce(name, compression="s2_auto", **said)
            while not self.frame().startswith("CONNECT"):
                pass
        self.introduce(name, connect_info=True, remote_account="$G", **said)
        self.flush()


class Route(Link):
    """A server without a pool, which the others are not told of."""

    def __init__(self, port, name, account, *, compressed=False):
        Connection.__init__(self, port, timeout=PATIENCE)
        self.account = account
        self.frame()
        self.hello({"name": name.upper(), "cluster": "here", "headers": True})
        said = {"cluster": "here", "gossip_mode": 1, "host": "127.0.0.1", "port": port, "compression": "s2_fast" if compressed else "off"}
        self.introduce(name, **said)
        if compressed:
            self.compress()
            self.introduce(name, **said)
        self.flush()
        self.send("PONG\r\n")  # ends the handshake; until then the server holds back, and charges, what it has to tell


class Gateway(Link):
    """A cluster of one server. It sends on the connection that it opens, and receives on the one that the server opens in return."""

    def __init__(self, port, name, account):
        Connection.__init__(self, port, timeout=PATIENCE)
        self.back = Link.__new__(Link)
        self.account = self.back.account = account
        with socket.create_server(("127.0.0.1", 0)) as listener:
            listener.settimeout(PATIENCE)
            said = {"gateway": name, "gateway_iom": True, "gateway_urls": [f"127.0.0.1:{listener.getsockname()[1]}"]}
            self.frame()
            self.hello({"name": name.upper(), "gateway": name})
            self.introduce(name, **said)
            self.back.adopt(listener.accept()[0])
        self.back.introduce(name, **said)
        self.back.flush()
        self.back.send("PONG\r\n")
        self.listen, self.message = self.back.listen, self.back.message

    def close(self):
        super().close()
        self.back.close()


class Thing(Device):
    """An MQTT client. With version 5 it uses topic aliases, response topics and user properties."""

    def __init__(self, port, name, user, *, qos=0, retain=False, **more):
        self.qos, self.retain = qos, retain
        super().__init__(port, name, user=user, password="p", patience=PATIENCE, **more)
        assert self.code == 0, self.code

    def listen(self, subject):
        assert self.sub(subject.replace(".", "/").replace(">", "#"), self.qos) == [self.qos]
        return self

    def publish(self, subjects, data, reply="", headers=()):
        properties = (b"\x08" + text(reply.replace(".", "/")) if reply else b"") + b"".join(b"\x26" + b"".join(map(text, h.split(": "))) for h in headers)
        for n, subject in enumerate(subjects):
            topic = subject.replace(".", "/")
            is_waiting = self.qos == 2 or self.qos == 1 and n == len(subjects) - 1
            assert self.pub(topic, data, self.qos, self.retain, is_waiting, properties + struct.pack("!BH", 0x23, n % 64 + 1)) is not False

    def expect(self, count, data):
        while count:
            got = self.take(PATIENCE, count)
            assert got, "no message"
            count -= sum(len(message[1]) == len(data) for message in got)

    def flush(self):
        assert self.ping(), "no PINGRESP"

    def close(self):
        self.send(0xE0, b"\0" + self.properties(b"\x11" + bytes(4)) if self.five else b"")  # the session ends too
        self.sock.close()


class Http(HTTPConnection):
    """A connection that is kept alive."""

    def __init__(self, port, user=None):
        super().__init__("127.0.0.1", port, timeout=PATIENCE)
        self.login = {"Authorization": "Basic " + base64.b64encode(f"{user}:p".encode()).decode()} if user else {}
        self.connect()
        self.auto_open = False  # a connection that the server has closed holds nothing, and must not pass

    def begin(self, path, data=None, headers=()):
        self.request("GET" if data is None else "POST", path, data, {**self.login, **dict(line.split(": ") for line in headers)})

    def end(self):
        answer = self.getresponse()
        body = answer.read()
        assert answer.status < 300, (answer.status, body)
        return body

    def flush(self):
        self.begin("/v1/openapi.json" if self.login else "/healthz")
        self.end()


def far_away(links):
    """Makes the server compress what it sends to links with s2_auto."""
    time.sleep(0.02)
    for link in links:
        link.seem_far()
