"""Flow control finds its way back through imports: that of a mirror, and that of a push consumer which delivers to another account's service."""
# case: gate=release seconds=10 cpu=8

from parity_lib import SECOND, Js, single, until
from peer import check, done

ACCOUNTS = """accounts {
  DEPOT {
    jetstream: enabled, users: [{user: depot, password: x}]
    exports: [{service: "$JS.API.>"}, {service: "$JS.FC.>"}, {stream: "copies.>"}]
    imports: [{service: {account: SHOP, subject: work}}]
  }
  SHOP {
    jetstream: enabled, users: [{user: shop, password: x}]
    exports: [{service: work}]
    imports: [
      {service: {account: DEPOT, subject: "$JS.API.>"}, to: "depot.api.>"}
      {service: {account: DEPOT, subject: "$JS.FC.>"}}
      {stream: {account: DEPOT, subject: "copies.>"}}
    ]
  }
}"""
COUNT = 100

with single(ACCOUNTS) as server:
    depot, shop = (Js(server, {"user": name, "pass": "x"}) for name in ("depot", "shop"))
    assert "error" not in depot.stream("STOCK")
    for _ in range(COUNT):
        assert "error" not in depot.ask("STOCK", "x" * 100_000)

    flow = depot.listen("$JS.FC.>")
    depot.flush()
    assert "error" not in shop.stream("COPY", mirror={"name": "STOCK", "external": {"api": "depot.api", "deliver": "copies"}})
    check("the mirror answers flow control", bool(depot.take(flow)))
    check("and gets all messages", until(lambda: shop.state("COPY")["messages"], COUNT, 30) == COUNT)

    work, received, asked = shop.listen("work"), 0, 0
    shop.flush()
    assert "error" not in depot.consumer("STOCK", "push", deliver_subject="work", ack_policy="none", flow_control=True, idle_heartbeat=60 * SECOND)
    while received < COUNT and (got := shop.take(work)):
        if got[0]["data"]:
            received += 1
        else:
            asked += 1
            shop.pub(got[0]["reply"], "")
    check("the service gets all messages by answering flow control", received == COUNT and asked > 0, (received, asked))
done()
