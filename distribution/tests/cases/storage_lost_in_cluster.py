"""A server whose store is replaced by a copy or unmounted leaves its groups, and counts towards no majority until it restarts."""
# case: gate=release seconds=30 cpu=25

import os
import subprocess

from cluster_lib import Cluster
from parity_lib import until
from peer import check, done

cluster = Cluster()
js = cluster.client("a")
stores = {name: cluster.places[name]["dir"] + "/store" for name in "ab"}
for stream in ("file", "memory"):
    js.stream(stream, subjects=[stream], storage=stream, num_replicas=3)
    js.put(stream)
    js.lead("a", stream)


def lose(name):
    os.rename(stores[name], stores[name] + ".volume")
    os.rename(stores[name] + ".other", stores[name])
    check(f"{name} reports the loss", until(lambda: "unmounted" in str(cluster.health(name, "?js-enabled-only=true")), True, 30), cluster.health(name))


subprocess.run(["cp", "-a", stores["a"], stores["a"] + ".other"], check=True)
lose("a")
for stream in ("file", "memory"):
    answer = js.insist(stream, "x", {"Nats-Msg-Id": "second"})
    check(f"the others serve {stream}, also to clients of a", answer.get("seq") == 2, answer)
os.mkdir(stores["b"] + ".other")
lose("b")
for stream in ("file", "memory"):
    check(f"{stream} has no majority", "error" in js.ask(stream, "x", seconds=2))
cluster.stop("a", "b")
check("nothing is written below the mount point", not os.listdir(stores["b"]))
for store in stores.values():
    os.rename(store, store + ".other")
    os.rename(store + ".volume", store)
cluster.start("a", "b")
check("all replicas have the acknowledged messages", until(lambda: all((count or 0) >= 2 for count in cluster.counts("file")), True, 30))
done()
