"""Two clusters and a leaf node with fixed traffic and fixed leaders, for monitoring_values.py."""

import json
import re
import time
from collections.abc import Callable
from typing import Any

import peer  # noqa: F401 (puts the rig on the path)
from cluster_rig import Cluster, cluster_block, lasting_port
from rig import Connection, Delivery, wait_until

EAST = ("a", "b", "c")
SERVERS = (*EAST, "x", "leaf")
# CORE has no JetStream, so its traffic is that of its clients alone and must agree to the byte.
ACCOUNTS = """accounts {
  APP { jetstream { max_file: 64MB, max_mem: 8MB }, users: [{user: app, password: p}] }
  CORE { users: [{user: core, password: p}] }
  SYS { users: [{user: sys, password: p}] }
}
system_account: SYS
"""
COMPRESSION = "compression: s2_fast"  # the default depends on the round-trip time
STREAMS: dict[str, dict[str, Any]] = {
    "THREE": {"num_replicas": 3, "max_bytes": 1 << 20},
    "MEMORY": {"num_replicas": 3, "storage": "memory"},
    "JOBS": {"num_replicas": 3, "retention": "workqueue"},
    "ONE": {"placement": {"tags": ["b"]}},
    "MIRROR": {"mirror": {"name": "ONE"}, "placement": {"cluster": "west"}},
    "MERGED": {"num_replicas": 3, "sources": [{"name": "ONE"}]},
}
CONSUMERS = (("THREE", "first"), ("THREE", "second"), ("JOBS", "work"), ("ONE", "single"))


class Client(Connection):
    def __init__(self, port: int, user: str, name: str) -> None:
        super().__init__(port, timeout=30)
        self.inbox = "_INBOX." + name
        self.hello({"user": user, "pass": "p", "name": name, "verbose": False, "headers": True})
        self.sub(self.inbox, 0)

    def message(self) -> Delivery:
        while not isinstance(frame := self.receive(), Delivery):
            pass
        return frame

    def ask(self, subject: str, body: object = None) -> Any:
        self.pub(subject, "" if body is None else json.dumps(body), self.inbox)
        return json.loads(self.message().data or "{}")

    def must(self, subject: str, body: object = None) -> None:
        if "error" in (answer := self.ask(subject, body)):
            raise RuntimeError(f"{subject}: {answer}")


class Supercluster(Cluster):
    """East has a, b and c, and west has x. The leaf node and the gateway of x connect to a, which leads all groups."""

    system: Client

    def __init__(self, program: str, folder: str) -> None:
        super().__init__(program, SERVERS, accounts=ACCOUNTS, jetstream="max_file_store: 256MB, max_memory_store: 16MB", folder=folder)
        self.gateways = {name: lasting_port() for name in SERVERS}
        self.hub = lasting_port()
        self.ids: dict[str, str] = {}
        self.clients: list[Client] = []

    def routing(self, name: str) -> str:
        own, members, other, entry = ("east", EAST, "west", "x") if name in EAST else ("west", ("x",), "east", "a")
        remote = f'{{ name: {other}, url: "nats://127.0.0.1:{self.gateways[entry]}" }}'
        return (cluster_block(own, self.places[name]["route"], (self.places[each]["route"] for each in members))
                + f'gateway {{ name: {own}, listen: "127.0.0.1:{self.gateways[name]}", gateways: [{remote}] }}\n'
                + (f'leafnodes {{ listen: "127.0.0.1:{self.hub}", {COMPRESSION} }}\n' if name == "a" else ""))

    def client(self, server: str, user: str) -> Client:
        self.clients.append(Client(self.places[server]["port"], user, f"{user}-{server}"))
        return self.clients[-1]

    def form(self) -> None:
        # One by one, so that x connects before it has heard of b and c.
        for name in ("a", "x"):
            self.launch(name)
            self.running[name].await_start()
        wait_until(lambda: self.http("x", "/gatewayz").get("outbound_gateways"), "x has its gateway", 90, 0.2)
        self.start("b", "c")
        place = self.places["leaf"]
        remotes = ", ".join(f'{{ url: "nats://{user}:p@127.0.0.1:{self.hub}", account: {user.upper()}, {COMPRESSION} }}' for user in ("core", "sys"))
        self.running["leaf"] = self.spawn(
            place, f'server_name: leaf\nlisten: "127.0.0.1:{place["port"]}"\nhttp: "127.0.0.1:{place["http"]}"\n'
            f"leafnodes {{ remotes: [{remotes}] }}\n{ACCOUNTS}")
        wait_until(lambda: all(self.health(name) == "ok" for name in SERVERS) and self.http("a", "/leafz")["leafnodes"] == 2, "all are healthy", 90, 0.2)
        self.ids = {name: self.http(name, "/varz")["server_id"] for name in SERVERS}
        self.system = self.client("a", "sys")
        self.lead(self.system, "META.LEADER.STEPDOWN", lambda: self.http("a", "/jsz")["meta_cluster"])
        wait_until(lambda: sum(each["current"] for each in self.http("a", "/jsz")["meta_cluster"]["replicas"]) == 3, "the meta group is whole", 90, 0.2)

    @staticmethod
    def lead(client: Client, request: str, group: Callable[[], Any]) -> None:
        def leads() -> bool:
            leader = group().get("leader")
            if leader and leader != "a":
                client.ask("$JS.API." + request, {"placement": {"preferred": "a"}})
                time.sleep(1)
            return bool(leader == "a")

        wait_until(leads, f"{request} has made a the leader", 90, 0.2)

    def lead_asset(self, client: Client, stream: str, consumer: str = "") -> None:
        def group() -> Any:
            found = self.http("a", "/jsz?acc=APP&consumers=1")["account_details"][0]
            for field, name in (("stream_detail", stream), ("consumer_detail", consumer)):
                if name:
                    found = next((each for each in found.get(field, []) if each["name"] == name), {})
            return found.get("cluster", {})

        if "num_replicas" in STREAMS[stream]:
            self.lead(client, f"CONSUMER.LEADER.STEPDOWN.{stream}.{consumer}" if consumer else f"STREAM.LEADER.STEPDOWN.{stream}", group)

    def load(self) -> None:
        # These subscribe first, so that their interest has spread when the streams are done.
        core = [self.client(name, "core") for name in ("a", "b", "x", "leaf")]
        for client in core:
            client.sub("news", 1)
        self.load_streams(self.client("a", "app"))
        for publisher, count in ((core[0], 1000), (core[-1], 100)):
            for _ in range(count):
                publisher.pub("news", "0123456789")
            for client in core:
                for _ in range(count):
                    client.message()

    def load_streams(self, client: Client) -> None:
        # The number of step-downs is random, so they have a connection of their own.
        steering = Client(self.places["a"]["port"], "app", "steering")
        for name, config in STREAMS.items():
            client.must(f"$JS.API.STREAM.CREATE.{name}", {"name": name, **config})
            self.lead_asset(steering, name)
        for stream, name in CONSUMERS:
            config = {"durable_name": name, "ack_policy": "explicit", "ack_wait": 3600 * 10**9, "sample_freq": "100"}
            client.must(f"$JS.API.CONSUMER.CREATE.{stream}.{name}", {"stream_name": stream, "config": config})
            self.lead_asset(steering, stream, name)
        steering.close()
        for subject in ("THREE", "MEMORY", "JOBS", "ONE"):
            for number in range(50):
                client.must(subject, {"number": number})
        for stream, name in CONSUMERS:
            client.pub(f"$JS.API.CONSUMER.MSG.NEXT.{stream}.{name}", "10", client.inbox)
            for message in [client.message() for _ in range(10)][:7]:
                client.must(message.reply)
        wait_until(lambda: [self.http(name, "/jsz")["messages"] for name in ("a", "x")] == [193, 50], "the copies are complete", 90, 0.2)

    def masked(self, text: str) -> str:
        """Replaces what is random in each run."""
        for name, server_id in self.ids.items():
            text = text.replace(server_id, name)
        text = re.sub(r"\b([SC]-R\d[FM])-\w+", r"\1", text)
        return re.sub(r"2\d{3}-\d\d-\d\dT[\d:.]+Z", "TIME", text)
