"""Isolated leaf nodes of two servers of a cluster do not hear each other. The second server is NATS_REFERENCE, if that is set."""
# case: gate=release seconds=46 cpu=7 needs=reference

import os
from contextlib import ExitStack

from edge_lib import client, crosses
from peer import Server, check, done, free_port

PLAIN = 'listen: "127.0.0.1:@PORT@"\n'
HUB = PLAIN + 'leafnodes { listen: "127.0.0.1:@WS@" }\ncluster { name: H, listen: "127.0.0.1:%d", routes: ["nats://127.0.0.1:%d"] }\n'
LEAF = PLAIN + 'leafnodes { remotes: [{ url: "nats://127.0.0.1:%d", request_isolation: %s }] }\n'

with ExitStack() as stack:
    one, two = free_port(), free_port()
    first = stack.enter_context(Server(HUB % (one, two)))
    second = stack.enter_context(Server(HUB % (two, one), exe=os.environ.get("NATS_REFERENCE")))
    # Without a server_name they have no cluster name, so their messages cross the route with the origin _.
    north, south, shared = (client(stack.enter_context(Server(LEAF % each))) for each in ((first.ws, "true"), (second.ws, "true"), (second.ws, "false")))
    top = client(first)
    top.sub("news", 1)
    for number, leaf in enumerate((north, south, shared)):
        leaf.sub("news", 1)
        assert crosses(top, leaf, f"down{number}", 20) and crosses(leaf, top, f"up{number}", 20)
    north.pub("news", "north")
    south.pub("news", "south", None, {"With": "header"})
    both = [b"north", b"south"]
    for name, receiver, wanted in (("the hub", top, both), ("the open leaf node", shared, both), ("north", north, both[:1]), ("south", south, both[1:])):
        heard = sorted(each["data"] for each in receiver.within(1) if each.get("sid") == "1")
        check(f"{name} hears {wanted}", heard == wanted, heard)
done()
