"""With every budget full, a server stays under 90 % of its container's limit; below the minimum, it warns.

ALONE_MIB and CLUSTER_MIB list the limits to try, by default the minimums.
"""
# case: gate=release seconds=275 cpu=86

import os

from cluster_lib import Cluster, port
from heap_limits_lib import ACCOUNTS, LARGE, SHARES, Load
from peer import check, done, note
from platform_lib import Limit


def start(names, limit):
    cluster, listeners = Cluster(jetstream='limits { batch { timeout: "10m" } }', names=names, start=False), {}
    for name in names:
        listeners[name] = leaf, mqtt = port(), port()
        cluster.accounts = f'leafnodes {{ listen: "127.0.0.1:{leaf}", authorization {{ timeout: 600 }} }}\nmqtt {{ listen: "127.0.0.1:{mqtt}" }}{ACCOUNTS}'
        cluster.launch(name, clustered=len(names) > 1)
        limit.watch(cluster.running[name])
    if not all(cluster.healthy(name, 90) for name in names):
        raise RuntimeError(cluster.running["a"].log())
    return cluster, listeners["a"]


def fill(names, limit):
    cluster, listeners = start(names, limit)
    load = Load(cluster.running["a"], limit.mib << 19, *listeners, replicas=len(names))
    for _ in range(100):
        load.js.put("file", LARGE)
    load.js.consumer("file", "reader")
    check("a consumer reads large messages", len(load.js.drain("file", "reader", 10)) == 100)
    for step in (*SHARES[:-1], "stalled_subscribers", SHARES[-1], "traffic"):
        getattr(load, step)()
    varz = cluster.http("a", "/varz")
    budget = varz["memory_budget"]
    check("heap and buffers are used up", budget["used"] > 0.8 * budget["limit"] and varz["slow_consumers"] > 0, f"{budget['used']} of {budget['limit']}")
    check("all run, without a warning",
          all(each.is_running() and "OutOf" not in each.log() and not limit.is_warned_of(each) for each in cluster.running.values()))
    check(f"they stay under 90 % of {limit.mib} MiB", 0 < limit.peak < 0.9 * limit.mib, f"{limit.peak} MiB")
    cluster.end()
    load.close()


for servers, variable, minimum in (("a", "ALONE_MIB", 384), ("abc", "CLUSTER_MIB", 448)):
    note("servers", len(servers))
    for mib in os.environ.get(variable, str(minimum)).split():
        fill(servers, Limit(int(mib)))
    if variable not in os.environ:
        small = Limit(minimum - 1)
        pods, _ = start(servers, small)
        check(f"a server warns of {small.mib} MiB", small.is_warned_of(pods.running["a"]))
        pods.end()
done()
