"""A server that does not apply read limits reads nothing over a route or a gateway.

It is the nats-server in NATS_REFERENCE; that may also be an earlier release of Natrium.
"""
# case: gate=release seconds=54 cpu=26 needs=reference

import os

import peer
from cluster_lib import Cluster, port, until
from peer import check, done
from reads_lib import ACCOUNTS, OPTION, User, allowed, fill, refused, same

reference = os.environ["NATS_REFERENCE"]
gateways = {name: port() for name in "abc"}
cluster = Cluster(start=False)
for name, number in gateways.items():
    cluster.accounts = ACCOUNTS % OPTION + f'gateway {{ name: east, listen: "127.0.0.1:{number}" }}\n'
    cluster.launch(name)
check("the cluster starts", all(cluster.healthy(name, 90) for name in gateways))
admin = User(cluster.running["a"], "app")
fill(admin, 3)
LINKS = {
    "route": f'cluster {{ name: east, listen: "127.0.0.1:{port()}", routes: ["nats://127.0.0.1:{cluster.places["a"]["route"]}"] }}\n'
             f'gateway {{ name: east, listen: "127.0.0.1:{port()}" }}',
    "gateway": f'gateway {{ name: west, listen: "127.0.0.1:{port()}", gateways: [{{name: east, url: "nats://127.0.0.1:{gateways["a"]}"}}] }}',
}


def settled(user: User, subject: str, body: dict[str, int]) -> str:
    """The first answer that comes from JetStream."""
    until(lambda: user.first(subject, body, None, 1)[:3] in ("503", "no "), False, 30)
    return user.first(subject, body)


for kind, link in LINKS.items():
    with peer.Server(f'server_name: old-{kind}\nlisten: "127.0.0.1:@PORT@"\n{link}\n{ACCOUNTS % ""}', exe=reference) as other:
        user = User(other, "app")
        refused(f"{kind}: a direct get", settled(user, "$JS.API.DIRECT.GET.USERS", {"seq": 1}))
        refused(f"{kind}: a pull", settled(user, "$JS.API.CONSUMER.MSG.NEXT.USERS.bob", {"batch": 1}))
        forged = {"Nats-Request-Info": '{"acc":"APP","natrium_read_limits":true}', "Natrium-Read-Limit": "+> |"}
        refused(f"{kind}: the API", user.insist("$JS.API.STREAM.MSG.GET.USERS", {"seq": 1}, forged))
        allowed(f"{kind}: a publish", user.put("users.bob.mail"))
        sid = user.listen("push." + kind)
        user.put("users.bob.mail")
        admin.consumer("USERS", kind, deliver_subject="push." + kind, ack_policy="none")
        until(lambda name=kind: admin.info_of("USERS", name)["delivered"]["consumer_seq"] > 0, True)
        same(f"{kind}: a push consumer delivers nothing", user.take(sid, 1, 1), [])
with peer.Server(f'server_name: new\nlisten: "127.0.0.1:@PORT@"\n{LINKS["gateway"].replace("west", "north")}\n{ACCOUNTS % OPTION}') as other:
    user = User(other, "alice")
    same("a gateway that applies limits: an own message", settled(user, "$JS.API.CONSUMER.MSG.NEXT.USERS.alice", {"batch": 1}), "of alice")
    refused("a gateway that applies limits: a foreign one", settled(user, "$JS.API.DIRECT.GET.USERS", {"seq": 2}))
done()
