"""Deny rules hold for stored messages without an option, wherever the stream is, and cost nothing where they do not overlap.

The peer that does not know them is the nats-server in NATS_REFERENCE; that may also be an earlier release of Natrium.
"""
# case: gate=release seconds=45 cpu=35 needs=reference

import json
import os

import peer
from cluster_lib import SECOND, Cluster, port, until
from edge_lib import Mqtt
from peer import check, done
from reads_lib import User, allowed, fill, refused, same

ACCOUNTS = """accounts {
  APP {
    jetstream: enabled
    exports: [{service: "$JS.API.>", response_type: stream}]
    users: [{user: app, password: p}
            {user: carol, password: p, permissions: {subscribe: {deny: "users.bob.>"}}}
            {user: ops, password: p, permissions: {subscribe: {deny: ["$SYS.>", "_INBOX.admin.>"]}}}]
  }
  OTHER {
    imports: [{service: {account: APP, subject: "$JS.API.>"}, to: "APP.API.>"}]
    users: [{user: guest, password: p, permissions: {subscribe: {deny: "users.bob.>"}}}]
  }
  SYS { users: [{user: sys, password: p}] }
}
system_account: SYS
"""
LISTEN = 'listen: "127.0.0.1:@PORT@"\n'
RENAMED = {"name": "USERS", "subject_transforms": [{"src": ">", "dest": "copy.>"}]}
reference, leaf_port, mqtt_port = os.environ["NATS_REFERENCE"], port(), port()
cluster = Cluster(ACCOUNTS, "domain: hub", start=False)
cluster.launch("b")
cluster.launch("c")
cluster.accounts += f'leafnodes {{ listen: "127.0.0.1:{leaf_port}" }}\nmqtt {{ listen: "127.0.0.1:{mqtt_port}" }}\n'
cluster.start("a")
a = cluster.running["a"]
admin, carol, ops = User(cluster.running["b"], "app"), User(a, "carol"), User(a, "ops")
fill(admin, 3)
check("the leader is another server than the users'", admin.lead("c", "USERS"))


def reads_only_alice(who: str, user: User, api: str) -> None:
    same(who + " gets what is not denied", until(lambda: user.first(api + "DIRECT.GET.USERS", {"seq": 1}, None, 1), "of alice", 20), "of alice")
    refused(who + ", a direct get", user.first(api + "DIRECT.GET.USERS", {"seq": 2}))
    refused(who + ", a get", user.insist(api + "STREAM.MSG.GET.USERS", {"seq": 2}))
    refused(who + ", a pull", user.first(api + "CONSUMER.MSG.NEXT.USERS.bob", {"batch": 1}))
    refused(who + ", a backup", user.insist(api + "STREAM.SNAPSHOT.USERS", {"deliver_subject": "to"}))


reads_only_alice("a client", carol, "$JS.API.")
reads_only_alice("an importer", User(a, "guest"), "APP.API.")
allowed("rules that do not overlap: a backup and its restore", ops.stream("OWN", subjects=["own"], num_replicas=3))
ops.put("own")
backup = ops.backup("OWN")
ops.api("STREAM.DELETE.OWN")
same("the restore has the message", carol.restore(backup).get("state", {}).get("messages"), 1)

admin.stream("OLD", subjects=["old"], sources=[{"name": "USERS"}], num_replicas=1, placement={"cluster": "east"})
until(lambda: admin.state("OLD").get("messages"), 2, 30)
allowed("a stream keeps messages of a former source", admin.edit("OLD", sources=[]))
refused("no backup has them", carol.api("STREAM.SNAPSHOT.OLD", {"deliver_subject": "to"}))
for name in "abc":
    refused(f"no source renames them, asked at {name}", User(cluster.running[name], "carol").stream("LEAK", sources=[{**RENAMED, "name": "OLD"}]))
allowed("a source renames what has none", carol.stream("COPY", sources=[{**RENAMED, "name": "OWN"}]))

device = Mqtt(mqtt_port, "device", user="carol", password="p", patience=40)
device.sub("users/#", 1)
sender = Mqtt(mqtt_port, "sender", user="app", password="p")
sender.pub("users/bob/m", "of bob", 1)
sender.pub("users/carol/m", "of carol", 1)
got = str(device.take(5, 1))
check("a device gets what is not denied", "of carol" in got and "of bob" not in got, got)
refused("nor is the rest in the streams of MQTT", carol.api("STREAM.MSG.GET.$MQTT_msgs", {"last_by_subj": "$MQTT.msgs.users.bob.m"}))
allowed("which others back up", ops.api("STREAM.SNAPSHOT.$MQTT_msgs", {"deliver_subject": "to"}))

route = f'cluster {{ name: east, listen: "127.0.0.1:{port()}", routes: ["nats://127.0.0.1:{cluster.places["c"]["route"]}"] }}'
with peer.Server(f"server_name: d\n{LISTEN}{route}\n{ACCOUNTS}") as plain:
    reads_only_alice("a client of a server without JetStream", User(plain, "carol"), "$JS.API.")


def remote(user: str) -> str:
    return f'leafnodes {{ remotes: [{{url: "nats://{user}:p@127.0.0.1:{leaf_port}"}}] }}\n'


leaf_mqtt = port()
with peer.Server(f'server_name: e\n{LISTEN}{remote("carol")}mqtt {{ listen: "127.0.0.1:{leaf_mqtt}", js_domain: hub }}', exe=reference) as leaf:
    reads_only_alice("an older leaf node", User(leaf, "carol", login=False), "$JS.hub.API.")
with peer.Server(f'server_name: f\n{LISTEN}{remote("ops")}mqtt {{ listen: "127.0.0.1:{leaf_mqtt}", js_domain: hub }}') as leaf:
    until(lambda: User(leaf, "ops", login=False).first("$JS.hub.API.DIRECT.GET.USERS", {"seq": 2}, None, 1), "of bob", 20)
    device = Mqtt(leaf_mqtt, "far", patience=40)
    device.sub("#", 1)
    Mqtt(leaf_mqtt, "near").pub("far/m", "over the link", 1)
    check("a leaf node with a deny rule keeps MQTT sessions at the hub", "over the link" in str(device.take(5, 1)))

with peer.Server(f'server_name: g\n{LISTEN}{remote("ops")}jetstream {{ domain: edge, store_dir: "@DIR@/js" }}', exe=reference) as leaf:
    there = User(leaf, "ops", login=False)
    there.stream("EDGE", subjects=["edge"], allow_direct=True)
    there.put("edge", "far")
    there.consumer("EDGE", "all")
    API = "$JS.edge.API."
    same("an older server answers a direct get", until(lambda: carol.first(API + "DIRECT.GET.EDGE", {"seq": 1}, None, 1), "far", 20), "far")
    same("and a pull", carol.first(API + "CONSUMER.MSG.NEXT.EDGE.all", {"batch": 1}), "far")
    allowed("and a request for a backup", carol.ask(API + "STREAM.SNAPSHOT.EDGE", {"deliver_subject": "to"}))
    allowed("an external source", carol.stream("FROM", sources=[{"name": "EDGE", "external": {"api": API[:-1]}}]))
    same("copies", until(lambda: carol.state("FROM").get("messages"), 1, 30), 1)
    there.stream("TO", mirror={"name": "USERS", "filter_subject": "users.*.x", "external": {"api": "$JS.hub.API"}})
    same("and so does the older server's mirror", until(lambda: there.state("TO").get("messages"), 2, 30), 2)

admin.stream("DROPS", subjects=["drops"])
admin.put("drops", "x", {"Nats-Msg-Id": "of bob"})
admin.pub("drops", "x", None, {"Nats-Expected-Last-Msg-Id": "other"})


def drops() -> str:
    return json.dumps([cluster.http(name, "/varz").get("stream_drops") for name in "abc"])


check("monitoring tells a drop without the header's value", until(lambda: "wrong last msg ID" in drops(), True) and "of bob" not in drops(), drops())
for _ in range(2):
    admin.put("drops", "x", {"Customer": "of bob"})
admin.consumer("DROPS", "keys", opt_start_seq=2, deliver_policy="by_start_sequence", metadata={"natrium.order_by": "header:Customer"})
admin.post("$JS.API.CONSUMER.MSG.NEXT.DROPS.keys", {"batch": 2, "expires": 60 * SECOND})
check("a consumer's info names the key that it waits for", until(lambda: "of bob" in str(admin.info_of("DROPS", "keys")), True))
shown = json.dumps([cluster.replica(name, "DROPS") for name in "abc"])
check("monitoring names only its message", "a key waits for message 2" in shown and "of bob" not in shown)

with open(a.conf) as file:
    text = file.read()
a.write("server.conf", text + "\ncheck_subscribe_denies: false\n")
a.reload()
same("a reload switches the check off", carol.get({"seq": 2}), "of bob")
a.write("server.conf", text.replace('deny: "users.bob.>"', 'deny: "users.alice.>"'))
a.reload()
refused("and on, with new rules", carol.get({"seq": 1}))
done()
