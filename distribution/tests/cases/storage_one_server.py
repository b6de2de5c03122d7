"""One server loses nothing while it has no file descriptors or its reads fail, and does not start with a store that it cannot read."""
# case: gate=release seconds=151 cpu=39 needs=strace

import contextlib
import resource
import socket
import subprocess
import sys

from cluster_lib import Cluster, problem
from peer import check, done
from storage_lib import COUNT, fill, tampered, tracer, use, verify

RESERVED = 48  # descriptors that the listener leaves


def start(cluster):
    cluster.launch("a", clustered=False)
    check("the server starts", cluster.healthy("a", 90))
    return cluster.client()


@contextlib.contextmanager
def no_descriptors(cluster, has_reserve=False):
    server = cluster.running["a"]
    pid = server.process.pid
    before = resource.prlimit(pid, resource.RLIMIT_NOFILE)
    resource.prlimit(pid, resource.RLIMIT_NOFILE, (200 + RESERVED, before[1]))
    idle = [socket.create_connection(("127.0.0.1", server.port)) for _ in range(250)]
    for each in idle:
        each.sendall(b'CONNECT {"user":"app","pass":"p"}\r\n')
    check("the listener stops before the limit", server.wait_for("the last ones are reserved") and "Too many open files" not in server.log())
    if not has_reserve:  # as when the table of the whole system is full
        resource.prlimit(pid, resource.RLIMIT_NOFILE, (200, before[1]))
    yield
    for each in idle:
        each.close()
    resource.prlimit(pid, resource.RLIMIT_NOFILE, before)


cluster = Cluster(names="a", start=False)
js = start(cluster)
with no_descriptors(cluster, has_reserve=True):
    js.stream("FIRST", subjects=["first"])
    check("the store opens while clients wait", js.fill_stream("first", 700, 100_000) == 700)
    check("and health checks are answered", all(cluster.health("a") == "ok" for _ in range(5)))
cluster.stop("a")

for fault in (no_descriptors, tampered):
    cluster = Cluster(names="a", start=False)
    delivered = fill(start(cluster), 1)
    cluster.stop("a")
    js = start(cluster)
    with fault(cluster):
        got = use(js, delivered, 1 if fault is tampered else 30)  # a pull that can be served ends with its last message
        backup = js.backup("BACKUP")
        if fault is tampered:
            check("health names the failed read", "cannot read segment" in cluster.health("a"), cluster.health("a"))
        else:
            check("the reserve of descriptors serves readers", all(len(each) == COUNT for each in got.values()),
                  {stream: len(each) for stream, each in got.items()})
            check("and publishers, in a new segment", js.fill_stream("ballast", 700, 100_000) == 700)
    check("the server is healthy afterwards", cluster.healthy("a", 10), cluster.health("a"))
    cluster.stop("a")
    js = start(cluster)
    verify(js, got)
    js.api("STREAM.DELETE.BACKUP")
    restored = js.restore(backup)
    check("the backup is whole, or cannot be restored", bool(problem(restored)) or restored["state"]["messages"] == COUNT, problem(restored))
    configuration = cluster.running["a"].conf
    cluster.stop("a")

refused = subprocess.run([*tracer(cluster, "a", "error=EIO"), sys.argv[1], "-c", configuration], capture_output=True, text=True, timeout=90, check=False)
check("a start during read errors fails", refused.returncode != 0 and "cannot read segment" in refused.stderr, refused.stderr[-300:])
check("and has changed nothing", start(cluster).state("LIMITS")["messages"] == COUNT)
done()
