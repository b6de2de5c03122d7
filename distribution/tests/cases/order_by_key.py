"""A consumer with natrium.order_by keeps each key's order through kills, backups, purges, updates and leader changes."""
# case: gate=release seconds=30 cpu=25

import os
import signal
import time

from cluster_lib import SECOND, Cluster, Worker, numbered, port, problem, sequences
from parity_lib import SINGLE, until
from peer import Server, check, done
from rig import http_text

BY_SUBJECT = {"natrium.order_by": "subject"}
HOUR = 3600 * SECOND


def fetch(js, stream, name="C"):
    return {each["seq"]: each for each in js.fetch(stream, name, seconds=0.4)}


def expect(what, got, wanted):
    check(what, sorted(got) == wanted, sorted(got))
    return got


def counts(js, stream):
    info = js.info_of(stream, "C")
    return info["num_pending"], info["num_ack_pending"], info["ack_floor"]["stream_seq"]


def fill(js, stream, keys, config=None, consumer=None):
    js.stream(stream, subjects=[stream + ".*"], **config or {})
    answer = js.consumer(stream, "C", **{"ack_wait": HOUR, "metadata": BY_SUBJECT, **(consumer or {})})
    assert not problem(answer), answer
    for key in keys:
        js.put(f"{stream}.{key}", headers={"Key": key})


def through(what, js, stream, disturb, **config):
    """Messages 1 to 6 have the keys a a b a b c."""
    fill(js, stream, "aababc", config)
    first = expect(f"{what}: the first of each key", fetch(js, stream), [1, 3, 6])
    js.ack(first[3])
    js.ack(first[6])
    js = disturb()
    check(f"{what}: num_pending, num_ack_pending, floor", counts(js, stream) == (3, 1, 0), counts(js, stream))
    js.ack(expect(f"{what}: only b goes on", fetch(js, stream), [5])[5])
    js.ack(first[1], "-NAK")
    for sequence in (1, 2, 4):
        js.ack(expect(f"{what}: a goes on one by one", fetch(js, stream), [sequence])[sequence])
    check(f"{what}: all is acknowledged", counts(js, stream) == (0, 0, 6), counts(js, stream))
    left = 6 if config.get("retention", "limits") == "limits" else 0
    check(f"{what}: the stream keeps {left}", until(lambda: js.state(stream)["messages"], left) == left)
    return js


monitor = port()
conf = SINGLE + f'http: "127.0.0.1:{monitor}"\n'
server = Server(conf)
js = Worker(server, None)


def kill():
    global server
    server.stop(signal.SIGKILL)
    os.remove(server.log_path)
    server = Server(conf, folder=server.dir)
    return Worker(server, None)


def restore(stream):
    backup = js.backup(stream)
    js.api("STREAM.DELETE." + stream)
    assert not problem(answer := js.restore(backup)), answer
    return js


try:
    for retention in ("limits", "interest", "workqueue"):
        js = through(f"{retention}, killed", js, "K" + retention, kill, retention=retention)
        js = through(f"{retention}, restored", js, "B" + retention, lambda retention=retention: restore("B" + retention), retention=retention)

    fill(js, "BAD", "")
    for why, config in {
        "must be subject": {"metadata": {"natrium.order_by": "token:0"}},
        "no subject of the consumer has": {"metadata": {"natrium.order_by": "token:3"}},
        "must be from 1": {"metadata": {**BY_SUBJECT, "natrium.look_ahead": "0"}},
        "requires natrium.order_by": {"metadata": {"natrium.look_ahead": "5"}},
        "ack_policy explicit": {"metadata": BY_SUBJECT, "ack_policy": "all"},
    }.items():
        check(f"rejected: {why}", why in (said := problem(js.consumer("BAD", "D", **config))), said)

    fill(js, "FULL", "aaaab", consumer={"metadata": {"natrium.order_by": "header:key", "natrium.look_ahead": "2"}})
    expect("a full look-ahead stops other keys", fetch(js, "FULL"), [1])
    said = js.info_of("FULL", "C")["delivered"].get("waits_for", "")
    check("waits_for names the key", 'look_ahead is full: key "a" waits for message 1' in said, said)
    held = [line for line in http_text(monitor, "/metrics", 20).splitlines() if line.startswith("jetstream_consumer_order_held") and '"FULL"' in line]
    check("the metrics count what is held", len(held) == 1 and float(held[0].split()[-1]) == 2, held)
    js.consumer("FULL", "C", ack_wait=HOUR, metadata={"natrium.order_by": "header:key", "natrium.look_ahead": "3"})
    expect("a larger one lets them go", fetch(js, "FULL"), [5])
    js.api("STREAM.MSG.DELETE.FULL", {"seq": 1})
    expect("a deletion frees the key", fetch(js, "FULL"), [2])
    js.api("STREAM.PURGE.FULL", {"seq": 4})
    expect("so does a purge", fetch(js, "FULL"), [4])

    fill(js, "OFF", "aaa")
    fetch(js, "OFF")
    js.consumer("OFF", "C", ack_wait=HOUR)
    got = js.fetch("OFF", "C", seconds=0.4)
    check("switched off, what was held comes in order", [(each["seq"], each["deliveries"]) for each in got] == [(2, 1), (3, 1)], sequences(got))

    fill(js, "NOW", "aa")
    inbox = js.listen("now")
    js.pub(fetch(js, "NOW")[1]["reply"], "+ACK")
    js.pub("$JS.API.CONSUMER.MSG.NEXT.NOW.C", '{"no_wait": true}', "now")
    got = js.take(inbox)
    check("a pull without waiting gets what an ack has just freed", got and got[0]["reply"] and numbered(got[0])["seq"] == 2)
    js = kill()
    js.pub(got[0]["reply"], "-NAK")
    expect("after a kill the acknowledged one does not follow its successor", fetch(js, "NOW"), [2])

    js.stream("DEAD")
    pushed = js.listen("pushed")
    fill(js, "PUSH", "aab", consumer={"deliver_subject": "pushed", "metadata": {**BY_SUBJECT, "natrium.dead_letter": "DEAD"}})
    got = [numbered(each) for each in js.take(pushed, 3, 1)]
    check("a push consumer keeps the order", sequences(got) == [1, 3], sequences(got))
    js.ack(got[0], "+TERM")
    check("a stored dead letter frees the key", [numbered(each)["seq"] for each in js.take(pushed)] == [2] and js.state("DEAD")["messages"] == 1)
finally:
    server.stop()

cluster = Cluster()


def kill_leader(stream):
    leader = cluster.client().leader(stream)
    cluster.kill(leader)
    cluster.start(leader)
    return cluster.client()


def scale(stream, replicas):
    client = cluster.client()
    assert client.scale(stream, replicas)
    time.sleep(0.5)
    return client


through("R3, leader killed", cluster.client(), "R", lambda: kill_leader("R"), num_replicas=3, retention="workqueue")
through("scaled up", cluster.client(), "UP", lambda: scale("UP", 3))
through("scaled down", cluster.client(), "DOWN", lambda: scale("DOWN", 1), num_replicas=3)
done()
