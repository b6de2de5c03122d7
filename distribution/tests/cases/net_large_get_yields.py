"""A get that waits for a thin leaf node link gives its heap up to the get of another account. Natrium only."""
# case: gate=release seconds=20 cpu=15

import base64
import json
import random

import peer
from cluster_lib import ACCOUNTS, LOGINS, Worker, port, problem, until
from heap_lib import small_heap
from net_lib import Link, accepting, domain, linked, started
from rig import http_text

PAYLOAD = random.Random(1).randbytes(8_000_000)
LIMITS = "\nmax_payload: 8MB\n"
GET = {"seq": 1}

small_heap(192)  # all answers together have the room of one such get
link, leaves, http = Link(), port(), port()
accounts = (ACCOUNTS % "enabled").replace("SYS {", "OTHER { jetstream: enabled, users: [{user: other, password: p}] }\n  SYS {")
config = f'listen: "127.0.0.1:@PORT@"\nhttp: "127.0.0.1:{http}"\n' + domain("hub") + accepting(leaves) + LIMITS + accounts
with peer.Server(config) as hub:
    edge = started(domain("edge") + f'leafnodes {{ remotes: [{{url: "nats://app:p@127.0.0.1:{link.to(leaves)}", account: APP}}] }}' + LIMITS)
    far, near = linked([hub, edge])[1], Worker(hub, {"user": "other", "pass": "p"})
    for js in (Worker(hub, LOGINS["app"]), near):
        js.stream("DOCS")
        js.put("DOCS", PAYLOAD)

    link.mbit = 1
    for _ in range(4):
        far.post("$JS.hub.API.STREAM.MSG.GET.DOCS", GET)

    def is_held() -> bool:
        used = json.loads(http_text(http, "/varz"))["memory_budget"]["shares"]["api_answers"]["used"]
        return bool(link.bytes > 200_000 and used > len(PAYLOAD))

    peer.check("a get waits for the link with its heap", until(is_held, True, 30))
    answer = near.ask("$JS.API.STREAM.MSG.GET.DOCS", GET, None, 20)
    is_whole = not problem(answer) and base64.b64decode(answer["message"]["data"]) == PAYLOAD
    peer.check("the other account is served long before the link is free", is_whole, problem(answer))
    peer.check("the link has not overflowed", not hub.wait_for("the link is closed", 0))
peer.done()
