"""What the cases net_* share: a loopback link with delay and a bandwidth cap, and servers joined by such links. Not a case."""

import atexit
import contextlib
import os
import queue
import signal
import socket
import threading
import time

import peer
from cluster_lib import ACCOUNTS, LOGINS, Cluster, Worker, port, problem, until
from cluster_rig import cluster_block


def background(work, *args):
    threading.Thread(target=work, args=args, daemon=True).start()


class Link:
    """All connections share the bandwidth of each direction, and at most 50 ms wait in it. Loses nothing."""

    def __init__(self, rtt=0.0, mbit=0.0):
        self.rtt, self.mbit, self.bytes = rtt, mbit, 0
        self.free, self.lock = [0.0, 0.0], threading.Lock()

    @staticmethod
    def socket():
        made = socket.socket()  # with Ethernet's segments, so that the kernel hides no megabytes
        made.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1460)
        made.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        made.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
        return made

    def to(self, target, side=0):
        """A port that reaches the target from one side of the link."""
        listener = self.socket()
        listener.bind(("127.0.0.1", 0))
        listener.listen(32)

        def accept():
            while True:
                near, far = listener.accept()[0], self.socket()
                if far.connect_ex(("127.0.0.1", target)):
                    near.close()
                    continue
                background(self.carry, near, far, side)
                background(self.carry, far, near, 1 - side)

        background(accept)
        return listener.getsockname()[1]

    def carry(self, source, sink, side):
        packets = queue.Queue()

        def deliver():
            with contextlib.suppress(OSError):
                while packet := packets.get():
                    time.sleep(max(0, packet[0] - time.monotonic()))
                    sink.sendall(packet[1])
                sink.shutdown(socket.SHUT_RDWR)

        background(deliver)
        with contextlib.suppress(OSError):
            while data := source.recv(max(1460, int(self.mbit * 2500)) if self.mbit else 1 << 18):
                with self.lock:
                    self.bytes += len(data)
                    left = self.free[side] = max(self.free[side], time.monotonic()) + (len(data) * 8e-6 / self.mbit if self.mbit else 0)
                packets.put((left + self.rtt / 2, data))
                time.sleep(max(0, left - 0.05 - time.monotonic()))
        packets.put(None)


def started(config, exe=None):
    server = peer.Server('listen: "127.0.0.1:@PORT@"\n' + config + "\n" + ACCOUNTS % "enabled", port=port(), ready=False, exe=exe)
    atexit.register(server.stop, signal.SIGKILL)
    return server


def linked(servers):
    """Clients of the first server, which is of the hub, and of the last, which is the edge. Each has its server as 'server'."""
    assert all(server.wait_for("Server is ready", 60) for server in servers), "a server did not start"
    hub, edge = (Worker(server, LOGINS["app"]) for server in (servers[0], servers[-1]))
    hub.server, edge.server = servers[0], servers[-1]
    assert not problem(hub.insist("$JS.edge.API.INFO")), "no leaf connection"
    return hub, edge


def domain(name, server=None):
    return f'server_name: {server or name}\njetstream {{ domain: {name}, store_dir: "@DIR@/store" }}\n'


def accepting(leaves):
    return f'leafnodes {{ listen: "127.0.0.1:{leaves}", no_advertise: true }}\n'


def edge_behind(link, leaves, exe=None):
    return started(domain("edge") + f'leafnodes {{ remotes: [{{url: "nats://app:p@127.0.0.1:{link.to(leaves)}", account: APP}}] }}', exe)


def hub_and_edge(link, hub=None, edge=None):
    """Clients of the domains hub and edge, which the link joins. hub, edge: another executable for that side."""
    leaves = port()
    return linked([started(domain("hub") + accepting(leaves), hub), edge_behind(link, leaves, edge)])


def hubs_and_edge(link):
    """Likewise, but the hub is a cluster: the link ends at the server with the tag 'door', and the other one has 'inner'."""
    leaves, routes = port(), {"inner": port(), "door": port()}
    hubs = [started(domain("hub", name) + f"server_tags: [{name}]\n" + cluster_block("hub", route, routes.values())
                    + (accepting(leaves) if name == "door" else "")) for name, route in routes.items()]
    return linked([*hubs, edge_behind(link, leaves)])


def from_edge(*names, domain_name="edge"):
    return [{"name": name, "external": {"api": f"$JS.{domain_name}.API"}} for name in names]


class Stretched(Cluster):
    """Servers a, b and c with a link for each pair. Gossip names a port that refuses, so every route takes a link."""

    def __init__(self, **options):
        self.links = {pair: Link() for pair in ("ab", "ac", "bc")}
        self.dead_end = socket.socket()
        self.dead_end.bind(("127.0.0.1", 0))
        super().__init__(**options)

    def shape(self, rtt, mbit=0.0, pairs=("ab", "ac", "bc")):
        for pair in pairs:
            self.links[pair].rtt, self.links[pair].mbit = rtt, mbit

    def routing(self, name):
        ports = [self.links["".join(sorted(name + each))].to(self.places[each]["route"], int(name > each)) for each in "abc" if each != name]
        return cluster_block(self.name, self.places[name]["route"], ports, f'advertise: "127.0.0.1:{self.dead_end.getsockname()[1]}"')


def fill(client, subject, count, size):
    """Stores messages that no link can compress."""
    step = max(1, min(200, 1_000_000 // size))
    for start in range(0, count, step):
        for inbox in [client.post(subject, os.urandom(size)) for _ in range(min(step, count - start))]:
            assert b"error" not in client.take(inbox, 1, 30)[0]["data"]


def holds(client, stream, count, seconds):
    """The number of messages, as soon as it is the wanted one."""
    return until(lambda: time.sleep(0.5) or client.state(stream).get("messages"), count, seconds)
