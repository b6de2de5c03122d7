"""What the cases cluster_* share: servers of one cluster on 127.0.0.1, and a client that waits for leaders. Not a case."""

import atexit
import json
import os
import select
import signal
import sys
import time

import peer
import cluster_rig  # peer has put it on the path
from cluster_rig import lasting_port as port  # noqa: F401 (the cases take it from here)
from parity_lib import NUMBERS, SECOND, Js, status, until  # noqa: F401 (the cases take them from here)

ACCOUNTS = """accounts {
  APP { jetstream: %s, users: [{user: app, password: p}] }
  SYS { users: [{user: sys, password: p}] }
}
system_account: SYS
"""
LOGINS = {name: {"user": name, "pass": "p"} for name in ("app", "sys")}
signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))


def problem(answer):
    """The error of an answer in few words, '' if it has none."""
    error = answer.get("error")
    return f"{error.get('err_code', '')} {error.get('description', '')}".strip() if error else ""


def passing(answer):
    return problem(answer).split(" ")[0] in ("10008", "10158", "503", "no")


class Worker(Js):
    """A client whose requests are repeated while there is no leader."""

    def __init__(self, server, options):
        super().__init__(server, options)
        self.inbox = "_INBOX." + os.urandom(6).hex()
        self.sub(self.inbox + ".*", "0")
        self.flush()

    def read(self, seconds):
        """Waits for one message, and files it under its subscription; an answer under its subject."""
        if not self.buffer and not select.select([self.sock], [], [], max(0, seconds))[0]:
            return False
        while len(self.buffer) < 5:
            self.fill()
        message = {"line": self.frame()} if self.buffer.startswith(b"INFO ") else self.message()
        if message.get("line") == "PING":
            self.send("PONG\r\n")
        elif "sid" in message:
            self.held.setdefault(message["subject"] if message["sid"] == "0" else message["sid"], []).append(message)
        return True

    def take(self, sid, count=1, seconds=8):
        held, end = self.held.setdefault(sid, []), time.time() + seconds
        while len(held) < count and self.read(end - time.time()) and time.time() < end + 1:
            pass
        got, held[:] = held[:count], held[count:]
        return got

    def post(self, subject, body="", headers=None):
        inbox = f"{self.inbox}.{next(NUMBERS)}"
        body = body if isinstance(body, bytes) else (body if isinstance(body, str) else json.dumps(body)).encode()
        self.pub(subject, body, inbox, headers)
        return inbox

    def insist(self, subject, body="", headers=None, seconds=30):
        end = time.time() + seconds
        while passing(answer := self.ask(subject, body, headers, 5)) and time.time() < end:
            time.sleep(0.25)
        return answer

    def api(self, subject, body="", seconds=30):
        return self.insist("$JS.API." + subject, body, None, seconds)

    def put(self, subject, body="x", headers=None):
        """Stores a message once, however often it has to be sent."""
        return self.insist(subject, body, {"Nats-Msg-Id": os.urandom(8).hex(), **(headers or {})})

    def fill_stream(self, subject, count, size=16):
        """Publishes without waiting for each; how many were acknowledged."""
        inbox, stored = f"{self.inbox}.{next(NUMBERS)}", 0
        one = f"PUB {subject} {inbox} {size}\r\n{'x' * size}\r\n"
        for start in range(0, count, 500):
            part = min(500, count - start)
            self.send(one * part)
            stored += sum(b'"seq"' in each["data"] and b'"error"' not in each["data"] for each in self.take(inbox, part, 20))
        return stored

    def fetch(self, stream, name, batch=100, seconds=1.0):
        """Up to batch messages, each with 'seq' and 'deliveries'. Asks again if the leader is missing or changes."""
        for _ in range(60):
            inbox = f"_PULL.{os.urandom(6).hex()}"
            sid, got, last = self.listen(inbox), [], "no answer"
            self.pub(f"$JS.API.CONSUMER.MSG.NEXT.{stream}.{name}", json.dumps({"batch": batch, "expires": int(seconds * SECOND)}), inbox)
            while len(got) < batch and (one := self.take(sid, 1, seconds + 2)):
                if not one[0]["reply"]:
                    last = status(one[0])
                    break
                got.append(numbered(one[0]))
            self.send(f"UNSUB {sid}\r\n")
            if got or last[:3] in ("404", "408") or problem(self.info_of(stream, name)):
                return got
            time.sleep(0.25)
        return []

    def ack(self, message, word="+ACK"):
        return "error" not in self.insist(message["reply"], word, seconds=10)

    def drain(self, stream, name, batch=200):
        """Fetches and acknowledges until nothing comes; the messages."""
        everything = []
        for _ in range(500):
            got = self.fetch(stream, name, batch)
            if not got:
                break
            for inbox in [self.post(each["reply"], "+ACK") for each in got]:
                self.take(inbox, 1, 3)
            everything += got
        return everything

    def info_of(self, stream, name):
        return self.api(f"CONSUMER.INFO.{stream}.{name}")

    def leader(self, stream, name=None):
        """The server that leads a stream, or one of its consumers."""
        for _ in range(100):
            found = (self.info_of(stream, name) if name else self.api("STREAM.INFO." + stream)).get("cluster", {}).get("leader")
            if found:
                return found
            time.sleep(0.3)
        raise RuntimeError(f"{stream} has no leader")

    def lead(self, server, stream, name=None):
        """Makes a server the leader of a stream, or of one of its consumers."""
        for _ in range(12):
            if self.leader(stream, name) == server:
                return True
            about = f"CONSUMER.LEADER.STEPDOWN.{stream}.{name}" if name else "STREAM.LEADER.STEPDOWN." + stream
            self.api(about, {"placement": {"preferred": server}}, 5)
            time.sleep(0.7)
        return False

    def edit(self, stream, **changes):
        return self.api("STREAM.UPDATE." + stream, {**self.api("STREAM.INFO." + stream)["config"], **changes})

    def servers(self, stream):
        """The current replicas of a stream by name; none while they change."""
        group = self.api("STREAM.INFO." + stream, seconds=5).get("cluster", {})
        if not group.get("leader") or group.get("desired"):
            return []
        return sorted([group["leader"]] + [each["name"] for each in group.get("replicas", []) if each.get("current")])

    def whole(self, stream, replicas=3, seconds=40):
        return until(lambda: len(self.servers(stream)), replicas, seconds) == replicas

    def scale(self, stream, replicas):
        return not problem(self.edit(stream, num_replicas=replicas)) and self.whole(stream, replicas)

    def backup(self, stream):
        inbox = f"_BACKUP.{os.urandom(6).hex()}"
        sid, chunks = self.listen(inbox), []
        self.flush()
        time.sleep(0.3)
        head = self.api("STREAM.SNAPSHOT." + stream, {"deliver_subject": inbox})
        while (got := self.take(sid, 1, 10)) and got[0]["data"]:
            chunks.append(got[0]["data"])
            if got[0]["reply"]:
                self.pub(got[0]["reply"])
        return head, chunks

    def restore(self, backup, **changes):
        head, chunks = backup
        answer = self.api("STREAM.RESTORE." + head["config"]["name"], {"config": {**head["config"], **changes}, "state": head["state"]})
        if "deliver_subject" not in answer:
            return answer
        time.sleep(0.3)
        for chunk in chunks:
            if problem(got := self.ask(answer["deliver_subject"], chunk)):
                return got
        return self.ask(answer["deliver_subject"], b"", seconds=20)


def numbered(message):
    words = message["reply"].split(".")
    deliveries, sequence, number = words[4:7] if len(words) == 9 else words[6:9]
    return {**message, "seq": int(sequence), "deliveries": int(deliveries), "number": int(number)}


def sequences(messages):
    return [each["seq"] for each in messages]


class Cluster(cluster_rig.Cluster):
    """Servers a, b and c of the executable in argv[1], which end with the case."""

    def __init__(self, accounts=ACCOUNTS % "enabled", jetstream="", logins=LOGINS, names="abc", start=True):
        super().__init__(sys.argv[1], names, accounts=accounts, jetstream=jetstream)
        self.logins = logins
        atexit.register(self.end)
        if start:
            self.start(*names)

    def spawn(self, place, config):
        return peer.Server(config, folder=place["dir"], port=place["port"], ready=False)

    def client(self, name=None, user="app"):
        return Worker(self.running[name or self.other()], self.logins[user])

    def remove(self, name):
        """Removes a server that is gone. It asks only once, because a repeated request would find no such member."""
        until(lambda: self.http(self.other(), "/jsz").get("meta_cluster", {}).get("leader") not in (None, "", name), True, 30)
        return self.client(user="sys").ask("$JS.API.SERVER.REMOVE", {"peer": name}, seconds=30)

    def replica(self, name, stream):
        """What one server says of its own copy of a stream."""
        accounts = self.http(name, "/jsz?accounts=true&streams=true&consumers=true&config=true").get("account_details", [])
        return next((each for account in accounts for each in account.get("stream_detail", []) if each["name"] == stream), {})

    def counts(self, stream):
        """The number of messages on each server that runs."""
        return [self.replica(name, stream).get("state", {}).get("messages") for name in self.running]


def operator(limits):
    """Accounts and logins in operator mode; the account of 'app' has the given limits."""
    signer, keys = peer.Key("O"), {"app": peer.Key("A"), "sys": peer.Key("A")}
    tokens = {"app": signer.account(keys["app"], "APP", limits), "sys": signer.account(keys["sys"], "SYS")}
    accounts = (f'operator: "{signer.issue("operator", signer, "op", system_account=keys["sys"].public)}"\nresolver: MEMORY\nresolver_preload {{\n'
                + "".join(f'{keys[name].public}: "{token}"\n' for name, token in tokens.items()) + "}\n")
    return {"accounts": accounts, "logins": {name: {"jwt": key.user(peer.Key("U"), name, bearer_token=True)} for name, key in keys.items()}}
