"""The manual's Keycloak example against a real Keycloak on loopback, with the nats CLI, nats.py and paho-mqtt.

Only the example's addresses and store directory are changed. KEYCLOAK_HOME is an unpacked Keycloak.
Keycloak runs on the JDK in KEYCLOAK_JAVA_HOME, if that is set, with a database in memory.
"""
# case: gate=search seconds=400 cpu=200 needs=nats,network,KEYCLOAK_HOME

import asyncio
import importlib
import json
import os
import queue
import re
import subprocess
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path
from typing import Any
from urllib.parse import urlencode
from urllib.request import Request, urlopen

from edge_lib import claims, client
from identity_lib import answer, with_oidc
from parity_lib import until
from peer import Server, ServerProcess, check, done, free_port

LIBRARIES = tempfile.mkdtemp()
subprocess.run([sys.executable, "-m", "pip", "install", "--quiet", "--target", LIBRARIES, "nats-py==2.17.*", "paho-mqtt==2.2.*"], check=True)
sys.path.append(LIBRARIES)
nats, paho = importlib.import_module("nats"), importlib.import_module("paho.mqtt.client")

PORT = free_port()
KEYCLOAK = f"http://127.0.0.1:{PORT}"
GROUPS = {"asker": ["/red"], "responder": ["/red", "/Domain Users"], "nested": ["/blue/red"], "loner": [], "root": [], "guest": ["/red"]}
ROLES = {"root": ["nats-admin"], "guest": []}
MAPPERS = {
    "oidc-audience-mapper": {"included.custom.audience": "nats"},
    "oidc-group-membership-mapper": {"claim.name": "groups", "full.path": "true"},
}
REALM = {
    "realm": "shop", "enabled": True,
    "roles": {"realm": [{"name": "nats-user"}, {"name": "nats-admin"}]},
    "groups": [{"name": "red"}, {"name": "Domain Users"}, {"name": "blue", "subGroups": [{"name": "red"}]}],
    "users": [{"username": name, "enabled": True, "firstName": name, "lastName": name, "email": name + "@example.com", "groups": groups,
               "realmRoles": ROLES.get(name, ["nats-user"]), "credentials": [{"type": "password", "value": name}]} for name, groups in GROUPS.items()],
    "clients": [{"clientId": name, "publicClient": True, "directAccessGrantsEnabled": True, "attributes": {"access.token.lifespan": seconds},
                 "protocolMappers": [{"name": kind, "protocol": "openid-connect", "protocolMapper": kind, "config": {"access.token.claim": "true", **config}}
                                     for kind, config in MAPPERS.items()]} for name, seconds in (("long", "900"), ("short", "8"))],
}


def start_keycloak(keycloak: ServerProcess) -> None:
    env = {"KC_BOOTSTRAP_ADMIN_USERNAME": "admin", "KC_BOOTSTRAP_ADMIN_PASSWORD": "admin", "JAVA_OPTS_APPEND": "-XX:TieredStopAtLevel=1"}
    if "KEYCLOAK_JAVA_HOME" in os.environ:
        env["JAVA_HOME"] = os.environ["KEYCLOAK_JAVA_HOME"]
    options = ["--http-host=127.0.0.1", f"--http-port={PORT}", "--cache=local", "--db=dev-mem"]
    keycloak.launch([os.environ["KEYCLOAK_HOME"] + "/bin/kc.sh", "start-dev", *options], env=env)


def token(user: str, client_id: str = "long", realm: str = "shop") -> str:
    form = urlencode({"grant_type": "password", "client_id": client_id, "username": user, "password": user})
    with urlopen(f"{KEYCLOAK}/realms/{realm}/protocol/openid-connect/token", form.encode(), timeout=120) as response:
        return json.load(response)["access_token"]


def is_ready() -> bool:
    try:
        return bool(token("admin", "admin-cli", "master"))
    except OSError:
        return False


def admin(method: str, path: str, body: object = None) -> Any:
    headers = {"Authorization": "Bearer " + token("admin", "admin-cli", "master"), "Content-Type": "application/json"}
    with urlopen(Request(f"{KEYCLOAK}/admin/realms{path}", json.dumps(body).encode() if body else None, headers, method=method), timeout=120) as response:
        return json.loads(response.read() or "null")


def example() -> str:
    page = (Path(__file__).resolve().parents[2] / "docs/operations/oidc.md").read_text()
    text = re.findall(r"## Keycloak\n.*?```conf\n(.*?)```", page, re.DOTALL)[0]
    for written, local in (("https://id.example.com", KEYCLOAK), ("/var/lib/nats", "@DIR@/store"), ("port: 1883", 'listen: "127.0.0.1:@WS@"')):
        assert written in text, written
        text = text.replace(written, local)
    return 'listen: "127.0.0.1:@PORT@"\n' + text


def may_publish(server: Server, user: str, subject: str) -> bool:
    connection = client(server, auth_token=token(user))
    connection.pub(subject)
    return connection.flush() == []


def check_rights(server: Server) -> None:
    check("a user without a role is refused", answer(server.port, token("guest")) == "Authorization Violation")
    check("an administrator gets in", may_publish(server, "root", "$SYS.REQ.SERVER.PING"))
    check("a user without a group gets in, and has no team", not may_publish(server, "loner", "teams.red.x"))
    check("a subgroup has its own subjects", may_publish(server, "nested", "teams.blue/red.x") and not may_publish(server, "nested", "teams.red.x"))


def check_request(server: Server) -> None:
    def cli(user: str, *arguments: str) -> list[str]:
        own = token(user)
        return ["nats", "--no-context", "-s", f"127.0.0.1:{server.port}", "--token", own, "--inbox-prefix", "_INBOX_" + claims(own)["sub"], *arguments]

    with subprocess.Popen(cli("responder", "reply", "teams.red.ping", "pong"), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as responder:
        try:
            request = cli("asker", "request", "--raw", "teams.red.ping", "hello")
            seen = until(lambda: subprocess.run(request, capture_output=True, text=True, timeout=30).stdout.strip(), "pong", 30)
            check("a member of the team, who is also in Domain Users, answers a request", seen == "pong", seen)
        finally:
            responder.terminate()


async def check_renewal(server: Server) -> None:
    reconnects: asyncio.Queue[None] = asyncio.Queue()

    async def on_reconnect() -> None:
        reconnects.put_nowait(None)

    connection = await nats.connect(f"nats://127.0.0.1:{server.port}", token=lambda: token("asker", "short"), reconnected_cb=on_reconnect)
    subscription = await connection.subscribe("teams.red.news")
    for expiry in (1, 2):
        await asyncio.wait_for(reconnects.get(), 60)
        await connection.publish("teams.red.news", b"renewed")
        check(f"nats.py goes on after expiry {expiry}", (await subscription.next_msg(10)).data == b"renewed")
    await connection.close()


def check_mqtt(server: Server, version: int) -> None:
    """A persistent session gets the message that was published between the expiry of its token and the renewal."""
    events: queue.Queue[str] = queue.Queue()

    def connect(name: str, password: str) -> Any:
        device = paho.Client(paho.CallbackAPIVersion.VERSION2, f"{name}{version}", protocol=version, reconnect_on_failure=False,
                             clean_session=None if version == 5 else False)
        device.username_pw_set("any", password)
        if name == "receiver":
            device.on_subscribe = lambda _client, _data, _id, codes, _properties: events.put(str(codes[0]))
            device.on_disconnect = lambda _client, _data, _flags, code, _properties: events.put(str(code))
            device.on_message = lambda _client, _data, message: events.put(message.payload.decode())
        lasting = paho.Properties(paho.PacketTypes.CONNECT)
        lasting.SessionExpiryInterval = 600
        device.connect("127.0.0.1", server.ws, **({"clean_start": False, "properties": lasting} if version == 5 else {}))
        device.loop_start()
        assert until(device.is_connected, True, 30)
        return device

    sender, receiver = connect("sender", token("asker")), connect("receiver", token("responder", "short"))
    receiver.subscribe("teams/red/#", 1)
    check(f"MQTT level {version} subscribes", (seen := events.get(timeout=30)) == "Granted QoS 1", seen)
    check("is closed at expiry", (seen := events.get(timeout=30)) == ("Not authorized" if version == 5 else "Unspecified error"), seen)
    sender.publish("teams/red/state", "meanwhile", 1).wait_for_publish(30)
    receiver = connect("receiver", token("responder"))
    check("and misses nothing", (seen := events.get(timeout=30)) == "meanwhile", seen)
    sender.disconnect()
    receiver.disconnect()


def check_withdrawal(server: Server) -> None:
    former, kind = token("asker"), "org.keycloak.keys.KeyProvider"
    connected = client(server, auth_token=former)
    leaked = next(key for key in admin("GET", f"/shop/components?type={kind}") if key["providerId"] == "rsa-generated")
    admin("POST", "/shop/components", {"name": "next", "providerId": "rsa-generated", "providerType": kind, "config": {"priority": ["200"]}})
    check("after a rotation, both keys admit", [answer(server.port, each) for each in (token("asker"), former)] == ["ok", "ok"])
    admin("DELETE", f"/shop/components/{leaked['id']}")
    server.reload()
    check("a reload closes the clients of a deleted key", {"line": "closed"} in connected.within(20))
    check("and refuses its tokens", answer(server.port, former) == "Authorization Violation")


with ExitStack() as running:
    keycloak = ServerProcess(os.path.join(tempfile.mkdtemp(), "log"), own_group=True)
    start_keycloak(keycloak)
    running.callback(keycloak.kill)
    keycloak.await_start(600, "Listening on")
    assert until(is_ready, True, 300), keycloak.log()
    admin("POST", "", REALM)
    server = running.enter_context(with_oidc(example()))
    assert server.wait_for("signing key(s)", 60), server.log()
    check_rights(server)
    check_request(server)
    asyncio.run(check_renewal(server))
    check_withdrawal(server)
    for level in (4, 5):
        check_mqtt(server, level)
done()
