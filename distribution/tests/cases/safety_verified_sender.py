"""With verified_sender, a message has its true sender or none. False headers are sent in each spelling, by each protocol and from each kind of peer,
and are looked for at every server that enforces the rule. safety_message_origin has the chains of imports and the server's own messages."""
# case: gate=always seconds=30 cpu=38 needs=reference,curl,nats

import base64
import contextlib
import json
import os
import re
import socket
import subprocess

from http_lib import API, CLI, curl, nats
from parity_lib import SECOND, Js, until
from peer import Server, check, done, free_port

FALSE = {"Natrium-Sender": "forged", "Natrium-Sender-Account": "forged"}
LINES = ("Natrium-Sender: forged", "natrium-sender-account:forged", " NATRIUM-SENDER : forged", "A: b\nNatrium-Sender: forged",
         "A: b\rNatrium-Sender: forged", "Natrium-Sender\0: forged", "Natrium-Sender: forged\r\n\r\nNatrium-Sender: forged")
BLOCKS = [*(f"NATS/1.0\r\n{line}\r\n\r\n" for line in LINES), "NATS/1.0..Natrium-Sender: forged\r\n\r\n"]
PLACES = ("near", "route", "gateway", "trusted", "untrusted")
TRUE = [("Natrium-Sender", "ann"), ("Natrium-Sender-Account", "SHOP")]


def config(name, *, is_on=True):
    def at(port):
        return f'"127.0.0.1:{ports[port]}"'

    users = ", ".join(f"{{user: {user}, password: x}}" for user in ("ann", "bob", "trusted", "untrusted"))
    lines = [f'server_name: {name}, server_tags: [{name}], listen: "127.0.0.1:@PORT@"', f"accounts {{ SHOP {{ jetstream: enabled, users: [{users}] }} }}"]
    if is_on:
        trust = f"trusted_leaf_users: [trusted], trust_remotes: {name == 'trusted'}"
        lines.append(f'verified_sender: [{{account: SHOP, subjects: ["orders.>"], {trust}}}]')
    if "trusted" in name:
        return "\n".join([*lines, f'leafnodes {{ remotes: [{{url: "nats://{name}:x@127.0.0.1:{ports["leaf"]}", account: SHOP}}] }}'])
    own, other, peer = ("west", "east", "near") if name == "gateway" else ("east", "west", "gateway")
    url = f"nats://127.0.0.1:{ports[peer + ' gateway']}"
    if name != "reference":  # or the gateway could pick it as its way in
        lines.append(f'gateway {{ name: {own}, listen: {at(name + " gateway")}, gateways: [{{name: {other}, url: "{url}"}}] }}')
    if own == "east":
        lines.append(f'cluster {{ name: east, listen: {at(name)}, routes: ["nats://127.0.0.1:{ports["near"]}", "nats://127.0.0.1:{ports["route"]}"] }}')
    if name in ("near", "route"):
        lines.append('jetstream { store_dir: "@DIR@/store" }')
    if name == "near":
        lines += [API, f"leafnodes {{ listen: {at('leaf')} }}, mqtt {{ listen: {at('mqtt')} }}, websocket {{ listen: {at('ws')}, no_tls: true }}"]
    return "\n".join(lines)


def login(place, user):
    return Js(servers[place], {"user": user, "pass": "x"})


def sender(message):
    headers = re.sub(r"\r\nNmqtt-User:[^\r]*", "", message["headers"].decode())  # only MQTT subscribers get these as properties
    return "forged" if "forged" in headers else re.findall(r"\r\n(Natrium-Sender[\w-]*): (.*?)(?=\r\n)", headers)


def senders_at(place, subject, count=1, seconds=20):
    """The senders of the next messages on a subject; messages on others are dropped."""
    watcher, sid = watchers[place]
    found = []
    while len(found) < count and (got := watcher.take(sid, 1, seconds)):
        found += [sender(message) for message in got if message["subject"] == subject]
    return found


def expect(what, subject, wanted, *, count=1, source="near"):
    places = [place for place in PLACES if (source, place) != ("reference", "gateway")]
    found = {place: senders_at(place, subject, count) for place in places}
    is_kept = {place: place == source or "untrusted" not in (place, source) for place in places}
    wrong = {place: found[place] for place in places if found[place] != [wanted if is_kept[place] else []] * count}
    check(what, not wrong, wrong or "")


def probe(source, place):
    publishers[source].pub("orders.probe." + source, "", None, FALSE)
    return senders_at(place, "orders.probe." + source, seconds=0.3)


def text(value):
    return len(value).to_bytes(2, "big") + value.encode()


def packet(first, body):
    return bytes([first, *([len(body) % 128 | 128, len(body) // 128] if len(body) > 127 else [len(body)])]) + body


def false_properties(more=b""):
    """The second is escaped in the message's headers, because of its blank."""
    fields = more + b"".join(b"\x26" + text("Natrium-Sender") + text(value) for value in ("forged", "forged "))
    return bytes([len(fields)]) + fields


def mqtt(name, will=b""):
    device = socket.create_connection(("127.0.0.1", ports["mqtt"]), timeout=30)
    lasting = b"\x05\x11\0\0\x0f\0"
    device.sendall(packet(0x10, text("MQTT") + bytes([5, 0xC6 if will else 0xC2, 0, 0]) + lasting + text(name) + will + text("ann") + text("x")))
    assert device.recv(256)[3] == 0
    return device


def seen_by_device(topic):
    with mqtt("reader") as device:
        device.sendall(packet(0x82, b"\0\1\0" + text(topic) + b"\0"))
        got = b""
        while b"END" not in got:
            got += device.recv(4096) or b"END"
    return text("Natrium-Sender") + text("ann") in got and b"forged" not in got


def by_mqtt():
    with mqtt("device") as device:
        for qos in range(3):
            device.sendall(packet(0x31 | qos << 1, text(f"orders/qos{qos}") + (b"\0\1" if qos else b"") + false_properties() + b"END"))
            if qos and device.recv(16)[0] == 0x50:
                device.sendall(packet(0x62, b"\0\1"))
            check(f"an MQTT subscriber sees the sender of QoS {qos}", seen_by_device(f"orders/qos{qos}"))
            expect(f"MQTT with QoS {qos}", f"orders.qos{qos}", TRUE)
    for name, delay in (("will", 0), ("delayed", 1)):
        mqtt(name, false_properties(b"\x18" + delay.to_bytes(4, "big")) + text("orders/" + name) + text("")).close()
        expect(f"a will with a delay of {delay} s", "orders." + name, TRUE)
    for name, wanted in (("recorded", TRUE), ("rewritten", [])):
        records = bob.listen("$MQTT.sess.>")
        bob.flush()
        mqtt(name, false_properties(b"\x18\0\0\x0e\0") + text("orders/" + name) + text("")).close()
        record = next(each for each in iter(lambda sid=records: bob.take(sid)[0], None) if is_left(each, name))
        if not wanted:
            assert "seq" in bob.ask(record["subject"], record["data"].decode(), dict(TRUE))
        mqtt(name).close()  # a clean start publishes the will of the record
        expect(f"a will that was {name}", "orders." + name, wanted)


def is_left(record, name):
    session = json.loads(record["data"] or "{}")
    return session.get("id") == name and not session.get("server")


def by_streams():
    ann.ask("orders.kept.1", "", FALSE)
    expect("republishing", "copy.1", TRUE)
    stored = bob.api("STREAM.MSG.GET.KEPT", {"seq": 1})["message"]
    check("a stream stores the sender", sender({"headers": base64.b64decode(stored["hdrs"])}) == TRUE)
    bob.stream("DEAD", subjects=["dead.>"], republish={"src": ">", "dest": "letter.>"})
    bob.consumer("KEPT", "C", max_deliver=1, ack_wait=SECOND // 10, filter_subject="orders.kept.1", metadata={"natrium.dead_letter": "DEAD"})
    bob.pull("KEPT", "C", batch=2)
    until(lambda: bob.state("DEAD").get("messages"), 1)
    stored = bob.api("STREAM.MSG.GET.DEAD", {"seq": 1})["message"]
    check("a dead letter keeps the sender", sender({"headers": base64.b64decode(stored["hdrs"])}) == TRUE)
    due = {"Nats-Schedule": "@at 2020-01-01T00:00:00Z", "Nats-Schedule-Target": "orders.kept.due", **FALSE}
    ann.ask("orders.kept.plan", "", due)
    expect("a schedule", "copy.due", TRUE)
    bob.ask("orders.kept.plan", "", {**due, "Nats-Schedule-Source": "orders.kept.1"})
    expect("a schedule that samples the message of another user", "copy.due", [])


ports = {name: free_port() for name in (*PLACES, *(name + " gateway" for name in PLACES), "reference", "leaf", "mqtt", "ws")}
with contextlib.ExitStack() as stack:
    servers = {name: stack.enter_context(Server(config(name))) for name in PLACES}
    ann, bob = login("near", "ann"), login("near", "bob")
    kept = {"subjects": ["orders.kept.*"], "allow_msg_schedules": True, "republish": {"src": "orders.kept.*", "dest": "copy.{{wildcard(1)}}"}}
    assert until(lambda: bob.stream("KEPT", placement={"tags": ["route"]}, **kept).get("error"), None, 60) is None
    publishers = {place: login(place, "ann") for place in PLACES}
    watchers = {place: (client := login(place, "bob"), client.listen(">")) for place in PLACES}
    assert all(until(lambda pair=(source, place): len(probe(*pair)), 1, 60) for source in PLACES for place in PLACES)
    check("no peer that enforces the rule is warned of", not any("does not enforce" in server.log() for server in servers.values()))
    check("both ends of an untrusted leaf node say why it has no senders",
          until(lambda: "set trusted_leaf_users" in servers["near"].log() and "set trust_remotes" in servers["untrusted"].log(), True))

    servers["reference"] = stack.enter_context(Server(config("reference", is_on=False), exe=os.environ["NATS_REFERENCE"]))
    publishers["reference"] = login("reference", "ann")
    assert all(until(lambda place=place: len(probe("reference", place)), 1, 60) for place in PLACES if place != "gateway")
    check("nats-server is warned of", until(lambda: "Route peer does not enforce verified_sender" in servers["near"].log(), True))
    for source, publisher in publishers.items():
        for subject, wanted in (("orders.new", [] if source == "reference" else TRUE), ("other", [])):
            publisher.send("".join(f"HPUB {subject} {len(block)} {len(block)}\r\n{block}\r\n" * 3 for block in BLOCKS))
            expect(f"each spelling on {subject} from {source}", subject, wanted, count=3 * len(BLOCKS), source=source)

    publishers["reference"].send("PUB orders.kept.a\rNatrium-Sender:forged 0\r\n\r\n" * 100 + "PUB orders.behind 0\r\n\r\n")
    expect("a message behind subjects with a line end", "orders.behind", [], source="reference")
    check("those are dropped with a warning", bob.state("KEPT")["messages"] == 0 and until(lambda: "line end" in servers["route"].log(), True))

    login_of_ann = ("--user", "ann", "--password", "x")
    nats(servers["near"].port, *login_of_ann, "pub", "orders.cli", "x", "-H", "Natrium-Sender:forged")
    expect("the CLI", "orders.cli", TRUE)
    subprocess.run([CLI, "--no-context", "-s", f"ws://127.0.0.1:{ports['ws']}", *login_of_ann, "pub", "orders.ws", "x", "-H", "Natrium-Sender:forged"],
                   check=True, capture_output=True)
    expect("WebSocket", "orders.ws", TRUE)
    curl(servers["near"].ws, "publish/orders.http", "-u", "ann:x", "-H", "Nats-Header-Natrium-Sender: forged", "-d", "x")
    expect("HTTP", "orders.http", TRUE)
    by_mqtt()
    by_streams()

    for source in ("gateway", "trusted", "route"):
        for is_on in (False, True):
            servers[source].write("server.conf", config(source, is_on=is_on))
            assert servers[source].reload()
            publishers[source].pub("orders.reloaded", "", None, FALSE)
            found = senders_at("near", "orders.reloaded")
            check(f"the first message after a reload has switched {source} {'on' if is_on else 'off'}", found == [[]] or (is_on and found == [TRUE]), found)
        check(f"{source} is trusted again", until(lambda source=source: probe(source, "near"), [TRUE]) == [TRUE])
done()
