"""Three servers of 0.7.0 with MQTT sessions, a leaf node and a standby are upgraded one at a time under load, and lose nothing. Natrium only."""
# case: gate=release seconds=130 cpu=165 needs=natrium-0.7.0

import atexit
import base64
import contextlib
import itertools
import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import peer
from cluster_lib import ACCOUNTS, LOGINS, SECOND, Cluster, Worker, port, problem, until
from cluster_rig import Place
from edge_lib import Mqtt
from peer import check, done

NEW, OLD = sys.argv[1], os.environ["NATRIUM_OLD"]
STEPS_PER_PHASE = 20
STREAMS = ("ORDERS", "READINGS", "ALL")
MQTT, LEAVES = ({name: port() for name in "abc"} for _ in range(2))


class Hub(Cluster):
    """Starts servers of the executable `release`."""

    release = OLD

    def routing(self, name: str) -> str:
        listeners = f'mqtt {{ listen: "127.0.0.1:{MQTT[name]}" }}\nleafnodes {{ listen: "127.0.0.1:{LEAVES[name]}" }}\n'
        return str(super().routing(name)) + listeners

    def spawn(self, place: Place, config: str) -> peer.Server:
        return peer.Server(config, folder=place["dir"], port=place["port"], ready=False, exe=self.release)


class Single:
    """A server outside the cluster, which keeps its port and store."""

    def __init__(self, config: str) -> None:
        self.config = 'listen: "127.0.0.1:@PORT@"\n' + config + ACCOUNTS % "enabled"
        self.server = peer.Server(self.config, port=port(), exe=OLD)
        atexit.register(lambda: self.server.stop(signal.SIGKILL))

    def upgrade(self) -> None:
        self.server.stop()
        self.server = peer.Server(self.config, folder=self.server.dir, port=self.server.port, exe=NEW)


class Load(threading.Thread):
    """Takes numbered steps, and repeats one that fails on a new connection. Only its own thread writes its fields."""

    def __init__(self, name: str, connect: Callable[[], Any], step: Callable[[Any, int], bool]) -> None:
        super().__init__(name=name, daemon=True)
        self.connect, self.step, self.ending, self.steps = connect, step, threading.Event(), 0
        self.start()

    def run(self) -> None:
        while not self.ending.wait(0.1):
            with contextlib.suppress(OSError, EOFError), contextlib.closing((client := self.connect()).sock):
                while not self.ending.wait(0.05) and self.step(client, self.steps):
                    self.steps += 1

    def finish(self) -> set[str]:
        """The numbers of the steps that were confirmed."""
        self.ending.set()
        self.join()
        return {str(number) for number in range(self.steps)}


def device(name: str, servers: Iterator[str]) -> Mqtt:
    client = Mqtt(MQTT[next(servers)], name, clean=False, user="app", password="p", patience=6)
    if client.code != 0:
        client.sock.close()
        raise ConnectionRefusedError
    return client


def publisher(subject: str) -> Callable[[Worker, int], bool]:
    return lambda client, number: not problem(client.ask(subject, str(number), {"Nats-Msg-Id": f"{subject}-{number}"}, 3))


def receive(client: Mqtt, _: int) -> bool:
    received.update(data for _, data, _, _ in client.take(0.05, 100))
    return not client.closed


def migrate(release: str, *words: str) -> subprocess.Popen[bytes]:
    with Path(standby.server.dir, "migrate.log").open("ab") as log:
        command = [str(Path(release).with_name("natrium")), "migrate", *words, "--to", f"nats://app:p@127.0.0.1:{standby.server.port}"]
        process = subprocess.Popen(command, stdout=log, stderr=log)
    atexit.register(process.kill)
    return process


def follow(release: str) -> subprocess.Popen[bytes]:
    origins = ",".join(f"nats://app:p@127.0.0.1:{place['port']}" for place in hub.places.values())
    return migrate(release, "follow", "--from", origins, "--replicas", "1", "--streams", "ORDERS,READINGS")


def go_on(when: str) -> None:
    goals = {load: load.steps + STEPS_PER_PHASE for load in loads}
    behind = until(lambda: [load.name for load, goal in goals.items() if load.steps < goal], [], 90)
    check(f"all clients go on {when}", not behind, behind)


def payloads(client: Worker, stream: str) -> list[str]:
    state = client.state(stream)
    found = (client.api(f"STREAM.MSG.GET.{stream}", {"seq": seq}).get("message") for seq in range(state["first_seq"], state["first_seq"] + state["messages"]))
    return [base64.b64decode(message["data"]).decode() for message in found if message]


def check_streams(client: Worker, where: str, streams: tuple[str, ...]) -> None:
    for stream in streams:
        until(lambda stream=stream: client.state(stream).get("messages", 0) >= len(confirmed[stream]), True, 60)
        found = payloads(client, stream)
        lost, repeated = confirmed[stream] - set(found), len(found) - len(set(found))
        # A device repeats a publish with QoS 1 whose PUBACK it has missed.
        is_whole = not lost and (stream == "READINGS" or not repeated)
        check(f"{where} has all of {stream}", is_whole, f"{len(confirmed[stream])} confirmed, lost {sorted(lost)[:9]}, {repeated} repeated")


hub = Hub()
remotes = ", ".join(f'"nats://app:p@127.0.0.1:{each}"' for each in LEAVES.values())
edge = Single(f'server_name: edge\njetstream {{ domain: edge, store_dir: "@DIR@/store" }}\nleafnodes {{ remotes: [{{urls: [{remotes}], account: APP}}] }}\n')
standby = Single('jetstream { store_dir: "@DIR@/store" }\n')
js = hub.client("a")
Worker(edge.server, LOGINS["app"]).stream("LOCAL", subjects=["local"], duplicate_window=3600 * SECOND)
js.stream("ORDERS", subjects=["orders"], num_replicas=3, duplicate_window=3600 * SECOND)
js.stream("READINGS", subjects=["readings"], num_replicas=3)
js.stream("ALL", num_replicas=3, sources=[{"name": "LOCAL", "external": {"api": "$JS.edge.API"}}])
assert all(js.whole(stream) for stream in STREAMS)
for session in ("listener", "sleeper"):
    with contextlib.closing((subscriber := device(session, iter("a"))).sock):
        assert subscriber.sub("readings", 1) == [1] and subscriber.pub("settings", "kept", 1, retain=True)
follower = follow(OLD)

received: set[str] = set()
members = dict(hub.running)  # their ports stay
turns = [itertools.cycle(order) for order in ("abc", "abc", "bca")]
loads = [
    Load("ORDERS", lambda: Worker(members[next(turns[0])], LOGINS["app"]), publisher("orders")),
    Load("READINGS", lambda: device("meter", turns[1]), lambda client, number: bool(client.pub("readings", str(number), 1))),
    Load("ALL", lambda: Worker(edge.server, LOGINS["app"]), publisher("local")),
    Load("listener", lambda: device("listener", turns[2]), receive),
]
go_on("with 0.7.0")
hub.release = NEW
for member in "abc":
    hub.stop(member)
    go_on(f"without {member}")
    hub.start(member)
    check(f"the new {member} can lead", all(hub.client(member).lead(member, stream) for stream in STREAMS))
    go_on(f"with the new {member}")
edge.upgrade()
standby.upgrade()
go_on("with the new leaf node and standby")
follower.terminate()
follower.wait(60)
follower = follow(NEW)
go_on("with the new follow")

confirmed = {load.name: load.finish() for load in loads[:3]}
missing = until(lambda: confirmed["READINGS"] - received.copy(), set(), 60)
check("a connected session gets each publish", not missing, sorted(missing)[:9])
sleeper, slept = device("sleeper", iter("b")), set[str]()
while confirmed["READINGS"] - slept and (batch := sleeper.take(10, 100)):
    slept.update(data for _, data, _, _ in batch)
check("a session that was away gets each publish", sleeper.present and confirmed["READINGS"] <= slept, sorted(confirmed["READINGS"] - slept)[:9])
newcomer = device("newcomer", iter("c"))
check("a retained message stays", newcomer.sub("settings", 1) == [1] and newcomer.take(10, 1) == [("settings", "kept", 1, 1)])
for member in "abc":
    js = hub.client(member)
    assert all(js.lead(member, stream) for stream in STREAMS)
    check_streams(js, member, STREAMS)

ended = time.monotonic()
is_current = until(lambda: migrate(NEW, "status", "--max-lag", f"{int(time.monotonic() - ended)}s").wait(60), 0, 60) == 0
hub.kill(*"abc")
check("the standby is current, and opens", is_current and migrate(NEW, "open").wait(120) == 0, Path(standby.server.dir, "migrate.log").read_text()[-300:])
check_streams(Worker(standby.server, LOGINS["app"]), "the standby", STREAMS[:2])
done()
