"""Routes of 10 Mbit/s. A burst of 12 MB, which they carry in 10 s, must be acknowledged, and must not cost the stream its leader."""
# case: gate=release seconds=50 cpu=30

import os
import time

import peer
from net_lib import Stretched

cluster = Stretched()
client = cluster.client("a")
for name in ("BUSY", "QUIET"):
    client.stream(name, num_replicas=3)
    assert client.whole(name) and client.lead("a", name)


def burst():
    """What the publishes got that were not acknowledged."""
    inboxes, end = [client.post("BUSY", os.urandom(100_000)) for _ in range(120)], time.time() + 35
    answers = [client.take(inbox, 1, max(0, end - time.time())) for inbox in inboxes]
    texts = [got[0]["data"] or got[0]["headers"] if got else b"no answer" for got in answers]
    return [text for text in texts if b'"seq"' not in text or b'"error"' in text]


cluster.shape(rtt=0.06)
time.sleep(3)
peer.note("failures of the same burst without a cap", len(burst()))
time.sleep(3)
elected, before = client.listen("$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED.*"), client.state("BUSY")["messages"]
cluster.shape(rtt=0.06, mbit=10)
failed = burst()
elections = [each["subject"].split(".")[-1] for each in client.take(elected, 99, 6)]
peer.check("all 120 publishes are acknowledged", not failed, f"{len(failed)} are not: {failed[0]}" if failed else "")
peer.check("the stream keeps its leader", "BUSY" not in elections, f"elections of {elections}")
peer.note("stored", client.state("BUSY").get("messages", 0) - before)
peer.done()
