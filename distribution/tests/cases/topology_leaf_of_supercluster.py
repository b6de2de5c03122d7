"""A leaf node with credentials and its own domain hangs on a cluster without the stream, loses it and moves to the other. Copies run both ways."""
# case: gate=search seconds=42 cpu=33 needs=idle

import os
import tempfile
import time

from peer import check, done, note
from topology_lib import ROOM, Key, Operator, Sites, Worker, bucket, count, creds, problem, until, value

operator = Operator()
sites = Sites({"east": "abc", "west": "x"}, jetstream="domain: hub", **operator.mode)
sites.gathered()
app, scoped, user = operator.id("app"), Key("A"), Key("U")
role = {"kind": "user_scope", "key": scoped.public, "role": "site",
        "template": {"subs": -1, "data": -1, "payload": -1, "allowed_connection_types": ["LEAFNODE"]}}
operator.push(sites, "app", ROOM, signing_keys=[role])
with open(path := os.path.join(tempfile.mkdtemp(), "site.creds"), "w") as file:
    file.write(creds(scoped.issue("user", user, "site", issuer_account=app), user))
urls = ", ".join(f'"nats://127.0.0.1:{sites.places[name]["leaf"]}"' for name in "xc")
leaf = sites.leaf(f'{{ urls: [{urls}], no_randomize: true, first_info_timeout: "20s", credentials: "{path}" }}',
                  'server_name: site\njetstream { domain: site, store_dir: "@DIR@/store" }')
reached = sites.http("x", "/gatewayz")["outbound_gateways"]["east"]["connection"]["port"]
entrance = next(name for name in "abc" if sites.places[name]["gateway"] == reached)
hub, site = sites.client(sites.other(entrance)), Worker(leaf, {})  # answers to the hub pass a server that has no client of the account
check("connected to west", until(lambda: sites.http("x", "/leafz").get("leafnodes"), 1, 20) == 1)
time.sleep(2)
check("the hub reaches the leaf node's domain over the gateway", (seen := hub.insist("$JS.site.API.INFO", seconds=5)).get("domain") == "site", problem(seen))
sites.client(entrance).close()
time.sleep(2)
check("also after a client has visited the server at which the gateway ends",
      (seen := hub.insist("$JS.site.API.INFO", seconds=5)).get("domain") == "site", problem(seen))
site.stream("UP", subjects=["up"])
hub.stream("DOWN", subjects=["down"], num_replicas=3)
bucket(hub, "B", num_replicas=3)
hub.stream("ALL", sources=[{"name": "UP", "external": {"api": "$JS.site.API"}}], num_replicas=3)
site.stream("COPY", mirror={"name": "DOWN", "external": {"api": "$JS.hub.API"}})
made = site.ask("$JS.hub.API.STREAM.CREATE.THERE", {"name": "THERE"})
check("a stream that the leaf node's client makes is in the cluster that it hangs on",
      made.get("cluster", {}).get("name") == "west", problem(made) or made["cluster"]["name"])
site.ask("$JS.hub.API.CONSUMER.CREATE.DOWN.work", {"stream_name": "DOWN", "config": {"durable_name": "work", "ack_policy": "explicit"}})
for turn, when in enumerate(("through west", "through east"), 1):
    site.fill_stream("up", 1000, 3000)
    hub.fill_stream("down", 1000, 3000)
    check(f"{when}: both copies", (seen := until(lambda: [count(hub, "ALL"), count(site, "COPY")], [1000 * turn] * 2, 70)) == [1000 * turn] * 2, seen)
    check(f"{when}: put into the hub's bucket", "seq" in (seen := site.ask("$JS.hub.API.$KV.B.k", when)), seen)
    check(f"{when}: get", (seen := until(lambda: value(site, "B", "k", "$JS.hub.API"), when, 3)) == when, seen)
    sid = site.listen(f"to.{turn}")
    site.pub("$JS.hub.API.CONSUMER.MSG.NEXT.DOWN.work", "5", f"to.{turn}")
    got = site.take(sid, 5)
    check(f"{when}: pull and acknowledge",
          len(got) == 5 and all(site.ack(each) for each in got) and hub.info_of("DOWN", "work")["num_ack_pending"] == 0, [each["subject"] for each in got])
    if turn == 1:
        sites.kill("x")
admin = sites.client("a", "sys")
note("peer-remove with the domain in the subject", problem(admin.ask("$JS.hub.API.SERVER.REMOVE", {"peer": "x"}, seconds=4)))
operator.push(sites, "app", ROOM, signing_keys=[role], revocations={user.public: int(time.time())})
check("a revocation closes the leaf node", (seen := until(lambda: sum(sites.http(name, "/leafz").get("leafnodes") for name in "abc"), 0)) == 0, seen)
done()
