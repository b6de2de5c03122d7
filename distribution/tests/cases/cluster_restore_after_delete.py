"""A stream can be restored as soon as its deletion is confirmed, also on a server that is slow to delete it."""
# case: gate=release seconds=30 cpu=25

import signal
import threading

from cluster_lib import Cluster, problem
from peer import check, done

cluster = Cluster()
meta_leader = cluster.http("a", "/jsz")["meta_cluster"]["leader"]
slow = cluster.other(meta_leader)
js = cluster.client(meta_leader)
js.stream("ORDERS", subjects=["orders"], placement={"tags": [slow]})
js.fill_stream("orders", 10)
backup = js.backup("ORDERS")

process = cluster.running[slow].process
for attempt in range(1, 4):
    process.send_signal(signal.SIGSTOP)
    deleted = js.api("STREAM.DELETE.ORDERS")
    # The server wakes up to both the deletion and the request to restore.
    threading.Timer(0.2, process.send_signal, [signal.SIGCONT]).start()
    restored = js.restore(backup)
    check(f"deletion {attempt} succeeds", not problem(deleted), deleted)
    if not check(f"restore {attempt} succeeds", not problem(restored), problem(restored)):
        break
    check("the stream has its messages", js.state("ORDERS").get("messages") == 10)
done()
