"""A hub sources a device's stream over 1 Mbit/s. One message of 900 kB takes 7 s, must not stop the copy, and crosses once."""
# case: gate=release seconds=20 cpu=10 part=plain args=plain
# case: gate=release seconds=20 cpu=10 part=workqueue args=workqueue
# case: gate=release seconds=25 cpu=15 part=cluster args=cluster
# case: gate=release seconds=20 cpu=6 part=from_reference args="origin NATS_REFERENCE" needs=reference
# case: gate=release seconds=20 cpu=6 part=to_reference args="copy NATS_REFERENCE" needs=reference

import sys
import time

import peer
from net_lib import Link, fill, from_edge, holds, hub_and_edge, hubs_and_edge

kind = sys.argv[2] if len(sys.argv) > 2 else "plain"
link = Link(rtt=0.3, mbit=1)
if kind == "cluster":
    hub, edge = hubs_and_edge(link)
else:
    hub, edge = hub_and_edge(link, hub=sys.argv[3] if kind == "copy" else None, edge=sys.argv[3] if kind == "origin" else None)
edge.stream("READINGS", retention="workqueue" if kind == "workqueue" else "limits")
fill(edge, "READINGS", 10, 100)
fill(edge, "READINGS", 1, 900_000)
fill(edge, "READINGS", 10, 100)
began = time.time()
hub.stream("ALL", sources=from_edge("READINGS"), **({"placement": {"tags": ["inner"]}} if kind == "cluster" else {}))
copied = holds(hub, "ALL", 21, 70)
peer.check("the hub has all 21 messages within 70 s; the link needs 8 s", copied == 21, f"{copied} after {time.time() - began:.0f} s")
peer.check("0.9 MB take less than 1.2 MB on the link", link.bytes < 1.2e6, f"{link.bytes / 1e6:.2f} MB")
if kind == "workqueue":
    peer.check("the work queue is emptied", holds(edge, "READINGS", 0, 20) == 0)
peer.check("the log blames no permission", not hub.server.wait_for("allowed that subject", 0))
peer.done()
