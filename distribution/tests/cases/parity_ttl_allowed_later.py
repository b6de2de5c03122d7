"""Messages with Nats-TTL that a mirror or source has copied expire once that stream allows such TTLs."""
# case: gate=release seconds=10 cpu=8

import time

from parity_lib import Js, single, until
from peer import check, done

with single() as server:
    js = Js(server)
    js.stream("ORIGIN", subjects=["notes"], allow_msg_ttl=True)
    copies = {"MIRROR": {"mirror": {"name": "ORIGIN"}}, "SOURCED": {"sources": [{"name": "ORIGIN"}]}}
    for name, config in copies.items():
        js.stream(name, **config)
    js.ask("notes", "short-lived", {"Nats-TTL": "4s"})
    time.sleep(5)
    for name, config in copies.items():
        check(f"{name} has the message", js.state(name)["messages"] == 1)
        js.stream(name, "UPDATE", allow_msg_ttl=True, **config)
        left = until(lambda name=name: js.state(name)["messages"], 0, 5)
        check(f"{name} drops it after the update", left == 0, left)
done()
