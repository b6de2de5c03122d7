"""Three servers with 128 MB of heap outlive large messages, ever new subjects, consumers that never acknowledge and a pause."""
# case: gate=release seconds=197 cpu=65

import signal
import threading
import time

from cluster_lib import Cluster
from heap_lib import Flooder, small_heap, survives
from peer import check, done, note

SECONDS = 30

small_heap(128)
cluster = Cluster()
js = cluster.client("a")
js.stream("SMALL", subjects=["small"], num_replicas=3)
js.stream("KEPT", subjects=["kept"], num_replicas=3)
js.stream("LARGE", subjects=["large"], num_replicas=3, max_bytes=200 << 20)
js.stream("SUBJECTS", subjects=["s.>"], num_replicas=3)
stored = js.fill_stream("kept", 1000)
subscribers = [Flooder(server) for server in cluster.running.values()]
for number in range(4):
    subscribers[number % 3].send(f"SUB push.{number} {number}\r\n")
    js.consumer("SUBJECTS", f"c{number}", deliver_subject=f"push.{number}", max_ack_pending=-1, ack_wait=3600 * 10**9)
end = time.time() + SECONDS


def large(server):
    client, message = Flooder(server), b"PUB large 900000\r\n" + bytes(900_000) + b"\r\n"
    while time.time() < end and client.send(message):
        pass


def subjects(server):
    client, first = Flooder(server), 0
    while time.time() < end and client.send("".join(f"PUB s.tenant.{n} 0\r\n\r\n" for n in range(first, first + 2000))):
        first += 2000
        time.sleep(0.01)


paused = cluster.other(js.leader("LARGE"), js.leader("SUBJECTS"))
floods = [threading.Thread(target=flood, args=(cluster.running[js.leader(stream)],), daemon=True)
          for flood, stream in ((large, "LARGE"), (subjects, "SUBJECTS"))]
for flood in floods:
    flood.start()
time.sleep(SECONDS / 4)
cluster.running[paused].process.send_signal(signal.SIGSTOP)
time.sleep(8)
cluster.running[paused].process.send_signal(signal.SIGCONT)
for flood in floods:
    flood.join(2 * SECONDS)
survives(cluster, "flood")
check("all replicas catch up", all(cluster.healthy(name, 90) for name in "abc"), [cluster.health(name) for name in "abc"])
note("messages", {stream: cluster.counts(stream) for stream in ("LARGE", "SUBJECTS")})

cluster.kill(*"abc")
cluster.start(*"abc")
subscribers = [Flooder(server) for server in cluster.running.values()]
for number in range(4):
    subscribers[number % 3].send(f"SUB push.{number} {number}\r\n")
time.sleep(10)
survives(cluster, "restart")
check("no acknowledged message is lost", cluster.counts("KEPT") == [stored] * 3 and stored == 1000, cluster.counts("KEPT"))
done()
