"""An fsync that hangs fails /healthz after 30 s and is logged. Memory streams go on, and all is well when it ends."""
# case: gate=release seconds=40 cpu=6 needs=strace

import os
import signal
import subprocess
import time
from pathlib import Path

from cluster_lib import Cluster, problem
from parity_lib import until
from peer import check, done

STALL = "has made no progress for 30 s"

cluster = Cluster(names="a", start=False)
cluster.launch("a", clustered=False)
assert cluster.healthy("a")
js = cluster.client("a")
js.stream("FILE")
js.stream("MEMORY", storage="memory")
js.put("FILE")
pid = cluster.running["a"].process.pid
calls = "fsync,fdatasync,msync"
command = ["strace", "-f", "-o", os.devnull, "-e", "trace=" + calls, "-e", f"inject={calls}:delay_enter={90 * 10**6}", "-p", str(pid)]
with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as tracer:
    try:
        assert tracer.stderr and "attached" in tracer.stderr.readline()
        began = time.time()
        publish = js.post("FILE", "x")
        check("health fails", until(lambda: STALL in cluster.health("a"), True, 60), cluster.health("a"))
        check("not before its time", time.time() - began > 28, round(time.time() - began))
        check("the log says why", STALL + ": writes wait for an fsync" in Path(cluster.places["a"]["dir"], "log").read_text())
        check("a memory stream goes on", not problem(js.put("MEMORY")))
    finally:
        tracer.send_signal(signal.SIGINT)
check("the publish is acknowledged", b'"seq":2' in js.take(publish, 1, 90)[0]["data"])
check("health returns", cluster.healthy("a"), cluster.health("a"))
done()
