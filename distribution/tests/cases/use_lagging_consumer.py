"""A consumer whose backlog grows all the time needs attention, although it still gets messages."""
# case: gate=release seconds=42 cpu=7

import json
import time

from parity_lib import Js, single
from peer import check, done
from rig import http_text


def troubled(port: int) -> list[str]:
    page = json.loads(http_text(port, "/streamz?sort=attention", 20))
    return [consumer["name"] for stream in page["streams"] for consumer in stream["consumers"]]


with single('http: "127.0.0.1:@WS@"\n') as server:
    js = Js(server)
    js.stream("EVENTS", subjects=["events"])
    js.consumer("EVENTS", "slow")
    end, reported = time.time() + 40, False
    while time.time() < end and not reported:
        for _ in range(200):
            js.pub("events", "x")
        for message in js.take(js.pull("EVENTS", "slow", batch=2), 2):
            js.pub(message["reply"], "+ACK")
        reported = "slow" in troubled(server.ws)
        time.sleep(0.3)
    check("a worker at 1% of the publisher's rate is reported within 40 s", reported, f"lag {js.api('CONSUMER.INFO.EVENTS.slow')['num_pending']}")
done()
