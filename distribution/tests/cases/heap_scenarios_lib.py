"""The scenarios of heap_slope: kinds of instances, how each is used, and the servers that they need. Not a case."""

import json
import socket
import ssl
import tempfile
import time

from cluster_lib import port, until
from edge_lib import certificates
from framing_lib import WebSocket, payload
from heap_peers_lib import PATIENCE, Gateway, Http, Hub, Leaf, LooseNats, Nats, Route, Thing, far_away
from heap_slope_lib import JAVA_OPTIONS, LARGE, MEDIUM, SMALL
from peer import Server

HEADERS = ("Color: " + "green" * 20,)
TRACED = (*HEADERS, "Nats-Trace-Dest: up.trace", "traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01")
COMMON = """
listen: "127.0.0.1:@PORT@", http: "127.0.0.1:%(http)d", server_name: %(name)s, system_account: SYS
ping_interval: "1h", ping_max: 1000, write_deadline: "60s", authorization { timeout: 30 }
verified_sender: [{account: STAMPED, subjects: [">"], trusted_leaf_users: [stamped]}]
"""
ACCOUNTS = """
SYS {}
PLAIN { %(jetstream)s, users: [{user: plain, password: p}] }
STAMPED { %(jetstream)s, users: [{user: stamped, password: p}] }
MAPPED {
  users: [{user: mapped, password: p}], msg_trace { dest: up.trace, sampling: 100 }
  mappings { "up.*.*": "up.{{partition(3,1,2)}}.{{wildcard(2)}}.{{wildcard(1)}}", "down.*.*": [{dest: "down.$1.x.$2", weight: 100}] }
}
GUARDED { users: [
  {user: free, password: p}
  {user: guarded, password: p, permissions {publish {allow: "up.>", deny: "up.*.secret"}, subscribe {allow: "down.>", deny: "down.*.secret"}}}
  {user: responder, password: p, permissions {publish: "up.>", allow_responses {max: 2, expires: "1h"}}}
] }
EXPORTER { users: [{user: exporter, password: p}], exports: [
  {stream: "up.>"}, {service: "down.>", response_threshold: "20s", allow_trace: true, latency {sampling: 100, subject: up.latency}}
] }
IMPORTER { users: [{user: importer, password: p}], imports: [
  {stream {account: EXPORTER, subject: "up.>"}, prefix: up, allow_trace: true}
  {stream {account: EXPORTER, subject: "up.*.*"}, to: "unheard.$2.$1"}
  {service {account: EXPORTER, subject: "down.>"}, share: true}
] }
"""
JETSTREAM = 'jetstream { store_dir: "@DIR@/store", max_file_store: 20GB, sync_interval: "1h" %s }\n'
WEBSOCKET = 'websocket { listen: "127.0.0.1:%(websocket)d", no_tls: true, compression: true }\n'
MQTT = 'mqtt { listen: "127.0.0.1:%(mqtt)d" }\n'
LEAVES = 'leafnodes { listen: "127.0.0.1:%(leaf)d", authorization { timeout: 30 }, remotes: [%(remotes)s] }\n'
CLUSTER = 'cluster { name: here, listen: "127.0.0.1:%(route)d", authorization { timeout: 30 } }\n'
TLS = 'tls { cert_file: "%(keys)s/server.crt", key_file: "%(keys)s/server.key", ca_file: "%(keys)s/ca.crt", timeout: 30, verify: VERIFY }\n'
SITES = {
    "short": JETSTREAM % "" + MQTT + LEAVES,
    "clients": WEBSOCKET + 'http_api { listen: "127.0.0.1:%(api)d", idle_timeout: "1h" }\n',
    "tls": TLS.replace("VERIFY", "true") + 'websocket { listen: "127.0.0.1:%(websocket)d"\n' + TLS.replace("VERIFY", "false") + "}\n",
    "mqtt": JETSTREAM % "" + MQTT + WEBSOCKET,
    "leaves": LEAVES + WEBSOCKET,
    "routes": CLUSTER + 'gateway { name: here, listen: "127.0.0.1:%(gateway)d", authorization { timeout: 30 } }\n',
    "accounts": JETSTREAM % "" + MQTT,
    "streams": JETSTREAM % "",
    "consumers": JETSTREAM % ", key: secret",
    "replicas": JETSTREAM % "" + 'cluster { name: here, listen: "127.0.0.1:%(route)d", routes: ["nats://127.0.0.1:%(other)d"] }\n',
}


class Site:
    """The server of some scenarios. Accounts and remotes come and go by a reload."""

    def __init__(self, name, processors):
        self.name, self.processors, self.accounts, self.remotes = name, processors, {}, {}
        self.http, self.websocket, self.mqtt, self.leaf, self.route, self.other, self.gateway, self.api = (port() for _ in range(8))
        self.keys, self.secure, self.servers = tempfile.mkdtemp(), None, []
        self.has_jetstream, self.is_short = "jetstream" in SITES[name], name == "short"
        if name == "tls":
            certificates(self.keys)
            context = ssl.create_default_context(cafile=self.keys + "/ca.crt")
            context.verify_flags = ssl.VERIFY_DEFAULT
            context.load_cert_chain(self.keys + "/server.crt", self.keys + "/server.key")
            self.secure = lambda sock: context.wrap_socket(sock, server_hostname="localhost")

    def config(self, **changed):
        values = {**vars(self), "remotes": "\n".join(self.remotes.values()), **changed}
        values["jetstream"] = "jetstream: " + ("enabled" if self.has_jetstream else "disabled")
        return (COMMON + SITES[self.name]) % values + "accounts {" + ACCOUNTS % values + "\n".join(self.accounts.values()) + "\n}\n"

    def start(self, processors, **changed):
        options = f"-Xmx2g -XX:ActiveProcessorCount={processors} {JAVA_OPTIONS}"
        env = {"NATRIUM_CACHE": "off", "NATRIUM_JAVA_OPTS": options, "NATRIUM_PLUGINS": "http" if self.name == "clients" else ""}
        self.servers.append(Server(self.config(**changed), env=env))
        return self.servers[-1]

    def __enter__(self):
        self.server = self.start(self.processors)
        if self.name == "replicas":
            self.start(2, name="other", http=port(), route=self.other, other=self.route)
            js, probe = self.client("plain"), json.dumps({"name": "PROBE", "num_replicas": 2}).encode()
            until(lambda: b'"config"' in js.request("$JS.API.STREAM.CREATE.PROBE", probe).data, True, PATIENCE)
        return self

    def __exit__(self, *_):
        for server in self.servers:
            server.kill()

    def reload(self):
        self.server.write("server.conf", self.config())
        assert self.server.reload(PATIENCE), "the reload failed"

    def client(self, user, **more):
        return Nats(self.server.port, user, secure=self.secure, **more)


def uses(n, subjects):
    """(number of subjects, data, whether with a reply subject and headers). Buffers follow the last message, so that differs by turns."""
    is_full = n % 4 < 2
    last = [(1, payload(MEDIUM), is_full), (1, payload(LARGE), is_full)]
    first = [(1, payload(SMALL), False), (1, payload(SMALL), True), (subjects, payload(8), False), (1, payload(MEDIUM), not is_full)]
    return first + last[::1 if n % 2 else -1]


def names(prefix, count):
    return [f"{prefix}.s{k}" for k in range(count)]


class Scenario:
    """A kind of instance. A subclass has open(n) and use(n, instance), and may have prepare() and delete(n, instance)."""

    def __init__(self, name, sites, subjects=1000, **options):
        self.name, self.sites, self.most_subjects, self.options = name, sites.split(), subjects, options

    def begin(self, site):
        self.site, self.kept = site, []
        self.prepare()
        return self

    def prepare(self):
        pass

    def open_all(self, numbers):
        """Connections that are opened in a row reach all loops."""
        return {n: self.open(n) for n in numbers}

    def grow(self, count, is_brief):
        """Adds instances and uses each, with only one subject if it is to be brief."""
        self.subjects, start = 1 if is_brief else self.most_subjects, sum(map(len, self.kept))
        self.kept.append(self.open_all(range(start, start + count)))
        self.use_all(self.kept[-1])

    def use_all(self, instances):
        for n, instance in instances.items():
            self.use(n, instance)

    def shrink(self, instances):
        for n, instance in instances.items():
            self.delete(n, instance)

    def delete(self, _, connection):
        connection.flush()  # one that the server has closed would have passed
        connection.close()


def exchange(one, partner, name, n, subjects, headers=HEADERS, unanswered=False):
    """Makes all uses in both directions. The instance listens to down.NAME.>, and its partner to up.>."""
    for count, data, is_full in uses(n, subjects):
        for sender, receiver, there, back in ((one, partner, "up", "down"), (partner, one, "down", "up")):
            if unanswered and count > 1 and receiver is one:
                for subject in names(f"{there}.{name}", count):
                    sender.publish([subject], data, "unanswered." + subject)
            else:
                sender.publish(names(f"{there}.{name}", count), data, f"{back}.{name}.answer" * is_full, headers * is_full)
            if (reply := receiver.expect(count, data)) and len(data) == SMALL:
                receiver.publish([reply], b"answer")
                sender.expect(1, b"answer")


class Peers(Scenario):
    """Connections that exchange messages with one partner. connect(site, name) makes one."""

    def __init__(self, name, sites, connect, partner="plain", *, far=False, **more):
        super().__init__(name, sites, **more)
        self.connect, self.partner, self.far = connect, partner, far

    def open(self, n):
        one = self.connect(self.site, f"{self.name}{n}")
        one.listen(f"down.{self.name}{n}.>")
        return one

    def use_all(self, instances):
        # The partner is there only for the time of the uses, or it would get the messages of other scenarios.
        self.other = (self.site.client(self.partner) if isinstance(self.partner, str) else self.partner(self.site, "partner")).listen("up.>")
        super().use_all(instances)
        self.other.close()

    def open_all(self, numbers):
        instances = super().open_all(numbers)
        if self.far:
            far_away(instances.values())
        return instances

    def use(self, n, one):
        exchange(one, self.other, f"{self.name}{n}", n, self.subjects, **self.options)
        assert not self.far or one.sock.compressed, "the server does not compress"
        one.flush()


class Retainers(Peers):
    def shrink(self, instances):
        super().shrink(instances)
        js = self.site.client("plain")
        for n in instances:
            js.api("STREAM.PURGE.$MQTT_rmsgs", filter=f"$MQTT.rmsgs.up.{self.name}{n}.>")
        js.close()
        one = self.connect(self.site, "looker")
        one.listen(f"up.{self.name}{min(instances)}.>")  # a subscription makes the server compare its index with the stream
        one.close()


class Remotes(Peers):
    """Leaf connections that the server opens, each to a hub of its own."""

    def __init__(self, name, sites, scheme):
        super().__init__(name, sites, None, far=True)
        self.scheme, self.listeners = scheme, {}

    def open(self, n):
        name = f"{self.name}{n}"
        with self.listeners.pop(name) as listener:
            listener.settimeout(PATIENCE)
            return Hub(listener, name, websocket=self.scheme == "ws").listen(f"down.{name}.>")

    def open_all(self, numbers):
        for name in (f"{self.name}{n}" for n in numbers):
            self.listeners[name] = socket.create_server(("127.0.0.1", 0))
            url = f"{self.scheme}://127.0.0.1:{self.listeners[name].getsockname()[1]}"
            self.site.remotes[name] = f'{{url: "{url}", account: PLAIN, ws_compression: true, first_info_timeout: "60s", dial_timeout: "60s"}}'
        self.site.reload()
        return super().open_all(numbers)

    def shrink(self, instances):
        for n, hub in instances.items():
            hub.flush()
            del self.site.remotes[f"{self.name}{n}"]
        self.site.reload()


class Posters(Peers):
    """Connections of the HTTP gateway, which publish and ask."""

    def open(self, n):
        return Http(self.site.api, "plain")

    def use(self, n, one):
        for count, data, is_full in uses(n, self.subjects):
            for subject in names(f"up.{self.name}{n}", count):
                one.begin(f"/v1/{'request' if is_full else 'publish'}/{subject}", data, ("Nats-Header-" + HEADERS[0],) * is_full)
                if reply := self.other.expect(1, data):
                    self.other.publish([reply], data, "", HEADERS)
                one.end()


class Listeners(Peers):
    """Event streams of the HTTP gateway."""

    def open(self, n):
        one = Http(self.site.api, "plain")
        one.begin(f"/v1/subscribe/down.{self.name}{n}.%3E")
        one.events = one.getresponse()
        assert one.events.readline().startswith(b"retry:")
        return one

    def hear(self, n, one, count, data, is_full=False):
        self.other.publish(names(f"down.{self.name}{n}", count), data, "up.answer" * is_full, HEADERS * is_full)
        while count:
            line = one.events.readline()
            assert line, "the events have ended"
            count -= line.startswith(b"data:")

    def use(self, n, one):
        for use in uses(n, self.subjects):
            self.hear(n, one, *use)

    def delete(self, _, one):
        one.events.close()
        one.close()


class Monitors(Scenario):
    def open(self, _):
        one = Http(self.site.http)
        one.flush()  # the server waits only five seconds for the first request
        return one

    def use(self, n, one):
        for page in ("/varz", "/metrics", "/connz?subs=1&limit=200")[::1 if n % 2 else -1]:
            one.begin(page, headers=["Cookie: " + "c" * 4000])
            one.end()


def store(js, prefix, n, subjects, headers=HEADERS):
    """Publishes all uses to a stream, and yields the number and the data after each."""
    for count, data, is_full in uses(n, subjects):
        js.publish(names(prefix, count)[1:], data)
        js.ask(prefix + ".s0", data, headers * is_full)
        yield count, data


def read_back(js, stream, data):
    last = js.api(f"STREAM.INFO.{stream}")["state"]["last_seq"]
    assert js.request(f"$JS.API.DIRECT.GET.{stream}", b'{"seq":%d}' % last).data == data
    return last


class Accounts(Scenario):
    """Accounts with one client each. In the settings NAME is that of the account."""

    def __init__(self, name, sites, settings, action, **more):
        super().__init__(name, sites, **more)
        self.settings, self.action = settings, action

    def open_all(self, numbers):
        for name in (f"{self.name}{n}" for n in numbers):
            self.site.accounts[name] = f"NAME {{ users: [{{user: NAME, password: p}}]\n{self.settings} }}".replace("NAME", name)
        self.site.reload()
        return super().open_all(numbers)

    def open(self, n):
        return self.site.client(f"{self.name}{n}")

    def use(self, n, client):
        """The client stays, because the end of its subscriptions would empty the account's caches."""
        self.action(self, client, f"{self.name}{n}", n)

    def shrink(self, instances):
        for n, client in instances.items():
            for stream in "jetstream" in self.settings and client.api("STREAM.NAMES")["streams"] or ():
                client.api("STREAM.DELETE." + stream)
            self.delete(n, client)
            del self.site.accounts[f"{self.name}{n}"]
        self.site.reload()

    def talk(self, client, name, n):
        exchange(client.listen(f"down.{name}.>"), client.listen("up.>"), name, n, self.subjects, **self.options)

    def trade(self, client, name, n):
        exporter = self.site.client("exporter").listen(f"down.{name}.>")
        exchange(exporter, client.listen("up.>"), name, n, self.subjects, TRACED)
        exporter.close()

    def keep_documents(self, client, _, n):
        client.api("STREAM.CREATE.DOCS", name="DOCS", subjects=["docs.>"], allow_direct=True)
        for _, data in store(client, "docs", n, self.subjects):
            read_back(client, "DOCS", data)
        client.api("STREAM.PURGE.DOCS")

    def retain(self, client, name, n):
        thing = Thing(self.site.mqtt, name, name, version=5, qos=1, retain=True).listen(f"down.{name}.>")
        exchange(thing, client.listen("up.>"), name, n, self.subjects)
        thing.listen("up.>").expect(1, uses(n, 0)[-1][1])
        thing.close()


class Streams(Scenario):
    """Streams that are purged after their use, unless they keep: an estimate of stored messages that is too high would hide a buffer."""

    def __init__(self, name, sites, extra=None, *, keep=False, headers=HEADERS, **more):
        super().__init__(name, sites, **more)
        self.extra, self.keep, self.headers = extra, keep, headers

    def prepare(self):
        self.js = self.site.client("plain")

    def settings(self, name):
        return json.loads(json.dumps(self.options).replace("NAME", name))

    def open(self, n):
        name = f"{self.name}{n}"
        self.js.api(f"STREAM.CREATE.{name}", name=name, subjects=[name + ".>"], allow_direct=True, **self.settings(name))
        return name

    def use(self, n, name):
        for _, data in store(self.js, name, n, self.subjects, self.headers):
            if len(data) > SMALL and self.site.name != "replicas":
                last = read_back(self.js, name, data)
                if len(data) == MEDIUM:
                    self.js.api(f"STREAM.MSG.GET.{name}", seq=last)
        self.js.api(f"STREAM.INFO.{name}", subjects_filter=">")
        if self.extra:
            self.extra(self, name, uses(n, 0)[-1][1])
        if not self.keep:
            self.js.api(f"STREAM.PURGE.{name}")

    def delete(self, _, name):
        self.js.api(f"STREAM.DELETE.{name}")

    def await_sequence(self, name, last):
        end = time.monotonic() + PATIENCE
        while self.js.api(f"STREAM.INFO.{name}")["state"]["last_seq"] < last:
            assert time.monotonic() < end, f"{name} does not reach {last}"
            time.sleep(0.005)

    def batch(self, name, data):
        self.js.publish([name + ".a"], payload(MEDIUM), "", ["Nats-Batch-Id: b", "Nats-Batch-Sequence: 1"])
        assert self.js.ask(name + ".b", data, ["Nats-Batch-Id: b", "Nats-Batch-Sequence: 2", "Nats-Batch-Commit: 1"])["count"] == 2
        self.js.ask(name + ".b", data, ["Nats-Msg-Id: one", "Nats-Rollup: sub", f"Nats-Expected-Stream: {name}"])

    def schedule(self, name, data):
        stored = self.js.ask(name + ".plan", data, ["Nats-Schedule: @at 2020-01-01T00:00:00Z", f"Nats-Schedule-Target: {name}.due"])
        self.await_sequence(name, stored["seq"] + 1)


class Counters(Streams):
    def use(self, _, name):
        self.js.publish(names(name, self.subjects), b"", "", ["Nats-Incr: +1"])
        self.js.ask(name + ".s0", b"", ["Nats-Incr: +" + "9" * 100, "Color: " + "g" * MEDIUM])
        self.js.api(f"STREAM.PURGE.{name}")


class Readers(Streams):
    """Instances that each read their own subjects of one stream, which has the name of the scenario."""

    def prepare(self):
        super().prepare()
        replicas = self.options.get("num_replicas", 1)
        for name in (self.name, self.name + "_dead"):
            self.js.api(f"STREAM.CREATE.{name}", name=name, subjects=[name + ".>"], num_replicas=replicas)

    def use_all(self, instances):
        super().use_all(instances)
        for name in (self.name, self.name + "_dead"):
            self.js.api(f"STREAM.PURGE.{name}")


class Copies(Readers):
    """Mirrors, or streams with a source."""

    def open(self, n):
        name = f"{self.name}{n}"
        self.js.api(f"STREAM.CREATE.{name}", name=name, allow_direct=True, **self.settings(name))
        return name

    def use(self, n, name):
        total = sum(count for count, _ in store(self.js, f"{self.name}.{name}", n, self.subjects))
        self.await_sequence(name, self.js.api(f"STREAM.INFO.{self.name}")["state"]["last_seq"] if "mirror" in self.options else total)
        read_back(self.js, name, uses(n, 0)[-1][1])
        self.js.api(f"STREAM.PURGE.{name}")


class Consumers(Readers):
    def __init__(self, name, sites, ack=b"+ACK", **more):
        super().__init__(name, sites, **more)
        self.ack = ack

    def prepare(self):
        super().prepare()
        self.reader = self.site.client("plain")

    def open(self, n):
        name = f"c{n}"
        self.reader.listen(f"to.{self.name}.{name}")
        config = {"durable_name": name, "ack_policy": "explicit", "filter_subject": f"{self.name}.{name}.>", "max_ack_pending": 2000, **self.settings(name)}
        self.js.api(f"CONSUMER.CREATE.{self.name}.{name}", stream_name=self.name, config=config)
        return name

    def use(self, n, name):
        for count, _ in store(self.js, f"{self.name}.{name}", n, self.subjects):
            if "deliver_subject" not in self.options:
                self.reader.publish([f"$JS.API.CONSUMER.MSG.NEXT.{self.name}.{name}"], b'{"batch":%d}' % count, f"to.{self.name}.{name}")
            acks = []
            while len(acks) < count:
                reply = self.reader.message().reply
                if reply.startswith("$JS.ACK"):
                    acks.append(reply)
                elif reply:  # flow control
                    self.reader.publish([reply], b"")
            self.js.publish(acks[1:], b"+ACK")
            self.js.request(acks[0], self.ack)

    def delete(self, _, name):
        self.js.api(f"CONSUMER.DELETE.{self.name}.{name}")
        self.reader.send(f"UNSUB to.{self.name}.{name}\r\n")


class ReplicatedConsumers(Consumers):
    """A leader and a follower keep different things of a consumer, so the scenario names the server that leads."""

    def __init__(self, name, sites, leader, **more):
        super().__init__(name, sites, num_replicas=2, **more)
        self.leader = leader

    def leading(self):
        return self.js.api(f"STREAM.INFO.{self.name}")["cluster"].get("leader")

    def prepare(self):
        super().prepare()
        if self.leading() != self.leader:
            self.js.api(f"STREAM.LEADER.STEPDOWN.{self.name}")
            until(self.leading, self.leader, PATIENCE)

    def use_all(self, instances):
        super().use_all(instances)
        assert self.leading() == self.leader, "the leader has changed"


def client(user):
    return lambda site, _: site.client(user)


def browser(deflate=False):
    return lambda site, _: Nats(site.websocket, "plain", wrap=lambda sock: WebSocket(site.secure(sock) if site.secure else sock, deflate=deflate))


def thing(user="plain", **more):
    return lambda site, name: Thing(site.mqtt, name, user, **more)


def leaf(user="plain", **more):
    return lambda site, name: Leaf(site.leaf, name, user, **more)


def tunnelled_leaf(deflate):
    return lambda site, name: Leaf(site.websocket, name, "plain", wrap=lambda sock: WebSocket(sock, "/leafnode", deflate))


IMPORTS = """imports: [{stream {account: EXPORTER, subject: "up.NAME.*"}, to: "up.imported.$1", allow_trace: true}
  {service {account: EXPORTER, subject: "down.NAME.>"}, share: true}]"""
MAPPINGS = 'mappings { "up.*.*": "up.$2.$1", "down.*.*": [{dest: "down.$1.x.$2", weight: 100}] }, msg_trace { dest: up.trace }'
REWRITES = {"subject_transform": {"src": "NAME.>", "dest": "NAME.stored.>"}, "republish": {"src": ">", "dest": "again.>"}}
# A scenario runs on the first of its sites. Those that reload come first there, because a reload may free what other instances hold.
# Where each message costs a write or a round trip, there are fewer subjects.
SCENARIOS = [
    Accounts("account_jetstream", "accounts short", "jetstream: enabled", Accounts.keep_documents, subjects=100),
    Accounts("account", "accounts", "", Accounts.talk),
    Accounts("account_mappings", "accounts", MAPPINGS, Accounts.talk, headers=TRACED),
    Accounts("account_imports", "accounts", IMPORTS, Accounts.trade),
    Accounts("account_mqtt", "accounts", "jetstream: enabled", Accounts.retain, subjects=20),

    Peers("nats", "clients short", client("plain")),
    Peers("nats_loose_blanks", "clients", lambda site, _: LooseNats(site.server.port, "plain")),
    Peers("nats_verified_sender", "clients", client("stamped"), "stamped"),
    Peers("nats_mapped_traced", "clients", client("mapped"), "mapped", headers=TRACED),
    Peers("nats_permissions", "clients", client("guarded"), "free"),
    Peers("nats_allow_responses", "clients", client("responder"), "free", unanswered=True),
    Peers("nats_exporter", "clients", client("exporter"), "importer", headers=TRACED),
    Peers("websocket", "clients", browser()),
    Peers("websocket_deflate", "clients", browser(deflate=True)),
    Posters("http", "clients", None, subjects=10),
    Listeners("http_events", "clients", None, subjects=100),
    Monitors("monitoring", "clients"),
    Peers("tls_verify", "tls", client("plain")),
    Peers("tls_websocket", "tls", browser()),

    Peers("mqtt3", "mqtt", thing()),
    Peers("mqtt5", "mqtt short", thing("stamped", version=5), "stamped", subjects=200),
    Peers("mqtt3_qos1", "mqtt", thing(qos=1), thing(qos=1), subjects=50),
    Peers("mqtt5_qos2_session", "mqtt short", thing(version=5, qos=2, expiry=3600, will=("will", "w" * MEDIUM, 0, False)),
          thing(version=5, qos=2), subjects=10),
    Retainers("mqtt5_retained", "mqtt", thing(version=5, retain=True), subjects=100),
    Peers("mqtt_websocket", "mqtt", lambda site, name: Thing(site.websocket, name, "plain", wrap=lambda sock: WebSocket(sock, "/mqtt")), subjects=200),

    Remotes("remote_s2", "leaves", "nats"),
    Remotes("remote_websocket", "leaves", "ws"),
    Peers("leaf", "leaves", leaf()),
    Peers("leaf_s2", "leaves short", leaf(compressed=True), far=True),
    Peers("leaf_verified_sender", "leaves", leaf("stamped"), "stamped"),
    Peers("leaf_mapped_traced", "leaves", leaf("mapped"), "mapped", headers=TRACED),
    Peers("leaf_permissions", "leaves", leaf("guarded"), "free"),
    Peers("leaf_websocket", "leaves", tunnelled_leaf(deflate=True)),
    Peers("route", "routes", lambda site, name: Route(site.route, name, "PLAIN")),
    Peers("route_s2", "routes", lambda site, name: Route(site.route, name, "STAMPED", compressed=True), "stamped", far=True),
    Peers("gateway", "routes", lambda site, name: Gateway(site.gateway, name, "MAPPED"), "mapped"),

    Streams("stream_file", "streams short"),
    Streams("stream_memory", "streams", storage="memory"),
    Streams("stream_file_kept", "streams", keep=True),
    Streams("stream_memory_kept", "streams", keep=True, storage="memory"),
    Streams("stream_rewrites", "streams", headers=(*TRACED, "Nats-TTL: 1h"), allow_msg_ttl=True, compression="s2", **REWRITES),
    Streams("stream_batches", "streams", Streams.batch, subjects=10, allow_atomic=True, allow_rollup_hdrs=True, metadata={"natrium.compression": "zstd"}),
    Streams("stream_schedules", "streams", Streams.schedule, subjects=10, allow_msg_schedules=True),
    Counters("stream_counters", "streams", allow_msg_counter=True),

    Streams("stream_encrypted", "consumers", subjects=10),
    Copies("mirror", "consumers", mirror={"name": "mirror", "filter_subject": "mirror.NAME.>"}),
    Copies("source", "consumers", storage="memory", sources=[{"name": "source", "subject_transforms": [{"src": "source.NAME.>", "dest": "copy.>"}]}]),
    Consumers("pull", "consumers"),
    Consumers("push", "consumers", deliver_subject="to.push.NAME", flow_control=True, idle_heartbeat=3600 * 10**9, sample_freq="100"),
    Consumers("push_headers", "consumers", subjects=10, deliver_subject="to.push_headers.NAME", headers_only=True),
    Consumers("pull_by_key", "consumers", b"+TERM", metadata={"natrium.order_by": "subject", "natrium.dead_letter": "pull_by_key_dead"}),

    Streams("stream_replicated", "replicas", subjects=100, num_replicas=2),
    ReplicatedConsumers("pull_replicated", "replicas", "replicas", subjects=100),
    ReplicatedConsumers("pull_followed", "replicas", "other", subjects=100),
]
