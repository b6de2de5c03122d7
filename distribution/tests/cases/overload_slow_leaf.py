"""A leaf node connection that overflows loses its backlog, so the server warns and counts it. Natrium only."""
# case: gate=release seconds=8 cpu=4

import json

from cluster_lib import port, until
from edge_lib import complaints
from heap_lib import small_heap
from heap_peers_lib import Leaf
from peer import Client, Server, check, done
from rig import http_text

LEAF, HTTP = port(), port()
CONFIG = f'listen: "127.0.0.1:@PORT@", http: "127.0.0.1:{HTTP}", leafnodes {{ listen: "127.0.0.1:{LEAF}" }}'

small_heap(32)  # its buffers are full before max_pending is reached
with Server(CONFIG) as hub:
    deaf = Leaf(LEAF, "deaf").listen("news")
    publisher = Client(hub.port, timeout=30)
    for _ in range(600):
        publisher.pub("news", b"x" * 60_000)
    publisher.flush()
    counted = until(lambda: json.loads(http_text(HTTP, "/varz"))["slow_consumer_stats"]["leafs"], 1, 15)
    check("it counts once as a slow leaf node", counted == 1, counted)
    check("the log warns", any("the pending messages are dropped" in line for line in complaints(hub)), complaints(hub))
    deaf.close()
done()
