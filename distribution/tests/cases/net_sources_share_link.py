"""Four streams with small messages share a link of 1 Mbit/s. Their backlog should cross it about once, whichever server has it."""
# case: gate=release seconds=60 cpu=14 part=own
# case: gate=release seconds=60 cpu=10 part=from_reference args=NATS_REFERENCE needs=reference

import sys
import time

import peer
from net_lib import Link, fill, from_edge, holds, hub_and_edge

link = Link(rtt=0.3, mbit=1)
hub, edge = hub_and_edge(link, edge=sys.argv[2] if len(sys.argv) > 2 else None)
names = ["A", "B", "C", "D"]
for name in names:
    edge.stream(name)
    fill(edge, name, 350, 4000)
began = time.time()
hub.stream("ALL", sources=from_edge(*names))
copied = holds(hub, "ALL", 1400, 120)
peer.check("the hub has all 1400 messages within 120 s; the link needs 47 s", copied == 1400, f"{copied} after {time.time() - began:.0f} s")
peer.check("5.6 MB take less than 7.5 MB on the link", link.bytes < 7.5e6, f"{link.bytes / 1e6:.1f} MB")
peer.done()
