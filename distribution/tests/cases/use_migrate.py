"""`natrium migrate` logs in as the nats CLI does, and undoes its fence for a schedule and on SIGTERM. Needs openssl."""
# case: gate=release seconds=10 cpu=8 needs=openssl

import contextlib
import json
import os
import select
import socket
import ssl
import subprocess
import sys
import tempfile
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

from edge_lib import ask, certificates
from operator_lib import Realm, user
from parity_lib import until
from peer import Client, Key, Server, check, done

NATRIUM = Path(sys.argv[1]).resolve().with_name("natrium")
FOLDER = Path(tempfile.mkdtemp(prefix="my keys "))
PATIENCE = 60
PASSWORD, TOKEN = "p@ss,word/1", "t0ken-of-the-third"
LISTEN = 'listen: "127.0.0.1:@PORT@"\n'
JETSTREAM = 'jetstream { store_dir: "@DIR@/store", domain: %s }\n'
TLS = f'cert_file: "{FOLDER}/server.crt", key_file: "{FOLDER}/server.key", ca_file: "{FOLDER}/ca.crt", verify: true, timeout: {PATIENCE}'
# A switch sends this behind the fence, before it looks at the origin for the last time.
LAST_STEP = b".STANDBY.CONSUMERS."
realm, account, key = Realm(), Key("A"), Key("U")
jwt = account.user(key, "mover")


def save_on_windows(name: str, text: str) -> None:
    (FOLDER / name).write_bytes(text.replace("\n", "\r\n").encode("utf-8-sig"))


def write_credentials() -> None:
    certificates(str(FOLDER))
    for command in ("pkey -in server.key -traditional -out pkcs1.key",
                    "ecparam -name prime256v1 -genkey -out ec.key",
                    "req -new -key ec.key -subj /CN=mover -out ec.csr",
                    "x509 -req -in ec.csr -CA ca.crt -CAkey ca.key -days 30 -out ec.crt -extfile server.ext"):
        subprocess.run(["openssl", *command.split()], check=True, capture_output=True, cwd=FOLDER)
    for name in ("ec.key", "ec.crt"):
        save_on_windows(name, (FOLDER / name).read_text())
    save_on_windows("user.nk", key.seed + "\n")
    blocks = {"NATS USER JWT": jwt, "USER NKEY SEED": key.seed}
    save_on_windows("user.creds", "".join(f"-----BEGIN {kind}-----\n{text}\n------END {kind}------\n\n" for kind, text in blocks.items()))


def write_context() -> None:
    files = {"creds": "user.creds", "ca": "ca.crt", "cert": "ec.crt", "key": "ec.key"}
    context = {"url": f"tls://localhost:{origin.port}", "jetstream_domain": "old", **{field: str(FOLDER / name) for field, name in files.items()}}
    (FOLDER / "nats/context").mkdir(parents=True)
    save_on_windows("nats/context/old.json", json.dumps(context, indent=2))


def serve(config: str) -> Server:
    server = Server(config, ready=False)
    cleanup.callback(server.kill)
    return server


def at_origin(subject: str, body: object = "") -> Any:
    with contextlib.closing(origin_client()) as client:
        return ask(client, subject, body, PATIENCE)


def origin_client() -> Client:
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.load_verify_locations(FOLDER / "ca.crt")
    tls.load_cert_chain(FOLDER / "server.crt", FOLDER / "server.key")
    return Client(origin.port, {"jwt": user(account)}, tls=tls, timeout=PATIENCE)


def at_target(subject: str, body: object = "") -> Any:
    with contextlib.closing(Client(target.port, {"user": "mover", "pass": PASSWORD}, timeout=PATIENCE)) as client:
        return ask(client, subject, body, PATIENCE)


def fence(stream: str) -> tuple[bool, bool]:
    """Whether the stream has lost its subjects, and whether its consumer is paused."""
    subjects = at_origin(f"$JS.API.STREAM.INFO.{stream}")["config"]["subjects"]
    return subjects != [f"{stream}.*"], at_origin(f"$JS.API.CONSUMER.INFO.{stream}.worker").get("paused", False)


def start(arguments: str, **variables: str) -> "subprocess.Popen[str]":
    env = {**os.environ, "XDG_CONFIG_HOME": str(FOLDER), **variables}
    words = [str(NATRIUM), "migrate", *arguments.split()]
    process = subprocess.Popen(words, cwd=FOLDER, env=env, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    cleanup.callback(process.kill)
    return process


def reveals(text: str) -> bool:
    return any(secret in text for secret in (PASSWORD, "p%40ss", TOKEN, key.seed, jwt))


def expect(what: str, process: "subprocess.Popen[str]", status: int, says: str) -> None:
    output = process.communicate()[0]
    check(what, process.returncode == status and says in output and not reveals(output), f"{process.returncode}\n{output}")


def relay(passes: Callable[[], bool]) -> str:
    """An address of the target that stops a switch at its last step, so that no outcome depends on the machine's speed."""
    listener = socket.create_server(("127.0.0.1", 0))

    def forward(near: socket.socket) -> None:
        tail = b""
        with contextlib.suppress(ConnectionError), near, socket.create_connection(("127.0.0.1", target.port)) as far:
            while data := (sender := select.select([near, far], [], [])[0][0]).recv(1 << 16):
                if sender is near:
                    if LAST_STEP in tail + data and not passes():
                        return
                    tail = (tail + data)[1 - len(LAST_STEP):]
                (far if sender is near else near).sendall(data)

    def accept() -> None:
        while True:
            threading.Thread(target=forward, args=(listener.accept()[0],), daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
    return f"127.0.0.1:{listener.getsockname()[1]}"


def after_a_tick() -> bool:
    def last() -> int:
        return int(at_origin("$JS.API.STREAM.INFO.ticks")["state"]["last_seq"])

    before = last()
    return bool(until(lambda: last() > before, True, PATIENCE))


def never() -> bool:
    held.set()
    return False


write_credentials()
held = threading.Event()
with contextlib.ExitStack() as cleanup:
    limits = dict.fromkeys(("disk_storage", "mem_storage", "streams", "consumer"), -1)
    origin = serve(realm.config(tokens=[realm.account(account, limits)], more=JETSTREAM % "old" + f"tls {{ {TLS} }}"))
    users = f'{{ user: mover, password: "{PASSWORD}" }}, {{ nkey: {key.public} }}'
    target = serve(LISTEN + JETSTREAM % "new" + f"authorization {{ timeout: {PATIENCE}, users: [{users}] }}")
    third = serve(LISTEN + JETSTREAM % "third" + f'authorization {{ timeout: {PATIENCE}, token: "{TOKEN}" }}\ntls {{ {TLS}, handshake_first: true }}')
    for started in (origin, target, third):
        started.await_start(PATIENCE)
    write_context()
    for each in ("orders", "ticks"):
        at_origin(f"$JS.API.STREAM.CREATE.{each}", {"name": each, "subjects": [f"{each}.*"], "allow_msg_schedules": each == "ticks"})
        at_origin(f"$JS.API.CONSUMER.CREATE.{each}.worker", {"stream_name": each, "config": {"durable_name": "worker", "ack_policy": "explicit"}})
    at_origin("orders.new", "first")
    with contextlib.closing(origin_client()) as scheduler:
        scheduler.pub("ticks.schedule", "tick", headers={"Nats-Schedule": "@every 1s", "Nats-Schedule-Target": "ticks.fired"})
        scheduler.flush()

    wrong = start(f"status --from mover:{TOKEN}@127.0.0.1:{target.port} --to mover:{TOKEN}@127.0.0.1:{target.port}")
    run = start(f"status --from localhost:{origin.port} --from-creds user.creds --from-tlsca ca.crt --from-tlscert server.crt --from-tlskey pkcs1.key"
                f" --to localhost:{third.port} --to-tlsfirst --to-tlsca ca.crt --to-tlscert server.crt --to-tlskey server.key", NATRIUM_TO_TOKEN=TOKEN)
    expect("creds with a PKCS#1 key, and a token with TLS first and a PKCS#8 key", run, 0, "orders")
    expect("a wrong password is refused", wrong, 1, "Authorization Violation")

    run = start(f"switch --streams ticks --max-wait 3s --from-context old --to {relay(after_a_tick)} --to-nkey user.nk")
    expect("with a context, an EC key and an nkey, a schedule stops the switch", run, 1, "from a schedule")
    check("and the fence is undone", fence("ticks") == (False, False) and at_origin("ticks.other")["seq"] > 0)

    run = start(f"switch --streams orders --timeout 5m --from-context old --to {relay(never)} --to-user mover", NATRIUM_TO_PASSWORD=PASSWORD)
    check("with a password, a switch fences the origin", held.wait(PATIENCE) and fence("orders") == (True, True))
    run.terminate()
    expect("SIGTERM ends it", run, 143, "fence is undone")
    check("and the origin serves again", fence("orders") == (False, False) and at_origin("orders.new", "second")["seq"] == 2)
    check("while the copy takes no publish", at_target("orders.new") == "503")

    run = start(f"switch --streams orders --from-context old --to nats://mover:p%40ss%2Cword%2F1@127.0.0.1:{target.port} --to-js-domain new")
    expect("with a password in the URL and two domains, the next switch succeeds", run, 0, "Switched 1 stream")
    check("only the target takes publishes", at_origin("orders.new") == "503" and at_target("orders.new", "third")["seq"] == 3)
    seen = [at_target("$JS.API.CONSUMER.MSG.NEXT.orders.worker") for _ in range(3)]
    check("and its consumer delivers all messages", seen == ["first", "second", "third"], seen)
    target.stop()
    store = "".join(path.read_bytes().strip(b"\0").decode("latin-1") for path in Path(target.dir, "store").rglob("*") if path.is_file())
    check("the stored progress has no credentials", "SWITCHED" in store and not reveals(store))
done()
