"""What the cases heap_* share: servers with a small heap, and clients that flood them. Not a case."""

import contextlib
import os
import resource
import socket
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

from cluster_lib import Cluster, problem
from peer import Client, Server, check
from platform_lib import Limit


def small_heap(megabytes):
    """Gives the servers that start from now on that heap."""
    os.environ["NATRIUM_JAVA_OPTS"] = f"{os.environ.get('NATRIUM_JAVA_OPTS', '')} -Xmx{megabytes}m"


def small_bundle(plugins):
    """Makes one from the server under test, and returns its executable."""
    folder = tempfile.mkdtemp() + "/device"
    natrium = Path(sys.argv[1]).resolve().with_name("natrium")
    subprocess.run([natrium, "bundle", "--small", "--plugins", plugins, "--output", folder], check=True, stdout=subprocess.DEVNULL)
    return folder + "/bin/nats-server"


def container(mib, processors):
    """Gives the servers that start from now on that memory limit, and announces so many processors."""
    Limit(mib)
    os.environ["NATRIUM_JAVA_OPTS"] = f"{os.environ.get('NATRIUM_JAVA_OPTS', '')} -XX:ActiveProcessorCount={processors}"


def many_sockets():
    """Lets this process open more than the usual 1,024."""
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (16000 if most == resource.RLIM_INFINITY else min(16000, most), most))


@contextlib.contextmanager
def outliving(config, what, **options):
    """A server that must serve the block without an error, and a new client after it."""
    # The run that makes the class cache would be a second JVM with the same limits.
    with Server(config, env={"NATRIUM_CACHE": "off"}, **options) as server:
        trouble = ""
        try:
            yield server
            if not server.wait_for("OutOfMemoryError", 2):
                Client(server.port, connect=False, timeout=30).close()
        except (AssertionError, EOFError, OSError) as error:
            server.wait_for("OutOfMemoryError", 3)
            trouble = repr(error)[:300]
        if not server.is_running() or "OutOfMemoryError" in server.log():
            trouble += " " + server.log().splitlines()[-1][:200]
        check(what, not trouble, trouble)


def single(megabytes):
    """One server without a cluster, with the accounts and clients of a Cluster."""
    small_heap(megabytes)
    cluster = Cluster(names="a", start=False)
    cluster.launch("a", clustered=False)
    if not cluster.healthy("a", 90):
        raise RuntimeError("the server does not start")
    return cluster


class Flooder:
    """A connection that discards what it receives, after counting some words in it."""

    def __init__(self, server, words=(), name="", user="app"):
        self.sock = socket.create_connection(("127.0.0.1", server.port))
        self.counts = dict.fromkeys((*words, b"PONG\r\n"), 0)
        self.send(f'CONNECT {{"user":"{user}","pass":"p","verbose":false,"headers":true,"name":"{name}"}}\r\n')
        self.reader = threading.Thread(target=self.discard, daemon=True)
        self.reader.start()

    def discard(self):
        try:
            while data := self.sock.recv(1 << 20):
                for word in self.counts:
                    self.counts[word] += data.count(word)
        except OSError:
            return

    def send(self, data):
        """False once the server has closed the connection."""
        try:
            self.sock.sendall(data if isinstance(data, bytes) else data.encode())
            return True
        except OSError:
            return False

    def flush(self, seconds=60):
        before, end = self.counts[b"PONG\r\n"], time.time() + seconds
        self.send("PONG\r\nPING\r\n")  # discard() answers no PING, and a slow run would end as a stale connection
        while self.counts[b"PONG\r\n"] == before and self.reader.is_alive() and time.time() < end:
            time.sleep(0.005)

    def close(self):
        try:
            self.sock.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass  # the server has closed it first
        self.sock.close()


def survives(cluster, what):
    """Checks that every server runs and that a small stream still takes a message. Ends the case if not."""
    ended = [name for name, server in cluster.running.items() if server.process.poll() is not None or "OutOfMemory" in server.log()]
    check(f"{what}: no server has ended", not ended, ended)
    if ended:
        raise SystemExit(1)
    js = cluster.client()
    answer = js.put("small")
    check(f"{what}: another stream takes a message", not problem(answer), answer)
    js.close()
