"""Readers of an 8 MB message behind a route or a leaf node link do not overflow it, and do not hold up local readers. Natrium only."""
# case: gate=release seconds=45 cpu=35 part=route args=route
# case: gate=release seconds=45 cpu=30 part=leaf args=leaf

import base64
import json
import random
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import peer
from cluster_lib import LOGINS, port
from net_lib import Link, Stretched, accepting, domain, linked, started

READERS = 12
PAYLOAD = random.Random(1).randbytes(8_000_000)
LIMITS = "\nmax_payload: 8MB\n"
KINDS = ("direct get", "consumer", "get")

if sys.argv[2] == "route":
    cluster = Stretched(start=False)
    cluster.accounts += LIMITS
    cluster.start(*"abc")
    link, near, far, js, api = cluster.links["ab"], cluster.running["a"], cluster.running["b"], cluster.client("a"), "$JS.API."
    js.stream("DOCS", allow_direct=True, placement={"tags": ["a"]})
else:
    link, leaves, api = Link(), port(), "$JS.hub.API."
    near = started(domain("hub") + accepting(leaves) + LIMITS)
    far = started(domain("edge") + f'leafnodes {{ remotes: [{{url: "nats://app:p@127.0.0.1:{link.to(leaves)}", account: APP}}] }}' + LIMITS)
    js = linked([near, far])[0]
    js.stream("DOCS", allow_direct=True)
js.put("DOCS", PAYLOAD)
# In advance, because a new consumer waits for the meta leader, which may be behind the slow link.
for place in ("far", "slow", "near"):
    for each in range(READERS):
        js.consumer("DOCS", f"{place}{KINDS.index('consumer')}_{each}", ack_policy="none")


def ask(server: peer.Server, kind: str, name: str) -> peer.Client:
    """Gives the client that will get the message."""
    if kind == "consumer":
        subject, body = f"CONSUMER.MSG.NEXT.DOCS.{name}", {"batch": 1}
    else:
        subject, body = "STREAM.MSG.GET.DOCS" if kind == "get" else "DIRECT.GET.DOCS", {"seq": 1}
    client = peer.Client(server.port, LOGINS["app"], timeout=60)
    client.sub(f"inbox.{name}.1", 1)
    client.flush()
    time.sleep(0.05)  # interest and requests may take different routes
    client.pub(api + subject, json.dumps(body), f"inbox.{name}.1")
    return client


def is_whole(client: peer.Client, kind: str) -> bool:
    try:
        data = client.next()["data"]
        return bool((base64.b64decode(json.loads(data)["message"]["data"]) if kind == "get" else data) == PAYLOAD)
    except (KeyError, OSError):
        return False


link.mbit = 400
for number, kind in enumerate(KINDS):
    clients = [ask(far, kind, f"far{number}_{each}") for each in range(READERS)]
    with ThreadPoolExecutor(READERS) as threads:
        whole = sum(threads.map(is_whole, clients, [kind] * READERS))
    peer.check(f"{kind}: each reader behind the link gets the message", whole == READERS, f"{whole} of {READERS}")

link.mbit = 2
slow = [ask(far, kind, f"slow{number}_{each}") for number, kind in enumerate(KINDS[:2]) for each in range(READERS)]
for number, kind in enumerate(KINDS):
    began = time.monotonic()
    whole = sum(is_whole(ask(near, kind, f"near{number}_{each}"), kind) for each in range(READERS))
    seconds = time.monotonic() - began
    peer.check(f"{kind}: local readers do not wait for a link that needs 32 s a message", whole == READERS and seconds < 11, f"{whole} in {seconds:.1f} s")
peer.check("the link has not overflowed", not near.wait_for("the link is closed", 0))
peer.done()
