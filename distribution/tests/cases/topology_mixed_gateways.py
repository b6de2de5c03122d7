"""Relayed accounts and a leaf cluster on two clusters, beside a cluster of the server in NATS_REFERENCE, which may be an earlier Natrium."""
# case: gate=release seconds=43 cpu=11 needs=reference

import os
import tempfile
import time

import peer
from peer import Key, check, done
from topology_lib import Operator, Sites, Worker, creds, port, until

reference = os.environ["NATS_REFERENCE"]


class MixedSites(Sites):
    """Server o is the other implementation."""

    def spawn(self, place: dict, config: str) -> peer.Server:
        return peer.Server(config, folder=place["dir"], port=place["port"], ready=False, exe=reference if place is self.place("o") else None)


def gateways() -> list[int]:
    """The IDs of all outbound gateway connections."""
    return sorted(each["connection"]["cid"] for name in "axyo" for each in sites.http(name, "/gatewayz").get("outbound_gateways", {}).values())


operator = Operator()
sites = MixedSites({"east": "a", "west": "xy", "other": "o"}, jetstream=None, **operator.mode)
check("all gateways connect", until(lambda: len(gateways()), 8, 40) == 8)
check("the account is pushed", until(lambda: operator.push(sites, "app"), 4, 30) == 4)
connected = gateways()
behind = next(name for name in "xy" if "other" not in sites.http(name, "/gatewayz").get("inbound_gateways", {}))
user = Key("U")
with open(path := os.path.join(tempfile.mkdtemp(), "site.creds"), "w") as file:
    file.write(creds(operator.keys["app"].user(user, "site"), user))
routes = [port(), port()]
clients = {name: sites.client(name) for name in ("o", behind)}
for n, hub in enumerate(("a", behind)):
    clients[f"leaf{n}"] = Worker(sites.leaf(f'{{ url: "nats://127.0.0.1:{sites.places[hub]["leaf"]}", credentials: "{path}" }}',
                                            f'cluster {{ name: site, listen: "127.0.0.1:{routes[n]}", routes: ["nats://127.0.0.1:{routes[0]}"] }}'), {})
for name, client in clients.items():
    client.sub("news", "news")
    client.sub(f"ask.{name} workers", "ask")
    client.flush()
time.sleep(5)
for name, sender in clients.items():
    for _ in range(10):
        sender.pub("news", "x")
    time.sleep(1)
    seen = {each: len(client.take("news", 1000, 0.3)) for each, client in clients.items()}
    check(f"10 from {name}", set(seen.values()) == {10}, seen)
    for other, responder in clients.items():
        asked = sender.post("ask." + other, "x")
        for request in responder.take("ask"):
            responder.pub(request["reply"], "answer")
        answers = [each["data"] for each in sender.take(asked) + sender.take(asked, 1, 0.2)]
        check(f"{other} answers {name} once", answers == [b"answer"], answers)
check("no gateway was closed", gateways() == connected)
done()
