"""A stream stores what its account imports, in a supercluster whose servers load accounts when they need them: after a restart, after pushes, after a
revocation."""
# case: gate=search seconds=151 cpu=53 needs=idle

import time

from peer import check, done
from topology_lib import ROOM, Operator, Sites, count, problem

operator = Operator()
sites = Sites({"east": "ab", "west": "xy"}, **operator.mode)
sites.gathered()
app, shop = operator.id("app"), operator.id("shop")
grant = operator.keys["shop"].token({"sub": app, "name": "grant", "nats": {"type": "activation", "version": 2, "subject": "sold.>", "kind": "stream"}})
exports = [{"name": "sold", "subject": "sold.>", "type": "stream", "token_req": True}]
imports = [{"name": "sold", "subject": "sold.>", "account": shop, "type": "stream", "token": grant},
           {"name": "api", "subject": "$JS.API.>", "local_subject": "JS.shop.API.>", "account": shop, "type": "service"}]
api = [{"name": "api", "subject": "$JS.API.>", "type": "service", "response_type": "Stream"}]
desk = operator.id("desk")
operator.push(sites, "app", ROOM, exports=[{"name": "ask", "subject": "ask.>", "type": "service"}])
operator.push(sites, "desk", imports=[{"name": "ask", "subject": "ask.>", "account": app, "type": "service"}])
js = sites.client("a")
js.stream("SOLD", subjects=["sold.>", "ask.>"], num_replicas=2)
stored = 0


def arrive(what: str, wanted: int) -> None:
    global stored
    time.sleep(2)
    for name in "axy":
        seller = sites.client(name, "shop")
        time.sleep(1)
        seller.pub("sold." + name, "x")
        seller.flush()
        seller.close()
    time.sleep(1.5)
    now = count(sites.client("a"), "SOLD")
    check(what, now - stored == wanted, now - stored)
    stored = now


mine = {"exports": [{"name": "ask", "subject": "ask.>", "type": "service"}]}
operator.push(sites, "app", ROOM, imports=imports, **mine)
operator.push(sites, "shop", ROOM, exports=exports + api)
arrive("the exporter is pushed after the importer", 3)
js.lead("b", "SOLD")
arrive("the leader has never had a client", 3)
sites.restart(*"abxy")
sites.gathered()
arrive("after a restart of all, before any client of the importer", 3)
reached = sites.http(sites.client("a").leader("SOLD"), "/gatewayz")["outbound_gateways"]["west"]["connection"]["port"]
entrance = next(name for name in "xy" if sites.places[name]["gateway"] == reached)
clerk = sites.client("xy".replace(entrance, ""), "desk")  # its answers pass a server that has no client of the stream's account
time.sleep(1)
seen = [problem(clerk.ask("ask.1", "x", seconds=5)) or "stored" for _ in range(3)]
now = count(sites.client("a"), "SOLD")
check("a third account publishes through a service import, and what is stored is answered",
      seen[-1] == "stored" and seen.count("stored") == now - stored, (seen, now - stored))
sites.client(entrance).close()
time.sleep(2)
check("also after a client of the stream's account has visited the server at which the gateway ends", not (seen := problem(clerk.ask("ask.1", "x"))), seen)
stored = count(sites.client("a"), "SOLD")
made = sites.client("x").ask("JS.shop.API.STREAM.CREATE.THEIRS", {"name": "THEIRS", "num_replicas": 2})
check("a stream is made through the imported API, in the client's cluster",
      made.get("cluster", {}).get("name") == "west" and count(sites.client("a", "shop"), "THEIRS") == 0, problem(made))
operator.push(sites, "shop", ROOM, exports=[{**exports[0], "revocations": {app: int(time.time())}}] + api)
arrive("the activation is revoked", 0)
operator.push(sites, "shop", ROOM, exports=exports + api)
arrive("the revocation is lifted", 3)
operator.push(sites, "app", ROOM, **mine)
arrive("the import is removed", 0)
done()
