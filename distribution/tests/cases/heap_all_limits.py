"""A server outlives all limits on its heap being reached at once, whichever is reached first. HEAP_MB sets the heap."""
# case: gate=release seconds=30 cpu=25

import json
import os
import urllib.request

from cluster_lib import port, problem, until
from heap_lib import small_heap
from heap_limits_lib import ACCOUNTS, SHARES, Load
from peer import Server, check, done, note

HEAP = int(os.environ.get("HEAP_MB", "128")) << 20
HTTP, LEAF, MQTT = port(), port(), port()
CONFIG = f"""
server_name: a, listen: "127.0.0.1:@PORT@", http: "127.0.0.1:{HTTP}"
jetstream {{ store_dir: "@DIR@", limits {{ batch {{ timeout: "10m" }} }} }}
leafnodes {{ listen: "127.0.0.1:{LEAF}", authorization {{ timeout: 600 }} }}
mqtt {{ listen: "127.0.0.1:{MQTT}" }}
{ACCOUNTS}"""


def budget():
    with urllib.request.urlopen(f"http://127.0.0.1:{HTTP}/varz", timeout=30) as answer:
        return json.load(answer).get("memory_budget", {})


small_heap(HEAP >> 20)
for order in (SHARES, SHARES[::-1]):
    with Server(CONFIG) as running:
        load = Load(running, HEAP, LEAF, MQTT)
        try:
            for step in (*order, "traffic"):
                getattr(load, step)()
            full = budget()
        finally:
            check(f"{order[0]} first: the server runs", running.process.poll() is None and "OutOfMemory" not in running.log())
        note("KiB in use", {name: share["used"] >> 10 for name, share in full["shares"].items()})
        check("the budget is used up", full["used"] > 0.8 * full["limit"], full["used"])
        check("clients without unfinished input stay", all(client.reader.is_alive() for client in load.clients[1:]))
        load.close()
        for stream in ("one", "two", "file", "small"):
            load.js.api("STREAM.DELETE." + stream)
        check("it is given back", until(lambda: budget()["used"] < HEAP // 12, True), budget()["used"])
        load.js.stream("again", subjects=["again"])
        check("a stream takes a message", not problem(load.js.put("again")))
done()
