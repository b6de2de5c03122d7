"""A stream stores each message once whose subject it has both before and after an update, also from another server."""
# case: gate=always seconds=48 cpu=27

import time

from cluster_lib import problem
from load_lib import flood, setups
from peer import check, done

LISTED = ["orders.new"] + [f"orders.kind{number}" for number in range(200)]

for setup in setups():
    js = setup.client()
    setup.create("ORDERS", subjects=LISTED)
    assert setup.replicas == 1 or js.lead("b", "ORDERS")
    updates, end = 0, time.time() + 5
    with flood(setup, "PUB orders.new 1\r\nx\r\n") as published:
        while updates < 200 and time.time() < end:
            answer = js.edit("ORDERS", subjects=LISTED if updates % 2 else ["orders.*"])
            assert not problem(answer), answer
            updates += 1
    stored = js.put("orders.new")["seq"] - 1
    check("no message is missing or doubled", stored == published.sent, f"{stored} of {published.sent} after {updates} updates")
done()
