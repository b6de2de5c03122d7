"""On an interest stream, a rollup that no consumer wants is not the last message of its subject for the publish right behind it."""
# case: gate=rotation seconds=30 cpu=25

import json

from load_lib import setups
from peer import check, done

HEADERS = [f"NATS/1.0\r\n{line}\r\n\r\n" for line in ("Nats-Rollup: sub", "Nats-Expected-Last-Subject-Sequence: 0")]

for setup in setups():
    js = setup.client()
    setup.create("S", subjects=["key"], retention="interest", allow_rollup_hdrs=True)
    inbox = js.inbox + ".acks"
    js.send("".join(f"HPUB key {inbox} {len(block)} {len(block)}\r\n{block}\r\n" for block in HEADERS))
    answers = [json.loads(each["data"]) for each in js.take(inbox, 2, 20)]
    check("both publishes are accepted", [each.get("seq") for each in answers] == [1, 2], answers)
done()
