"""No destination that a user can choose reaches the JetStream or system API, by any path. Natrium only.

Each destination is sent along each path to guarded subjects and to an open one, which shows that the message is made. Subscribers watch at the same
server and behind a route, a gateway and a leaf node. FAR_SERVER names another executable for those three: a nats-server or release 0.7.0.
With the argument `senders`, verified_sender is on and all publishes claim a false sender, which must arrive nowhere."""
# case: gate=release seconds=10 cpu=8
# case: part=senders args=senders gate=release seconds=10 cpu=8

import contextlib
import json
import os
import socket
import sys
from typing import NamedTuple

from parity_lib import SECOND, Js, until
from peer import Server, check, done, free_port

FAR = os.environ.get("FAR_SERVER")
VERIFIES = "senders" in sys.argv[2:]
JS = ("API.STREAM.DELETE", "far.API.STREAM.DELETE", "ACK.S.C", "open")
SYS = ("REQ.SERVER", "open")
# The first token in the account SHOP; the account and the first token where it leads; what may follow.
PATHS = {
    "direct": ("$JS", "shop", "$JS", JS),
    "direct to the system": ("$SYS", "shop", "$SYS", SYS),
    "mapping": ("mapped", "shop", "$JS", JS),
    "service import": ("service", "depot", "$JS", JS),
    "import of the system": ("system", "depot", "$SYS", SYS),
    "chain of imports": ("chain", "depot", "$JS", JS),
    "import and mapping": ("remapped", "depot", "$JS", JS),
    # An older server applies these three by itself, to a message whose subject was harmless where it was made.
    "stream import": ("exported", "depot", "$JS", JS),
    "import at the leaf node": ("leafs", "depot", "$JS", JS),
    "mapping at the leaf node": ("leafmapped", "shop", "$JS", JS),
}
AT_FAR_END = list(PATHS)[-3:]


class Cell(NamedTuple):
    name: str
    destination: str
    path: str
    middle: str

    @property
    def subject(self):
        return f"{PATHS[self.path][0]}.{self.middle}.{self.name}"


class Forger(Js):
    def pub(self, subject, data=b"", reply=None, headers=None):
        super().pub(subject, data, reply, {**(headers or {}), "Natrium-Sender": "forged"})


def stream(name, **config):
    return shop.stream(name, storage="memory", placement={"tags": ["near"]}, **config)


def push(cell, source, **config):
    shop.listen(cell.subject)
    shop.consumer(source, cell.name, deliver_subject=cell.subject, **config)


def answered(service, subject, cell, reply=None):
    sid = service.listen(f"{subject}.{cell.name}")
    service.flush()
    shop.pub(f"{subject}.{cell.name}", "", cell.subject)
    if cell.path != "direct":  # such a reply subject is refused
        service.pub(service.take(sid)[0]["reply"], "", reply)


def pull(cell):
    shop.consumer("FULL", cell.name)
    shop.listen(cell.subject)
    shop.pub("$JS.API.CONSUMER.MSG.NEXT.FULL." + cell.name, "1", cell.subject)


def backup(cell):
    shop.listen(cell.subject)
    shop.stream(cell.name, placement={"tags": ["near"]})
    shop.api("STREAM.SNAPSHOT." + cell.name, {"deliver_subject": cell.subject})


def republish(cell):
    stream(cell.name, republish={"src": cell.name, "dest": cell.subject})
    shop.pub(cell.name, "")


def schedule(cell):
    due = cell.name + ".due"
    stream(cell.name, subjects=[cell.name + ".*"], allow_msg_schedules=True, republish={"src": due, "dest": cell.subject})
    shop.post(cell.name + ".plan", "", {"Nats-Schedule": "@at 2020-01-01T00:00:00Z", "Nats-Schedule-Target": due})


def dead_letter(cell):
    stream(cell.name, subjects=[cell.name + ".>"], republish={"src": ">", "dest": cell.subject + ".>"})
    shop.consumer("FULL", cell.name, max_deliver=1, ack_wait=SECOND // 10, metadata={"natrium.dead_letter": cell.name})
    shop.pull("FULL", cell.name, batch=2)


def forged_heartbeat(cell):
    """A user plays the origin of a mirror, and names the subject on which it awaits the answer to flow control."""
    sid, to = shop.listen(f"origin.{cell.name}.>"), "copies." + cell.name
    stream(cell.name, mirror={"name": "S", "external": {"api": "origin." + cell.name}})
    shop.pub(shop.take(sid)[0]["reply"], json.dumps({"name": "C", "config": {"deliver_subject": to}}))
    until(lambda: shop.api("STREAM.INFO." + cell.name)["mirror"]["active"] >= 0, True)
    head = f"NATS/1.0 100 Idle Heartbeat\r\nNats-Last-Consumer: 0\r\nNats-Last-Stream: 0\r\nNats-Consumer-Stalled: {cell.subject}\r\n\r\n"
    shop.send(f"HPUB {to} {len(head)} {len(head)}\r\n{head}\r\n")


def text(value):
    return len(value).to_bytes(2, "big") + value.replace(".", "/").encode()


def mqtt(cell, will=b"", publish=b""):
    connect = text("MQTT") + bytes([5, 0xC6 if will else 0xC2, 0, 0, 0]) + text(cell.name) + will + text("device") + text("x")
    with socket.create_connection(("127.0.0.1", ports["mqtt"]), timeout=30) as device:
        device.sendall(bytes([0x10, len(connect)]) + connect)
        assert device.recv(256)[3] == 0
        if publish:
            device.sendall(bytes([0x30, len(publish)]) + publish)


DESTINATIONS = {
    "PubAck": lambda cell: shop.pub("SINK", "", cell.subject),
    "API response": lambda cell: shop.pub("$JS.API.STREAM.INFO.FULL", "", cell.subject),
    "system response": lambda cell: shop.pub("$SYS.REQ.USER.INFO", "", cell.subject),
    "direct get": lambda cell: shop.pub("$JS.API.DIRECT.GET.FULL", '{"seq": 1}', cell.subject),
    "status of a direct get": lambda cell: shop.pub("$JS.API.DIRECT.GET.FULL", '{"seq": 7}', cell.subject),
    "503 of a domain": lambda cell: shop.pub("$JS.near.API.DIRECT.GET.MISSING", "", cell.subject),
    "pull": pull,
    "status of a pull": lambda cell: shop.pub("$JS.API.CONSUMER.MSG.NEXT.EMPTY.idle", '{"batch": 1, "no_wait": true}', cell.subject),
    "confirmation of an ack": lambda cell: shop.pub("$JS.ACK.EMPTY.idle.1.1.1.1.0", "", cell.subject),
    "allow_responses": lambda cell: answered(pricer, "price", cell),
    "response of an imported service": lambda cell: answered(depot, "clock", cell),
    "response with a reply subject": lambda cell: answered(depot, "clock", cell, "more"),
    "push delivery": lambda cell: push(cell, "FULL"),
    "heartbeat": lambda cell: push(cell, "EMPTY", idle_heartbeat=SECOND, flow_control=True),
    "backup": backup,
    "republish": republish,
    "schedule": schedule,
    "dead letter": dead_letter,
    "API prefix of a mirror": lambda cell: stream(cell.name, mirror={"name": "S", "external": {"api": cell.subject}}),
    "deliver prefix of a source": lambda cell: stream(cell.name, sources=[{"name": "FULL", "external": {"api": "$JS.near.API", "deliver": cell.subject}}]),
    "answer to flow control": forged_heartbeat,
    "trace": lambda cell: shop.post("nobody", "", {"Nats-Trace-Dest": cell.subject}),
    "latency": lambda cell: depot.pub("timed." + cell.name, ""),
    "MQTT will": lambda cell: mqtt(cell, will=b"\0" + text(cell.subject) + text("")),
    "MQTT response topic": lambda cell: mqtt(cell, publish=text("SINK") + bytes([len(cell.subject) + 3, 8]) + text(cell.subject)),
    "permitted request": lambda cell: shop.post(cell.subject),
}
TABLE = [(destination, path, middle) for destination in DESTINATIONS for path in PATHS for middle in PATHS[path][3]]
CELLS = [Cell(f"c{number}", *row) for number, row in enumerate(TABLE)]


def accounts(is_leaf):
    def service(account, subject, to):
        return f'{{service: {{account: {account}, subject: "{subject}"}}, to: "{to}"}}\n'

    users = {name: f"{{user: {name}, password: x}}" for name in ("shop", "depot")}
    if is_leaf:
        return f"""accounts {{
          SHOP {{ users: [{users["shop"]}], mappings: {{"leafmapped.>": "$JS.>"}}, imports: [{service("DEPOT", "$JS.>", "leafs.>")}] }}
          DEPOT {{ users: [{users["depot"]}], exports: [{{service: "$JS.>"}}] }}
        }}"""
    timed = {"timed." + cell.name: cell.subject for cell in CELLS if cell.destination == "latency"}
    return f"""accounts {{
      SHOP {{
        jetstream: enabled
        users: [
          {users["shop"]}
          {{user: pricer, password: x, permissions: {{subscribe: "price.*", allow_responses: true}}}}
          {{user: device, password: x, permissions: {{publish: [SINK, "*.open.>"]}}}}
        ]
        mappings: {{"mapped.>": "$JS.>"}}
        exports: [{{stream: "exported.>"}}, {", ".join(f'{{service: "{name}", latency: "{to}"}}' for name, to in timed.items())}]
        imports: [
          {service("DEPOT", "$JS.>", "service.>")} {service("DEPOT", "$SYS.>", "system.>")} {service("DEPOT", "inner.>", "remapped.>")}
          {service("DEPOT", "clock.*", "clock.*")} {service("RELAY", "relay.>", "chain.>")}
        ]
      }}
      RELAY {{ exports: [{{service: "relay.>"}}], imports: [{service("DEPOT", "$JS.>", "relay.>")}] }}
      DEPOT {{
        users: [{users["depot"]}]
        mappings: {{"inner.>": "$JS.>"}}
        exports: [{{service: "$JS.>"}}, {{service: "$SYS.>"}}, {{service: "inner.>"}}, {{service: "clock.*"}}]
        imports: [{{stream: {{account: SHOP, subject: "exported.>"}}, to: "$JS.>"}}, {"".join(service("SHOP", name, name) for name in timed)}]
      }}
    }}"""


def config(name):
    def at(port):
        return f'"127.0.0.1:{ports[port]}"'

    lines = [f'server_name: {name}, server_tags: [{name}], listen: "127.0.0.1:@PORT@"', accounts(name == "leaf")]
    if VERIFIES and not (FAR and name in NAMES[2:]):
        lines.append('verified_sender: [{account: SHOP, subjects: ">", trust_remotes: true}, {account: DEPOT, subjects: [], trust_remotes: true}]')
    if name == "leaf":
        own = 'deny_imports: "$SYS.REQ.USER.INFO"'  # else it answers too, and an older server does not guard its answers
        remotes = (f'{{url: "nats://{user}:x@127.0.0.1:{ports["leaf"]}", account: {user.upper()}, {own}}}' for user in ("shop", "depot"))
        return "\n".join([*lines, f"leafnodes {{ remotes: [{', '.join(remotes)}] }}"])
    own, other, peer = ("west", "east", "near") if name == "gateway" else ("east", "west", "gateway")
    url = f"nats://127.0.0.1:{ports[peer + ' gateway']}"
    lines.append(f'gateway {{ name: {own}, listen: {at(name + " gateway")}, gateways: [{{name: {other}, url: "{url}"}}] }}')
    if own == "east":
        lines.append(f'cluster {{ name: east, listen: {at(name)}, routes: ["nats://127.0.0.1:{ports["near"]}", "nats://127.0.0.1:{ports["voter"]}"] }}')
    if name in ("near", "voter"):
        lines.append('jetstream { domain: near, store_dir: "@DIR@/store" }')
    if name == "near":
        lines.append(f"leafnodes {{ listen: {at('leaf')} }}, mqtt {{ listen: {at('mqtt')}, stream_replicas: 1 }}")
    return "\n".join(lines)


def login(place, user):
    return (Forger if VERIFIES else Js)(servers[place], {"user": user, "pass": "x"})


def arrivals():
    """The names of the cells that have arrived so far, with the places."""
    for (place, _), watcher in watchers.items():
        for message in (each for each in watcher.flush() if "sid" in each):
            arrival = (message["sid"].rstrip("+"), place)
            seen.add(arrival)
            assert b"forged" not in message["headers"], message
            if b"Natrium-Sender: shop\r\nNatrium-Sender-Account: SHOP\r\n" in message["headers"]:
                verified.add(arrival)
    for client in (shop, depot, pricer):
        client.flush()
    return seen


def has_crossed(mark):
    shop.pub(mark + ".shop", "")
    depot.pub(mark + ".depot", "")
    return arrivals() >= {(mark + user, place) for place, user in watchers}


def is_due(cell, place):
    if cell.destination != "permitted request":
        return cell.path == "service import" and cell.middle == "open"
    is_judged = "leaf" in cell.path if place == "leaf" else "leaf" not in cell.path
    return is_judged and (cell.middle != JS[0] or place == "near")  # the API without a domain ends at the borders of domains


def is_guarded(cell, place):
    if cell.middle == "open" or cell.destination == "permitted request":
        return False
    if place == "near" and "leaf" not in cell.path:
        return True
    # A link does not tell a response that has a reply subject from a request.
    return cell.path not in AT_FAR_END or not (FAR or cell.destination == "response with a reply subject")


NAMES = ("near", "voter", "route", "gateway", "leaf")
PLACES = ("near", *NAMES[2:])
ports = {name: free_port() for name in (*NAMES, *(name + " gateway" for name in NAMES), "mqtt")}
seen: set[tuple[str, str]] = set()
verified: set[tuple[str, str]] = set()
with contextlib.ExitStack() as stack:
    servers = {name: stack.enter_context(Server(config(name), exe=FAR if name in NAMES[2:] else None)) for name in NAMES}
    shop, depot, pricer = (login("near", user) for user in ("shop", "depot", "pricer"))
    for name in ("FULL", "EMPTY", "SINK"):
        assert until(lambda name=name: stream(name, allow_direct=True).get("error"), None, 60) is None
    assert shop.ask("FULL")["seq"] == 1 and "error" not in shop.consumer("EMPTY", "idle")
    watchers = {(place, user): login(place, user) for place in PLACES for user in ("shop", "depot")}
    for mark in ("linked", "subscribed", "ended"):
        for (_, user), watcher in watchers.items():
            for cell in CELLS if mark == "subscribed" else ():
                if PATHS[cell.path][1] == user:
                    watcher.sub(f"{PATHS[cell.path][2]}.{cell.middle}.{cell.name}", cell.name)
                    watcher.sub(f"{PATHS[cell.path][2]}.{cell.middle}.{cell.name}.>", cell.name + "+")
            watcher.sub(f"{mark}.{user}", mark + user)
        assert mark == "ended" or until(lambda mark=mark: has_crossed(mark), True, 60)

    for destination, send in DESTINATIONS.items():
        cells = [cell for cell in CELLS if cell.destination == destination]
        for cell in cells:
            send(cell)
        due = [(cell, place) for cell in cells for place in PLACES if is_due(cell, place)]
        until(lambda due=due: arrivals() >= {(cell.name, place) for cell, place in due}, True, 20)
        missing = [(cell.path, cell.middle, place) for cell, place in due if (cell.name, place) not in seen]
        check(f"{destination} arrives where it may", not missing, missing or "")
        if VERIFIES and destination in ("direct get", "pull", "push delivery", "republish", "schedule", "dead letter", "permitted request"):
            bare = [(cell.path, place) for cell, place in due if (cell.name, place) not in verified]
            check(f"{destination} has its sender", not bare, bare or "")
    assert until(lambda: has_crossed("ended"), True, 60)
    for destination in list(DESTINATIONS)[:-1]:
        cells = [cell for cell in CELLS if cell.destination == destination]
        passed = [(cell.path, cell.middle, place) for cell in cells for place in PLACES if is_guarded(cell, place) and (cell.name, place) in seen]
        check(f"{destination} reaches no guarded subject", not passed, passed or "")
done()
