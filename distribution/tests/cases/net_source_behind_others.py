"""Messages of 15 s each fill both directions of a link. Sources that start meanwhile get their answers late, and still each message crosses once."""
# case: gate=release seconds=110 cpu=14

import time

import peer
from net_lib import Link, fill, from_edge, holds, hub_and_edge

SIZE = 470_000
link = Link(rtt=0.3, mbit=0.25)
hub, edge = hub_and_edge(link)
for side, name, retention, count in ((edge, "UP", "workqueue", 3), (edge, "LATE", "limits", 1), (edge, "JOBS", "workqueue", 1), (hub, "DOWN", "limits", 3)):
    side.stream(name, retention=retention)
    fill(side, name, count, SIZE)
began = time.time()
hub.stream("FIRST", sources=from_edge("UP"))
edge.stream("COPY", mirror={"name": "DOWN", "external": {"api": "$JS.hub.API"}})
time.sleep(3)
hub.stream("SECOND", sources=from_edge("LATE", "JOBS"))
copied = [holds(side, name, count, 200) for side, name, count in ((hub, "FIRST", 3), (edge, "COPY", 3), (hub, "SECOND", 2))]
peer.check("all are copied; the link needs 76 s", copied == [3, 3, 2], f"{copied} after {time.time() - began:.0f} s")
peer.check("no message crosses twice", link.bytes < 8.9 * SIZE, f"{link.bytes / SIZE:.2f} messages' worth")
peer.check("the log names the slow link", hub.server.wait_for("the link was slow", 0))
peer.check("the log does not blame the permissions", not hub.server.wait_for("it answers requests, but", 0))
peer.done()
