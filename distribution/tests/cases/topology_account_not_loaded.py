"""Operator mode, two clusters, no JetStream. Messages and replies cross the gateway also where it ends at a server that has no client of the account.

The gateway of a ends at x or at y, so each of the two has an account that only it and a have clients of."""
# case: gate=release seconds=30 cpu=25

import time

from peer import check, done, note
from topology_lib import Operator, Sites, until

operator = Operator()
sites = Sites({"east": "a", "west": "xy"}, jetstream=None, **operator.mode)


def entrance() -> str:
    """The server of west at which the gateway of a ends, once all are connected."""
    def connected() -> bool:
        return all(sites.http(name, "/gatewayz").get("outbound_gateways") for name in "axy") and bool(sites.http("x", "/routez").get("num_routes"))
    if not until(connected, True, 40):
        raise RuntimeError("the servers are not connected")
    time.sleep(3)
    return next(name for name in "xy" if sites.http(name, "/gatewayz").get("inbound_gateways"))


def traffic(account: str, name: str) -> dict[str, int]:
    """How many of 10 messages get from a to a server of west, and how many of 3 requests from there are served and answered."""
    east, west = sites.client("a", account), sites.client(name, account)
    news, service = west.listen("news"), east.listen("service")
    time.sleep(3)
    for _ in range(10):
        east.pub("news", "x")
    asked = [west.post("service", "x") for _ in range(3)]
    served = east.take(service, 3, 5)
    for request in served:
        east.pub(request["reply"], "answer")
    seen = {"messages": len(west.take(news, 10, 5)), "served": len(served),
            "answers": sum(bool(got["data"]) for each in asked for got in west.take(each, 1, 2))}
    east.close()
    west.close()
    return seen


ALL = {"messages": 10, "served": 3, "answers": 3}
entrance()
for name in "xy":
    check("an account is pushed to three", (seen := operator.push(sites, "at-" + name)) == 3, seen)
for when in ("after the push", "after a restart of west"):
    if "restart" in when:
        sites.restart("x", "y")
    note("the gateway ends at", first := entrance())
    for name in "xy":
        check(f"{when}: clients at a and {name}", (seen := traffic("at-" + name, name)) == ALL, seen)
note("health", [sites.health(name) for name in "axy"])
behind = "xy".replace(first, "")
sites.client(first, "at-" + behind).close()
check(f"once a client of that account has visited {first}: clients at a and {behind}", (seen := traffic("at-" + behind, behind)) == ALL, seen)
done()
