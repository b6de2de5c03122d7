"""The two servers of a leaf cluster are connected to different clusters of a supercluster. Subscribers, queue groups and streams get a message once."""
# case: gate=release seconds=71 cpu=15

import time

from peer import check, done
from topology_lib import Sites, Worker, count, port

sites = Sites({"east": "a", "west": "x"}, jetstream=None)
routes = [port(), port()]
leaves = [sites.leaf(f'{{ url: "nats://app:p@127.0.0.1:{sites.places[hub]["leaf"]}" }}',
                     f'server_name: leaf{n}\njetstream {{ domain: site, store_dir: "@DIR@/store" }}\n'
                     f'cluster {{ name: site, listen: "127.0.0.1:{routes[n]}", routes: ["nats://127.0.0.1:{routes[1 - n]}"] }}') for n, hub in enumerate("ax")]
clients = {"leaf0": Worker(leaves[0], {}), "leaf1": Worker(leaves[1], {}), "a": sites.client("a"), "x": sites.client("x")}
workers = [Worker(leaf, {}) for leaf in leaves]
for client in clients.values():
    client.sub("news", "n")
    client.flush()
for worker in workers:
    worker.sub("news workers", "n")
    worker.flush()
clients["leaf0"].stream("NEWS", subjects=["news"], num_replicas=2)
time.sleep(5)
for turn, (name, sender) in enumerate(clients.items(), 1):
    for _ in range(10):
        sender.pub("news", "x")
    time.sleep(1)
    seen = {each: len(client.take("n", 1000, 0.3)) for each, client in clients.items()}
    seen["workers"] = sum(len(worker.take("n", 1000, 0.3)) for worker in workers)
    check(f"10 from {name}", set(seen.values()) == {10}, seen)
    check("each is stored once", (stored := count(clients["leaf0"], "NEWS")) == 10 * turn, stored)
done()
