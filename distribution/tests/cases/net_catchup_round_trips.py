"""A new replica fetches 100 MB over a wide link. The round trip is 600 ms only so that it outweighs a busy machine."""
# case: gate=release seconds=40 cpu=30

import time

import peer
from net_lib import Stretched, fill, until

RTT = 0.6
cluster = Stretched()
client = cluster.client("a")
client.stream("S")
fill(client, "S", 1000, 100_000)
cluster.shape(rtt=RTT)


def moved():
    return sum(link.bytes for link in cluster.links.values())


before = moved()
client.edit("S", num_replicas=2)
assert until(lambda: moved() - before > 1e6, True, 40), "the catch-up did not begin"
began = time.time()
until(lambda: moved() - before > 100e6, True, 80)
trips = (time.time() - began) / RTT
peer.check("the replica gets at least 3 MB per round trip", (moved() - before) / trips > 3e6, f"{(moved() - before) / 1e6:.0f} MB in {trips:.0f} round trips")
peer.check("two servers have all messages", until(lambda: cluster.counts("S").count(1000), 2, 20) == 2)
peer.done()
