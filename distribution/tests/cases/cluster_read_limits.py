"""With check_subscribe_permissions, no way to read or redirect stored messages shows a subject that the user may not subscribe to."""
# case: gate=release seconds=30 cpu=25

import base64
import json

import peer
from cluster_lib import SECOND, Cluster, port, problem, until
from edge_lib import Mqtt
from peer import check, done
from reads_lib import ACCOUNTS, OPTION, User, allowed, fill, refused, same

BOB = "users.bob.x"
leaf_port, mqtt_port = port(), port()
cluster = Cluster(ACCOUNTS % OPTION, "domain: hub", start=False)
cluster.launch("b")
cluster.launch("c")
cluster.accounts += f'leafnodes {{ listen: "127.0.0.1:{leaf_port}" }}\nmqtt {{ listen: "127.0.0.1:{mqtt_port}" }}\n'
cluster.start("a")
cluster.accounts = ACCOUNTS % OPTION
a, b = cluster.running["a"], cluster.running["b"]
admin, alice, carol = User(b, "app"), User(a, "alice"), User(a, "carol")
fill(admin, 3)
check("the leader is another server than the users'", admin.lead("c", "USERS"))

# Gets and listings
same("a get of an own subject", alice.get("", "USERS.users.alice.x"), "of alice")
same("a get of an own sequence", alice.get({"seq": 1}), "of alice")
same("a batch of own subjects", alice.get({"batch": 9, "next_by_subj": "users.alice.>"}), "of alice")
same("a get in the domain", alice.first("$JS.hub.API.DIRECT.GET.USERS", {"seq": 1}), "of alice")
allowed("a get by the API", alice.api("STREAM.MSG.GET.USERS", {"seq": 1}))
allowed("a listing of own subjects", alice.api("STREAM.INFO.USERS", {"subjects_filter": "users.alice.>"}))
same("a user without limits", admin.get({"seq": 2}), "of bob")
for name, user in (("allow list", alice), ("deny list", carol)):
    for body in ({"seq": 2}, {"last_by_subj": BOB}, {"LAST_BY_SUBJ": "users.*.x"}, {"seq": 2, "next_by_subj": "users.>"}):
        refused(f"{name}, direct get {body}", user.get(body))
        refused(f"{name}, get {body}", user.api("STREAM.MSG.GET.USERS", body))
    for body in ({"seq": 1, "batch": 9}, {"multi_last": ["users.alice.x", BOB]}, {"start_time": "2000-01-01T00:00:00Z", "batch": 2}):
        refused(f"{name}, direct get {body}", user.get(body))
    refused(f"{name}, a get by subject", user.get("", "USERS." + BOB), BOB)
    refused(f"{name}, a get in the domain", user.first("$JS.hub.API.DIRECT.GET.USERS." + BOB), BOB)
    refused(f"{name}, the API of the domain", user.ask("$JS.hub.API.STREAM.MSG.GET.USERS", {"seq": 2}), "message 2")
    refused(f"{name}, a listing", user.api("STREAM.INFO.USERS", {"subjects_filter": ">"}), ">")
    refused(f"{name}, a backup", user.api("STREAM.SNAPSHOT.USERS", {"deliver_subject": user.inbox + ".b"}))
    refused(f"{name}, a restore", user.api("STREAM.RESTORE.R", {"config": {"name": "R", "subjects": ["own.r"]}, "state": {}}))
for forged in ("+> |", "| +> |", "+>", ""):
    refused(f"a limit of the client's own, '{forged}'", alice.first("$JS.API.DIRECT.GET.USERS", {"seq": 2}, {"Natrium-Read-Limit": forged}))
same("the client's API level still counts", alice.first("$JS.API.DIRECT.GET.USERS", {"seq": 1}, {"Nats-Required-Api-Level": 99})[:3], "412")
inboxes = [alice.post("$JS.API.DIRECT.GET.USERS", {"seq": 2}) for _ in range(50)]
check("nor does a repeated request pass", all(not alice.take(each)[0]["data"] for each in inboxes))
audit = carol.listen("$JS.EVENT.ADVISORY.API")
carol.flush()
User(a, "app").api("STREAM.INFO.USERS")
same("the audit advisory has no response", [json.loads(each["data"])["response"] for each in carol.take(audit)], ["{}"])
carol.send(f"UNSUB {audit}\r\n")

# Consumers
allowed("an own consumer", alice.consumer("USERS", "mine", filter_subjects=["users.alice.x", "users.alice.y"]))
same("a pull from one that somebody else made", alice.next_of("alice"), "of alice")
for config in ({}, {"filter_subject": "users.*.x"}, {"filter_subjects": ["users.alice.x", BOB]}, {"filter_subject": BOB}):
    refused(f"a consumer with {config}", alice.consumer("USERS", "wide", **config), "users.")
    refused(f"an update to {config}", carol.consumer("USERS", "mine", **config), "users.")
refused("an ephemeral consumer", alice.api("CONSUMER.CREATE.USERS", {"stream_name": "USERS", "config": {}}), "users.>")
refused("taking a consumer over", alice.consumer("USERS", "bob", filter_subject="users.alice.>"), "users.bob.>")
refused("a foreign deliver subject", alice.consumer("USERS", "p", filter_subject="users.alice.>", deliver_subject="far"), "far")
refused("a pull from Bob's consumer", alice.next_of("bob"), "users.bob.>")
refused("+NXT", alice.first("$JS.ACK.USERS.bob.1.99.99.1.0", "+NXT"), "users.bob.>")
for verb in ("INFO.USERS.bob", "RESET.USERS.bob", "PAUSE.USERS.bob", "DELETE.USERS.bob", "LIST.USERS"):
    refused(verb, alice.api("CONSUMER." + verb), "users.bob.>")
same("Bob's consumer has delivered nothing", admin.info_of("USERS", "bob")["delivered"]["consumer_seq"], 0)
shared = alice.listen("shared.all")
alice.flush()
admin.consumer("USERS", "push", deliver_subject="shared.all", ack_policy="none")
admin.put("users.alice.last", "last")
same("a push consumer of all subjects shows only her own", [each["data"] for each in alice.take(shared, 2)], [b"of alice", b"last"])
admin.consumer("USERS", "grows", filter_subject="users.alice.new", ack_policy="none")
waiting = alice.listen(alice.inbox + ".w.1")
alice.pub("$JS.API.CONSUMER.MSG.NEXT.USERS.grows", json.dumps({"batch": 9, "expires": 20 * SECOND}), alice.inbox + ".w.1")
until(lambda: admin.info_of("USERS", "grows")["num_waiting"], 1)
admin.consumer("USERS", "grows", filter_subject="users.*.new", ack_policy="none")
admin.put("users.bob.new", "of bob")
admin.put("users.alice.new", "new")
same("a waiting pull gets nothing of a widened filter", [each["data"] for each in alice.take(waiting)], [b"new"])

# Streams that copy, rename or republish
origin = {"name": "USERS", "filter_subject": "users.alice.>"}
allowed("an own stream", alice.stream("OWN", subjects=["own.x"], republish={"src": "own.x", "dest": "shared.x"}))
allowed("a consumer without a filter on it", alice.consumer("OWN", "all"))
allowed("a mirror of own subjects", alice.stream("COPY", mirror=origin))
same("which copies them", until(lambda: alice.state("COPY").get("messages"), 3, 20), 3)
refused("dead letters of more than own subjects", alice.consumer("OWN", "dead", metadata={"natrium.dead_letter": "USERS"}))
for config in ({"mirror": {"name": "USERS"}}, {"sources": [origin, {"name": "USERS", "filter_subject": BOB}]},
               {"sources": [{"name": "USERS", "subject_transforms": [{"src": "users.bob.>", "dest": "own.>"}]}]},
               {"mirror": {**origin, "external": {"api": "$JS.hub.API"}}},
               {"sources": [{"name": "USERS", "consumer": {"name": "push", "deliver_subject": "shared.all"}}]},
               {"subjects": ["_IN.app.>"]}, {"subjects": ["own.y"], "republish": {"src": ">", "dest": "shared.>"}},
               {"subjects": ["own.y"], "subject_transform": {"src": ">", "dest": "own.>"}}):
    refused(f"a stream with {config}", alice.stream("LEAK", **config))
refused("an update of a stream with foreign subjects", alice.stream("USERS", "UPDATE", subjects=["users.alice.>"]), "users.>")
wanted = {"name": "LEAK", "mirror": {"name": "USERS"}}
alice.pub("$JS.API.STREAM.CREATE.LEAK", json.dumps(wanted))
alice.api("STREAM.INFO.OWN")
same("nor without a reply subject", problem(admin.api("STREAM.INFO.LEAK"))[:5], "10059")

# Publishes that read
schedule = {"Nats-Schedule": "@every 1h", "Nats-Schedule-Target": "users.alice.t"}
allowed("a schedule with an own source", alice.ask("users.alice.s", "", {**schedule, "Nats-Schedule-Source": "users.alice.x"}))
refused("a schedule with a foreign source", alice.ask("users.alice.s", "", {**schedule, "Nats-Schedule-Source": BOB}), BOB)
admin.stream("COUNT", subjects=["own.count", "count"], allow_msg_counter=True)
same("an own counter", alice.insist("own.count", "", {"Nats-Incr": "+2"}).get("val"), "2")
refused("a foreign counter", alice.ask("count", "", {"Nats-Incr": "+0"}), "count")
allowed("a plain publish to a foreign subject", alice.put("users.bob.mail"))
version = base64.urlsafe_b64encode(b"secret@versions").decode()
admin.stream("OBJ_docs", subjects=["$O.docs.>"], allow_direct=True)
refused("the versions of a denied object", carol.get("", "OBJ_docs.$O.docs.M." + version), "c2VjcmV0")

# MQTT
device = Mqtt(mqtt_port, "device", user="carol", password="p", patience=40)
device.sub("users/#", 1)
sender = Mqtt(mqtt_port, "sender", user="app", password="p")
sender.pub("users/bob/m", "of bob", 1)
sender.pub("users/carol/m", "of carol", 1)
got = str(device.take(5, 1))
check("a device with limits gets its messages with QoS 1", "of carol" in got and "of bob" not in got, got)
refused("the streams of MQTT", carol.consumer("$MQTT_msgs", "c"), "$MQTT")

# Other accounts, a leaf node, a server without JetStream
same("an importer without limits", User(a, "other").first("APP.API.DIRECT.GET.USERS", {"seq": 2}), "of bob")
refused("an importer with limits", User(a, "guest").first("APP.API.DIRECT.GET.USERS", {"seq": 2}))
refused("also by the API", User(a, "guest").ask("APP.API.STREAM.MSG.GET.USERS", {"seq": 2}))
unchecked = User(a, "open")
unchecked.stream("S", subjects=["s"])
unchecked.put("s")
allowed("an account without the option", unchecked.api("STREAM.MSG.GET.S", {"seq": 1}))
with peer.Server(f'listen: "127.0.0.1:@PORT@"\nleafnodes {{ remotes: [{{url: "nats://alice:p@127.0.0.1:{leaf_port}"}}] }}') as leaf:
    behind = User(leaf, "alice", login=False)
    same("a leaf node reads what its user may", until(lambda: behind.first("$JS.hub.API.DIRECT.GET.USERS", {"seq": 1}, None, 1), "of alice", 20), "of alice")
    refused("and nothing else", behind.first("$JS.hub.API.DIRECT.GET.USERS", {"seq": 2}))
    refused("nor by the API", behind.ask("$JS.hub.API.STREAM.MSG.GET.USERS", {"seq": 2}))
    sid = behind.listen("shared.leaf")
    behind.ask("$JS.hub.API.INFO")
    admin.consumer("USERS", "leaf", deliver_subject="shared.leaf", ack_policy="none", filter_subjects=["users.*.x", "users.alice.last"])
    same("nor by a push consumer", [each["data"] for each in behind.take(sid, 2)], [b"of alice", b"last"])
route = f'cluster {{ name: east, listen: "127.0.0.1:{port()}", routes: ["nats://127.0.0.1:{cluster.places["c"]["route"]}"] }}'
with peer.Server(f'server_name: d\nlisten: "127.0.0.1:@PORT@"\n{route}\n{ACCOUNTS % OPTION}') as plain:
    allowed("without JetStream, a user without limits", User(plain, "app").api("STREAM.MSG.GET.USERS", {"seq": 2}))
    allowed("without JetStream, an own message", User(plain, "alice").api("STREAM.MSG.GET.USERS", {"seq": 1}))
    refused("without JetStream, a foreign one", User(plain, "alice").api("STREAM.MSG.GET.USERS", {"seq": 2}))
    refused("without JetStream, a direct get", User(plain, "alice").get({"seq": 2}))


def reload(old: str, new: str) -> None:
    for server in cluster.running.values():
        with open(server.conf) as file:
            text = file.read()
        server.write("server.conf", text.replace(old, new))
        server.reload()


reload('"users.alice.>"', '"users.alice.kept"')
alice.take(shared, 99, 0.3)
admin.put("users.alice.x", "too late")
admin.put("users.alice.kept", "kept")
same("a reload ends deliveries that have begun", [each["data"] for each in alice.take(shared)], [b"kept"])
refused("and pulls", alice.next_of("alice"), "users.alice.>")
reload(OPTION, "check_subscribe_permissions: false")
same("a reload switches the option off", alice.get({"seq": 2}), "of bob")
reload("check_subscribe_permissions: false", OPTION)
refused("and on", alice.get({"seq": 2}))
cluster.kill("c")
refused("a new leader", alice.api("STREAM.MSG.GET.USERS", {"seq": 2}))
done()
