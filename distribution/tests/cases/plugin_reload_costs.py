"""Each reload costs what the manual's table says, and what the command announces."""
# case: part=single args=single gate=release seconds=60 cpu=65
# case: part=linked args=linked gate=release seconds=45 cpu=40
# case: part=clustered args=clustered gate=release seconds=25 cpu=25

import contextlib
import json
import os
import re
import select
import socket
import subprocess
import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from shutil import copy
from tempfile import mkdtemp
from threading import Event
from typing import Any

from cluster_lib import ACCOUNTS, LOGINS, SECOND, Cluster, Worker, port, problem, status
from edge_lib import Mqtt, crosses
from operator_lib import Realm, admits
from peer import Client, Key, Server, check, done
from plugin_lib import HOME, page
from rig import eventually, http_text

DOCS = Path(__file__).resolve().parents[2] / "docs"
TABLE = (DOCS / "operations/plugins.md").read_text().split("## What a reload costs")[1].split("\n## ")[0]
ROWS = {name: (set(re.findall("`(.+?)`", restarts)), set(closes.strip().split(", ")) - {""})
        for name, restarts, closes in re.findall(r"(?m)^\| `(.+?)` \|(.*?)\|(.*?)\|", TABLE)}
JARS = {re.sub(r"natrium-plugin-|-\d.*", "", jar.name): jar for jar in HOME.glob("*plugins/*.jar")}
PLUGINS = mkdtemp()
ENV = {"NATRIUM_CACHE": "off", "NATRIUM_JAVA_OPTS": f"{os.environ.get('NATRIUM_JAVA_OPTS', '')} -Dnatrium.plugins={PLUGINS}"}
MONITOR = 'http: "127.0.0.1:@WS@"\n'
COMMON = 'listen: "127.0.0.1:@PORT@"\n' + MONITOR
UPGRADE = "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
IsClosed = Callable[[], bool]


def install(*plugins: str) -> None:
    """Only these, because the command reads every jar."""
    for former in Path(PLUGINS).glob("*.jar"):
        former.unlink()
    for plugin in {"tcp", "monitoring", "auth-basic", *plugins}:
        copy(JARS[plugin], PLUGINS)


def document(server: Server, path: str) -> Any:
    return json.loads(http_text(server.ws, path))


def starts(server: Server) -> dict[str, str]:
    return {each["id"]: each["started"] for each in document(server, "/pluginz")["plugins"] if each["state"] == "active"}


def watch(connection: socket.socket) -> IsClosed:
    def is_closed() -> bool:
        with contextlib.suppress(ConnectionError):
            while select.select([connection], [], [], 0)[0]:
                if not connection.recv(1 << 16):
                    return True
            return False
        return True

    return is_closed


def get(door: int, path: str, headers: str = "") -> socket.socket:
    connection = socket.create_connection(("127.0.0.1", door), 30)
    connection.sendall(f"GET {path} HTTP/1.1\r\nHost: 127.0.0.1:{door}\r\n{headers}\r\n".encode())
    assert (head := connection.recv(1 << 16))[9:12] in (b"101", b"200"), head
    return connection


@contextlib.contextmanager
def repeating(*steps: Callable[[], Any]) -> Iterator[list[Any]]:
    stop = Event()
    results: list[Any] = []

    def run(step: Callable[[], Any]) -> None:
        results.append(step())
        while not stop.wait(0.02):
            results.append(step())

    with ThreadPoolExecutor() as pool:
        running = [pool.submit(run, step) for step in steps]
        try:
            yield results
        finally:
            stop.set()
    for each in running:
        each.result()


def reload(server: Server, plugin: str, admin: Worker) -> None:
    subject = f"$SYS.REQ.SERVER.{document(server, '/varz')['server_id']}.PLUGIN.RELOAD"
    before = starts(server)
    if plugin == "tcp" and admin.info["port"] == server.port:
        admin.post(subject, plugin)
        assert server.wait_for("Plugin tcp reloaded", 60)
    else:
        answer = admin.ask(subject, plugin, None, 40)
        check(f"{plugin}: the request is answered", not problem(answer), problem(answer))
    after = starts(server)
    restarted = {each for each in before if before[each] != after[each]}
    check(f"{plugin}: what restarts", restarted == ROWS[plugin][0] & before.keys() | {plugin}, restarted)


def check_row(server: Server, plugin: str, admin: Worker, connect: Callable[[], dict[str, IsClosed]], *steps: Callable[[], str]) -> None:
    """Each step gives what has gone wrong, and is repeated during a reload that closes nothing."""
    words = [str(HOME / "bin/natrium"), "plugin", "reload", plugin, "--dry-run", "--monitor", f"127.0.0.1:{server.ws}"]
    said = dict(line.split(": ") for line in subprocess.check_output(words, env={**os.environ, **ENV}, text=True).splitlines())
    restarts, closes = ROWS[plugin]
    connections = {"monitoring": watch(get(server.ws, "/livez")), **connect()}
    with repeating(*[] if closes else [lambda: "" if (seen := page(server, "/healthz"))[0] == 200 else seen[1], *steps]) as failures:
        reload(server, plugin, admin)
    check(f"{plugin}: nothing else fails", not any(failures), set(failures))
    expected = closes & connections.keys()
    eventually(lambda: all(connections[kind]() for kind in expected), 10)
    closed = {kind for kind, is_closed in connections.items() if is_closed()}
    check(f"{plugin}: what closes", closed == expected, closed)
    check(f"{plugin}: what is announced", set(said["Restarts"].split(", ")) == restarts & starts(server).keys() | {plugin}
          and set(said["Closes"].split(", ")) == ({f"{kind} connections" for kind in expected} or {"nothing"}), said)


def single() -> None:
    websocket, mqtt, api, unused = port(), port(), port(), port()
    accounts = (ACCOUNTS % "enabled").replace("SYS {", "TRAIL { jetstream: enabled }\n  SYS {")
    config = COMMON + accounts + f"""server_name: one, jetstream {{ store_dir: "@DIR@/store" }}
      websocket {{ listen: "127.0.0.1:{websocket}", no_tls: true }}, mqtt {{ listen: "127.0.0.1:{mqtt}" }}, http_api {{ listen: "127.0.0.1:{api}" }}
      authorization {{ timeout: 60, auth_callout {{ issuer: {Key("A").public}, account: SYS, auth_users: [sys], allowed_accounts: [SYS] }} }}
      plugins {{
        audit {{ account: TRAIL }}
        auth-oidc {{ issuers: [{{ issuer: "https://127.0.0.1:{unused}", audience: nats, algorithms: [RS256], rules: [{{ account: APP }}] }}] }}
        opentelemetry {{ endpoint: "http://127.0.0.1:{unused}" }}
        quotas {{ limits: [{{ account: APP, messages_per_second: 100000 }}] }}
        store-s3 {{ archives {{ cold {{ directory: "{mkdtemp()}", accounts: "*" }} }} }}
      }}"""
    plugins = sorted(ROWS.keys() - {"cluster", "gateway", "leafnode", "auth-jwt"})
    install(*plugins)
    with Server(config, env=ENV, port=port()) as server:
        Worker(server, LOGINS["app"]).stream("S")
        for plugin in plugins:
            check_single(server, plugin, websocket, mqtt, api)
    install("auth-jwt")
    realm = Realm()
    with Server(realm.config(more=MONITOR + "authorization { timeout: 60 }"), env=ENV) as server:
        admin = Worker(server, {"jwt": realm.admin})
        check_row(server, "auth-jwt", admin, lambda: {"NATS client": watch(admin.sock)}, lambda: "" if admits(server, realm.admin) else "a login")


def check_single(server: Server, plugin: str, websocket: int, mqtt: int, api: int) -> None:
    app = Worker(server, LOGINS["app"])
    app.consumer("S", plugin, pause_until="2200-01-01T00:00:00Z")
    pull, will = app.pull("S", plugin, batch=1, expires=120 * SECOND), app.listen("will." + plugin)
    device = Mqtt(mqtt, plugin, user="app", password="p", will=("will/" + plugin, "gone", 0, False))
    idle = Worker(server, LOGINS["app"])

    def connect() -> dict[str, IsClosed]:
        browser, hello = get(websocket, "/", UPGRADE), f"CONNECT {json.dumps(LOGINS['app'])}\r\n".encode()
        browser.sendall(bytes([0x82, 0x80 | len(hello), 0, 0, 0, 0]) + hello)
        reader = get(api, "/v1/streams/S?only_new=true", "Authorization: Basic YXBwOnA=\r\n")
        return {"NATS client": watch(idle.sock), "WebSocket": watch(browser), "MQTT": watch(device.sock), "HTTP API": watch(reader)}

    def log_in() -> str:
        with contextlib.closing(Client(server.port, LOGINS["app"], timeout=30)) as client:
            return str(client.flush() or "")

    check_row(server, plugin, Worker(server, LOGINS["sys"]), connect, log_in,
              lambda: problem(app.ask("S", "x", None, 30)), lambda: "" if device.pub("t", "x", 1) else "an MQTT publish")
    if plugin != "tcp":
        wills = app.take(will, 1, 10 if plugin == "mqtt" else 0.05)
        check(f"{plugin}: wills", bool(wills) == (plugin == "mqtt"), wills)
        ends = [status(each)[:3] for each in app.take(pull, 1, 0.05)]
        check(f"{plugin}: a waiting pull", ends == (["409"] if plugin == "jetstream" else []), ends)


def links(server: Server) -> dict[str, set[int]]:
    gateways = document(server, "/gatewayz")
    both_ways = [*gateways["outbound_gateways"].values(), *sum(gateways["inbound_gateways"].values(), [])]
    return {"route": {each["rid"] for each in document(server, "/routez")["routes"]},
            "gateway": {each["connection"]["cid"] for each in both_ways},
            "leaf node": {each["id"] for each in document(server, "/leafz")["leafs"]}}


def linked() -> None:
    """The second server dials. Without the announcement, a leaf node would wait for an hour, and the others would log errors."""
    door, back = port(), port()
    blocks = {
        "cluster": [f'cluster {{ name: c, listen: "127.0.0.1:{door}" }}',
                    f'cluster {{ name: c, listen: "127.0.0.1:{back}", routes: ["nats://127.0.0.1:{door}"] }}'],
        "gateway": [f'gateway {{ name: a, listen: "127.0.0.1:{door}" }}',
                    f'gateway {{ name: b, listen: "127.0.0.1:{back}", gateways: [{{ name: a, url: "nats://127.0.0.1:{door}" }}] }}'],
        "leafnode": [f'leafnodes {{ listen: "127.0.0.1:{door}" }}',
                     f'leafnodes {{ reconnect: "1h", remotes: [{{ url: "nats://sys:p@127.0.0.1:{door}", account: SYS }}] }}'],
    }
    for plugin, pair in blocks.items():
        install(plugin)
        configs = [COMMON + ACCOUNTS % "disabled" + block for block in pair]
        with Server(configs[0], env=ENV, port=port()) as first, Server(configs[1], env=ENV, port=port()) as second:
            check_link(plugin, first, second)


def check_link(plugin: str, first: Server, second: Server) -> None:
    def admin(at: Server, other: Server) -> Worker:
        near, far = Worker(at, LOGINS["sys"]), Worker(other, LOGINS["sys"])
        assert crosses(near, far, seconds=30) and crosses(far, near, seconds=30)
        return near

    def connect() -> dict[str, IsClosed]:
        before = links(first)
        (kind,) = ROWS[plugin][1]
        assert before[kind]
        return {"NATS client": watch(Worker(first, LOGINS["app"]).sock), kind: lambda: not before[kind] & links(first)[kind]}

    for each in (plugin, "tcp"):
        check_row(first, each, admin(second, first), connect)
    reload(second, plugin, admin(first, second))
    errors = [line for line in (first.log() + second.log()).splitlines() if "[ERR]" in line]
    check(f"{plugin}: no attempt to connect counts as a failure", not errors, errors)


def clustered() -> None:
    cluster = Cluster()
    assert not problem(cluster.client().stream("S", num_replicas=3))
    admin = cluster.client("a", "sys")
    assert all(cluster.healthy(name) for name in "abc")
    with repeating(lambda: "".join({cluster.health(name) for name in "abc"} - {"ok"})) as failures:
        inboxes = [admin.post(f"$SYS.REQ.SERVER.{cluster.http(name, '/varz')['server_id']}.PLUGIN.RELOAD", "jetstream") for name in "abc"]
        check("all servers reload jetstream at once", not any(problem(json.loads(admin.take(each, 1, 120)[0]["data"])) for each in inboxes))
    check("all stay healthy", not any(failures), set(failures))


check("each shipped plugin has a row", JARS.keys() == ROWS.keys(), JARS.keys() ^ ROWS.keys())
{"single": single, "linked": linked, "clustered": clustered}[sys.argv[2]]()
done()
