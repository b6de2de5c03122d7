"""In operator mode, clients use another domain through a gateway, and MQTT sessions of one name stay apart. Natrium only."""
# case: gate=release seconds=106 cpu=32

from edge_lib import Mqtt
from peer import check, done
from topology_lib import ROOM, SECOND, Operator, Sites, bucket, count, inbox, port, problem, pull, until, value

WEST = "$JS.west.API"
operator, mqtt = Operator(), {name: port() for name in "axn"}
sites = Sites({"east": "a", "west": "x", "north": "n"}, **operator.mode, start=False, jetstream=lambda name: "domain: " + sites.site(name),
              more=lambda name: f'mqtt {{ listen: "127.0.0.1:{mqtt[name]}", js_domain: {"east" if name == "a" else "west"} }}')
sites.start(*"axn")
check("all servers have the account", until(lambda: operator.push(sites, "app", ROOM), 3, 30) == 3)
east = sites.client("a")

made = east.insist(WEST + ".STREAM.CREATE.JOBS", {"name": "JOBS", "subjects": ["west.jobs"], "retention": "workqueue"})
check("a stream is made where the account has had no client", (seen := problem(made) or made["cluster"]["name"]) == "west", seen)
west = sites.client("x")
east.stream("JOBS", subjects=["east.jobs"], retention="workqueue")
for js, subject in ((east, "east.jobs"), (west, "west.jobs")):
    js.listen("$JS.*.API.CONSUMER.MSG.>")  # onlookers make more subjects cross
    js.listen("$JS.ACK.>")
    js.consumer("JOBS", "work")
    js.fill_stream(subject, 5)
    bucket(js, "B")
check("one server answers", len(seen := east.take(east.post(WEST + ".INFO"), 2, 2)) == 1, seen)
admin = sites.client("a", "sys")
check("a system user reaches the other domain", "10044" in (seen := problem(admin.ask(WEST + ".SERVER.REMOVE", {"peer": "a"}))), seen)
pull(east, "JOBS", "work", 5)
jobs = pull(east, "JOBS", "work", 5, WEST)
check("a worker gets and acknowledges the jobs of west", [each["subject"] for each in jobs if east.ack(each)] == ["west.jobs"] * 5, jobs)
check("only those of east are left", (seen := until(lambda: [count(east, "JOBS"), count(west, "JOBS")], [5, 0], 10)) == [5, 0], seen)

east.put(WEST + ".$KV.B.key", "there")
east.put("$KV.B.key", "here")
check("the buckets are apart", (seen := [value(east, "B", "key"), value(east, "B", "key", WEST)]) == ["here", "there"], seen)
watcher = east.listen(to := inbox())
east.insist(WEST + ".CONSUMER.CREATE.KV_B", {"stream_name": "KV_B", "config": {"deliver_subject": to, "idle_heartbeat": 60 * SECOND}})
check("a watcher gets the other bucket", (seen := [each["data"] for each in east.take(watcher)]) == [b"there"], seen)

west.stream("BULK", subjects=["bulk"])
west.fill_stream("bulk", 500, 20_000)
east.api("STREAM.CREATE.BULK", {"name": "BULK", "mirror": {"name": "BULK", "external": {"api": WEST}}})
check("a mirror of the same name gets past flow control", (seen := until(lambda: count(east, "BULK"), 500, 30)) == 500, seen)


def device(server: str, name: str) -> Mqtt:
    return Mqtt(mqtt[server], name, clean=False, user="app", password=operator.logins["app"]["jwt"])


devices = {"east": device("a", "device"), "west": device("x", "device"), "north, stored in west,": device("n", "visitor")}
for each in devices.values():
    each.sub("news", 2)
sensor = device("a", "sensor")
for qos in (1, 2):
    sensor.pub("news", f"qos{qos}", qos)
for name, each in devices.items():
    check(f"the session in {name} gets each message once", (seen := [one[1] for one in each.take(2)]) == ["qos1", "qos2"], seen)
west.api("STREAM.DELETE.$MQTT_sess")
east.insist(WEST + ".INFO")
sensor.pub("news", "later", 1)
check("east's sessions outlive those of west", (seen := [one[1] for one in devices["east"].take(2)]) == ["later"], seen)
done()
