"""With the CLI alone, the trail says who deleted a consumer and who read a bucket: over NATS, HTTP, MQTT and a leaf node."""
# case: gate=release seconds=20 cpu=15 needs=nats,curl

import json
import socket
import struct
from typing import Any

from http_lib import API, curl, nats
from parity_lib import until
from peer import Client, Server, check, done, free_port

MQTT, LEAF = free_port(), free_port()
CONFIG = f"""server_name: hub, listen: "127.0.0.1:@PORT@", jetstream {{ store_dir: "@DIR@/store", domain: hub }}
mqtt {{ listen: "127.0.0.1:{MQTT}" }}, leafnodes {{ listen: "127.0.0.1:{LEAF}" }}
accounts {{
  SHOP {{ jetstream: enabled, users: [{{user: ann, password: Zq7}}, {{user: web, password: Zq7}}, {{user: site, password: Zq7}}
         {{user: device, password: Zq7, permissions: {{publish: "open.>", subscribe: ["open.>", "_INBOX.>"]}}}}] }}
  SECURITY {{ jetstream: enabled, users: [{{user: auditor, password: Zq7}}] }}
}}
plugins {{ audit {{ account: SECURITY, interval: "1s" }} }}
"""
FORGED = 'Natrium-Actor: {"user":"eve"}\r\nNats-Request-Info: {"acc":"SHOP","user":"eve"}\r\n'


def cli(user: str, *words: str) -> str:
    return str(nats(hub.port, "--user", user, "--password", "Zq7", *words).decode())


def records(subjects: str) -> list[dict[str, Any]]:
    lines = cli("auditor", "subscribe", "AUDIT." + subjects, "--stream", "AUDIT", "--since", "24h", "--raw", "--wait", "1s")
    return [json.loads(line) for line in lines.splitlines() if line.startswith("{")]


def expect(what: str, subjects: str, wanted: set[str]) -> None:
    def found() -> set[str]:
        return {f"{each['action']} {each['client'].get('user')} {each['client']['protocol']}" for each in records(subjects)}
    check(what, until(found, wanted, 20) == wanted, found())


def text(value: str) -> bytes:
    return struct.pack(">H", len(value)) + value.encode()


with Server(API + CONFIG, env={"NATRIUM_PLUGINS": "http,audit"}) as hub, Server(
        f'listen: "127.0.0.1:@PORT@", leafnodes {{ remotes: [{{url: "nats://site:Zq7@127.0.0.1:{LEAF}"}}] }}') as leaf:
    cli("ann", "kv", "add", "customers")
    cli("ann", "kv", "put", "customers", "c7", "address-Zq7")
    cli("ann", "object", "add", "files")
    cli("ann", "kv", "get", "customers", "c7")
    for name in ("billing", "far"):
        cli("ann", "consumer", "add", "KV_customers", name, "--pull", "--defaults")
    cli("ann", "consumer", "rm", "KV_customers", "billing", "--force")
    check("HTTP reads the key", curl(hub.ws, "kv/customers/c7", "-u", "web:Zq7") == (200, b"address-Zq7"))
    check("HTTP refuses a deletion", curl(hub.ws, "objects/files/a", "-u", "device:Zq7", "-X", "DELETE")[0] == 403)

    far = Client(leaf.port)
    far.send("SUB reply 1\r\n")
    for subject in ("DIRECT.GET.KV_customers.$KV.customers.c7", "CONSUMER.DELETE.KV_customers.far"):
        block = f"NATS/1.0\r\n{FORGED}\r\n"

        def is_answered(request: str = f"HPUB $JS.hub.API.{subject} reply {len(block)} {len(block)}\r\n{block}\r\n") -> bool:
            far.send(request)
            return bool(far.next().get("data"))
        check("the hub answers the leaf node's client", until(is_answered, True, 20))

    with socket.create_connection(("127.0.0.1", MQTT), 20) as device:
        connect = text("MQTT") + b"\x04\xc2\x00\x3c" + text("d1") + text("device") + text("Zq7")
        subscribe = b"\x00\x01" + text("closed") + b"\x00"
        device.sendall(bytes([0x10, len(connect)]) + connect + bytes([0x82, len(subscribe)]) + subscribe)
        check("MQTT refuses a subscription", device.makefile("rb").read(9)[-1] == 0x80)

    expect("who deleted the consumers", "change.SHOP.KV_customers.consumer_delete.*",
           {"consumer.delete ann nats", "consumer.delete site leafnode"})
    expect("who read the bucket", "read.SHOP.KV_customers.>", {"read ann nats", "read web http", "read site leafnode"})
    expect("who was refused", "refusal.SHOP.>", {"publish device http", "subscribe device mqtt"})
    expect("who logged in", "login.SHOP.>",
           {"login ann nats", "login web http", "login device http", "login device mqtt", "login site leafnode"})
    everything = json.dumps(records(">"))
    check("no record has a password, a value or a false user", "Zq7" not in everything and '"eve"' not in everything)
done()
