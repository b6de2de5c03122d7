"""Clients that use up every share of a server's memory budget. Not a case."""

import json
import os
import socket

from cluster_lib import LOGINS, Worker
from edge_lib import Mqtt
from heap_lib import Flooder

ACCOUNTS = """
accounts {
  APP { jetstream: enabled, users: [{user: app, password: p}], imports: [{service: {account: OTHER, subject: silent}}] }
  OTHER { users: [{user: other, password: p}], exports: [{service: silent}] }
}
"""
LOGIN = b'CONNECT {"user":"app","pass":"p","verbose":false}\r\n'
LARGE = "x" * 500_000
SHARES = ("streams", "subscriptions", "connections", "service_replies", "batches", "mqtt_packets", "handshakes", "input")


class Load:
    """Each method asks for more than its share of the heap, and keeps what it gets."""

    def __init__(self, server, heap, leaf, mqtt, replicas=1):
        self.server, self.heap, self.leaf, self.sockets = server, heap, leaf, []
        self.js = Worker(server, LOGINS["app"])
        for name, storage in (("small", "file"), ("file", "file"), ("one", "memory"), ("two", "memory")):
            self.js.stream(name, subjects=[name, name + ".>"], storage=storage, allow_atomic=True, allow_direct=True, num_replicas=replicas)
        self.clients = [Flooder(server) for _ in range(3)]
        self.service = Flooder(server, user="other")
        self.service.send("SUB silent 1\r\n")
        self.devices = [Mqtt(mqtt, f"d{n}", user="app", password="p", acks=False) for n in range(8)]
        for device in self.devices:
            device.sub("devices", 1)
        self.sensor = Mqtt(mqtt, "sensor", user="app", password="p")
        self.senders = [self.connect(server.port, LOGIN) for _ in range(200)]

    def connect(self, to, data):
        self.sockets.append(socket.create_connection(("127.0.0.1", to)))
        self.sockets[-1].setblocking(False)
        self.offer(self.sockets[-1], data)
        return self.sockets[-1]

    @staticmethod
    def offer(connection, data):
        """How much the server has taken; it may pause or close the connection."""
        try:
            return connection.send(data)
        except OSError:
            return 0

    def flood(self, line, count, client=0):
        for n in range(count):
            self.clients[client].send(line(n))
        self.clients[client].flush()

    def streams(self):
        for name in ("one", "two"):
            self.flood(lambda n, name=name: f"PUB {name} 10000\r\n{LARGE[:10_000]}\r\n", self.heap // 20_000)
        self.flood(lambda n: f"PUB file.{n}.{LARGE[:3000]} 0\r\n\r\n", self.heap // 12_000)

    def subscriptions(self):
        for client in (1, 2):
            self.flood(lambda n, client=client: f"SUB {client}.{n}.{'a.' * 1990}* {n}\r\n", self.heap // 1_500_000, client)

    def connections(self):
        for _ in range(min(self.heap >> 14, os.sysconf("SC_OPEN_MAX") - 3000)):
            self.connect(self.server.port, LOGIN)

    def service_replies(self):
        self.flood(lambda n: f"PUB silent {n}.{LARGE[:3000]} 0\r\n\r\n", self.heap // 40_000)

    def batches(self):
        def part(n):
            head = f"NATS/1.0\r\nNats-Batch-Id: {n // 4}\r\nNats-Batch-Sequence: {n % 4 + 1}\r\n\r\n"
            return f"HPUB small {len(head)} {len(head) + len(LARGE)}\r\n{head}{LARGE}\r\n"
        self.flood(part, self.heap // 3_000_000)

    def mqtt_packets(self):
        for _ in range(self.heap // 600_000):
            self.sensor.pub("devices", LARGE[:50_000], 1, wait=False)

    def handshakes(self):
        for _ in range(700):  # with many more, the listeners pause
            self.connect(self.leaf, b"CONNECT " + LARGE[:4000].encode())

    def input(self):
        for n, sender in enumerate(self.senders):
            self.offer(sender, f"PUB a {1_000_000 if n % 2 else 60_000}\r\n{LARGE[:50_000]}".encode())

    def traffic(self):
        body = json.dumps({"name": "X", "subjects": [f"x.{n}" for n in range(20_000)], "retention": "none"})
        self.flood(lambda n: f"PUB $JS.API.STREAM.CREATE.X {len(body)}\r\n{body}\r\nPUB small {len(LARGE)}\r\n{LARGE}\r\n", self.heap // 1_000_000)

    def stalled_subscribers(self):
        for sender in self.senders[:20]:
            self.offer(sender, b"SUB stalled 1\r\n")
        self.flood(lambda _: f"PUB stalled {len(LARGE)}\r\n{LARGE}\r\n", 20 + self.heap // 20_000_000)

    def close(self):
        for each in (*self.sockets, *self.clients, self.service, self.sensor.sock, *(device.sock for device in self.devices)):
            each.close()
