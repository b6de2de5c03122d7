"""Each kind of publisher floods a stream that is slow, stalled or without quorum. Every message is stored, refused or counted. Natrium only."""
# case: gate=always seconds=25 cpu=20 needs=cc part=slow args=slow
# case: gate=release seconds=30 cpu=20 needs=cc part=stalled args=stalled
# case: gate=release seconds=40 cpu=25 needs=cc part=quorum args=quorum

import collections
import contextlib
import os
import signal
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from cluster_lib import ACCOUNTS, Cluster, port, until
from edge_lib import Mqtt
from heap_lib import small_heap
from heap_peers_lib import Http, Leaf, Nats, Route
from peer import Disk, check, done, note
from rig import http_text

FAULT, COUNT, DATA = sys.argv[2], 600, os.urandom(20_000)
MQTT, LEAF, API = port(), port(), port()
STALL_SECONDS = 8
PUBACK_SECONDS = 5 if FAULT == "quorum" else 60  # a deposed leader answers nothing, and a device is not read until it has timed out


def one_way(peer):
    def publish(subject):
        peer.publish([subject] * COUNT, DATA)
        peer.flush()
        return {}
    return publish


def with_reply(peer):
    def publish(subject):
        peer.listen("answers").publish([subject] * COUNT, DATA, "answers")
        answers = collections.Counter()
        peer.sock.settimeout(STALL_SECONDS + 10)
        with contextlib.suppress(OSError):  # a deposed leader answers nothing, since its successor may store the message
            for _ in range(COUNT):
                answers["acknowledged" if b'"error"' not in (data := peer.message().data) and data else "refused"] += 1
        return answers
    return publish


def device(qos):
    thing = Mqtt(MQTT, f"device-{qos}", version=5, user="app", password="p", patience=STALL_SECONDS + 10)

    def publish(subject):
        answers = collections.Counter()
        for _ in range(COUNT):
            thing.sock.settimeout(60)
            thing.pub(subject, DATA, qos, wait=False)
        for _ in range(COUNT if qos else 0):
            if (answer := thing.until(3 + qos)) is None:
                break
            answers["declined" if answer[2:3] >= b"\x80" else "acknowledged"] += 1
        thing.ping()
        return answers
    return publish


def http(subject):
    peer, answers = Http(API, "app"), collections.Counter()
    for _ in range(COUNT):
        peer.begin("/v1/publish/" + subject, DATA)
        answer = peer.getresponse()
        answer.read()
        answers["acknowledged" if answer.status == 204 else "declined"] += 1
    return answers


def watch(subscriber, seen):
    with contextlib.suppress(EOFError, OSError):
        while True:
            seen[subscriber.message().subject] += 1


def drops():
    return {each["stream"]: each["dropped"] for each in cluster.http("a", "/varz")["stream_drops"]["streams"]}


@contextlib.contextmanager
def fault():
    followers = [cluster.running[name] for name in "bc"]
    if FAULT == "quorum":
        [each.send_signal(signal.SIGSTOP) for each in followers]
    else:
        disk.delay(0.3 if FAULT == "slow" else 3600)
    try:
        yield
    finally:
        disk.delay(0)
        [each.send_signal(signal.SIGCONT) for each in followers]


small_heap(128)
disk = Disk()
os.environ.update(disk.variables, NATRIUM_PLUGINS="http")
cluster = Cluster(start=False, accounts=ACCOUNTS % "enabled" + "ping_interval: 1h\n")
cluster.name = "here"
cluster.launch("b")
cluster.launch("c")
cluster.accounts += f"""mqtt {{ listen: "127.0.0.1:{MQTT}", js_api_timeout: "{PUBACK_SECONDS}s" }}
    leafnodes {{ listen: "127.0.0.1:{LEAF}" }}
    http_api {{ listen: "127.0.0.1:{API}" }}"""
cluster.start("a")
js, place = cluster.client("a"), cluster.places["a"]

# The name of each row is also that of its stream and subject. The last two kinds of publisher cannot wait.
relay = Nats(place["port"], "app")
ROWS = {
    "nats": one_way(Nats(place["port"], "app")),
    "request": with_reply(Nats(place["port"], "app")),
    "qos0": device(0),
    "qos1": device(1),
    "qos2": device(2),
    "http": http,
    "leaf": one_way(Leaf(LEAF, "site", "app")),
    "route": one_way(Route(place["route"], "far", "APP")),
    "republished": lambda _: one_way(relay)("relay"),
}
js.stream("relay", storage="memory", max_msgs=1, placement={"tags": ["a"]}, republish={"src": "relay", "dest": "republished"})
for row in ROWS:
    js.stream(row, **({"num_replicas": 3} if FAULT == "quorum" else {"placement": {"tags": ["a"]}}))
    js.lead("a", row) if FAULT == "quorum" else None
reached = collections.Counter()
watcher, bystander = Nats(place["port"], "app"), Nats(place["port"], "app").listen("echo")
[watcher.listen(row) for row in ROWS]
threading.Thread(target=watch, args=(watcher, reached), daemon=True).start()

with ThreadPoolExecutor(len(ROWS)) as pool:
    with fault():
        floods = {"route": pool.submit(ROWS["route"], "route")}
        if FAULT == "quorum":  # it must arrive within the lease, because a deposed leader counts only its own clients' messages
            floods["route"].result()
        floods |= {row: pool.submit(publish, row) for row, publish in ROWS.items() if row != "route"}
        end, slowest = time.monotonic() + STALL_SECONDS, 0.0
        while time.monotonic() < end:
            began = time.monotonic()
            bystander.publish(["echo"], b"ping")
            bystander.expect(1, b"ping")
            slowest = max(slowest, time.monotonic() - began)
            time.sleep(0.05)
        note("the slowest round trip of an unrelated client, in seconds", round(slowest, 2))
        check("an unrelated client does not wait for the streams", slowest < 2)
        if FAULT == "stalled":
            check("publishers go on while the disk hangs", all(floods[row].done() for row in ("nats", "qos0", "leaf", "route")))
            check("drops show while the disk hangs", drops().get("nats", 0) > 0, drops())
    answers = {row: collections.Counter(flood.result()) for row, flood in floods.items()}


def balance(row):
    """What has reached the stream, less what is stored, refused or counted."""
    return reached[row] - js.state(row).get("messages", 0) - answers[row]["refused"] - drops().get(row, 0)


for row, told in answers.items():
    if FAULT == "quorum":  # a message in doubt is counted although it may be stored
        until(lambda row=row: "messages" in js.state(row), True, 40)
    else:
        check(f"{row}: all is stored, refused or counted", until(lambda row=row: balance(row), 0, 30) == 0, balance(row))
    stored, dropped = js.state(row)["messages"], drops().get(row, 0)
    note(row, {"reached": reached[row], "stored": stored, "dropped": dropped, **told})
    # MQTT closes a client whose publishes its own stream cannot take, which refuses the rest.
    check(f"{row}: the server has read all", reached[row] == COUNT or FAULT != "slow" and row in ("qos1", "qos2"))
    if FAULT == "quorum" and row != "request":
        check(f"{row}: all is stored or counted", until(lambda row=row: balance(row) <= 0, True, 10), balance(row))
    else:
        check(f"{row}: what is acknowledged is stored", told["acknowledged"] <= stored)
    if FAULT == "slow" and row not in ("request", "route", "republished"):
        check(f"{row}: the publisher has waited", stored == COUNT and not told["declined"])
    if dropped:
        check(f"{row}: the log names the stream", cluster.running["a"].wait_for(f'messages for stream "{row}" of account "APP"'))
        metrics = http_text(place["http"], "/metrics").splitlines()
        check(f"{row}: so does a metric", any("stream_dropped_messages" in line and f'"{row}"' in line for line in metrics))
overdraft = until(lambda: cluster.http("a", "/varz")["memory_budget"]["shares"]["overdraft"]["used"], 0, 10)
check("the memory is given back", overdraft == 0, overdraft)
done()
