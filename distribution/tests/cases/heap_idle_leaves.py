"""A hub serves many leaf nodes that have each sent and received one large message, and stay connected.

plain: 1,000 without compression and with 120 KB, in a container of 384 MiB.
compressed: 5,000 with the default compression and 100 KB, in a heap of 512 MiB."""
# case: gate=release seconds=15 cpu=10 part=plain args=plain
# case: gate=release seconds=90 cpu=70 part=compressed args=compressed

import sys

from framing_lib import payload
from heap_lib import container, many_sockets, outliving, small_heap
from heap_peers_lib import Leaf, Nats, far_away
from peer import done, note

IS_COMPRESSED = sys.argv[2] == "compressed"
COUNT, REPORT = (5000, payload(100_000)) if IS_COMPRESSED else (1000, payload(120_000))
# The scripted leaf nodes answer no PING but the first. They are isolated, or each would have to read the interest of all others.
CONFIG = """listen: "127.0.0.1:@PORT@", ping_interval: "1h", ping_max: 10
leafnodes { listen: "127.0.0.1:@WS@", authorization { timeout: 30 }, isolate: true }
"""


def exchange(n, leaf, data):
    leaf.publish([f"reports.{n}"], data, f"orders.{n}")
    centre.publish([centre.expect(1, data)], data)
    leaf.expect(1, data)


many_sockets()
if IS_COMPRESSED:
    small_heap(512)
else:
    container(384, 2)
leaves = []
with outliving(CONFIG, f"the hub serves all {COUNT} leaf nodes and stays up") as hub:
    centre = Nats(hub.port, "centre").listen("reports.>")
    for first in range(0, COUNT, 100):
        more = [Leaf(hub.ws, f"site{n}", compressed=IS_COMPRESSED).listen(f"orders.{n}") for n in range(first, first + 100)]
        far_away(more)
        for n, leaf in enumerate(more, first):
            exchange(n, leaf, REPORT)
            assert not IS_COMPRESSED or leaf.sock.compressed, "the hub does not compress"
            leaves.append(leaf)
    for n, leaf in enumerate(leaves):
        exchange(n, leaf, b"still there")
note("leaf nodes that were served", len(leaves))
done()
