"""Unmodified clients list, read, restore and remove object versions, on one server and on three.

Needs the nats CLI, go, java, node, npm and pip, and jnats in Maven's local repository, where the build puts it.
"""
# case: gate=release seconds=249 cpu=66 needs=nats,network,go,npm,javac

import glob
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile

import peer
from cluster_lib import ACCOUNTS, LOGINS, Cluster, Worker, until
from parity_lib import single

HERE = os.path.join(os.path.dirname(os.path.abspath(__file__)), "object_clients")
WORK = tempfile.mkdtemp()
NAME = "a/b???>>>@1.txt"  # its standard and URL encodings differ


def run(*command: str, given: bytes = b"", cwd: str = WORK) -> str:
    done = subprocess.run(command, input=given, capture_output=True, cwd=cwd, env={**os.environ, "PYTHONPATH": WORK}, timeout=200)
    if done.returncode:
        raise RuntimeError(f"{command}: {(done.stdout + done.stderr).decode()[-1500:]}")
    return done.stdout.decode()


def cli(url: str, bucket: str, name: str) -> None:
    def nats(verb: str, *words: str, given: bytes = b"") -> str:
        return run("nats", "--no-context", "--timeout=30s", "-s", url, "object", verb, bucket, *words, given=given)

    def read(what: str) -> bytes:
        nats("get", what, "--output", "out", "--force")
        with open(os.path.join(WORK, "out"), "rb") as file:
            return file.read()

    def numbers() -> list[str]:
        return re.findall(r"version=(\d+)", nats("info", name + "@versions"))

    for n in range(1, 5):
        nats("put", "--name", name, "--force", given=bytes([n]) * 100_000 * n)
    oldest, second, newest = numbers()
    assert "@version" not in nats("ls")
    assert read(f"{name}@version={second}") == b"\3" * 300_000
    nats("put", "--name", f"{name}@restore={oldest}")
    assert read(name) == b"\2" * 200_000
    nats("del", f"{name}@version={second}", "--force")
    assert numbers() == [newest, oldest]
    nats("del", name, "--force")
    nats("del", name + "@versions", "--force")


def use(where: str, client: Worker, port: int, replicas: int) -> None:
    url = f"nats://app:p@127.0.0.1:{port}"
    jnats = max(glob.glob(os.path.expanduser("~/.m2/repository/io/nats/jnats/*/jnats-*[0-9].jar")))
    drivers = {
        "cli": cli,
        "go": lambda *args: run("./go-client", *args, "new"),
        "go_legacy": lambda *args: run("./go-client", *args, "legacy"),
        "java": lambda *args: run("java", "-cp", jnats, os.path.join(HERE, "Versions.java"), *args),
        "python": lambda *args: run(sys.executable, os.path.join(HERE, "versions.py"), *args),
        "javascript": lambda *args: run("node", "versions.mjs", *args),
        "javascript_batched": lambda *args: run("node", "versions.mjs", *args, "batched"),
    }
    for bucket, driver in drivers.items():
        run("nats", "--no-context", "--timeout=30s", "-s", url, "object", "add", bucket, "--metadata", "natrium.versions=2",
            "--max-bucket-size", "2MiB", "--replicas", str(replicas))
        if bucket.endswith("_batched"):
            client.edit("OBJ_" + bucket, allow_batched=True)
        try:
            driver(url, bucket, NAME)
        except (RuntimeError, AssertionError) as failure:
            peer.check(f"{bucket}, {where}", False, repr(failure))
            continue
        request = json.dumps({"subjects_filter": f"$O.{bucket}.C.>"})
        left = until(lambda b=bucket, r=request: client.api("STREAM.INFO.OBJ_" + b, r)["state"].get("subjects", {}), {})
        peer.check(f"{bucket}, {where}: lists, reads, restores and removes, and no chunk is left", left == {}, left or "")


run("go", "build", "-o", os.path.join(WORK, "go-client"), ".", cwd=HERE)
run(sys.executable, "-m", "pip", "install", "--quiet", "--target", WORK, "nats-py==2.17.0")
run("npm", "install", "--prefix", WORK, "--no-audit", "--no-fund", "--ignore-scripts", "@nats-io/obj@3.4.0", "@nats-io/transport-node@3.4.0")
shutil.copy(os.path.join(HERE, "versions.mjs"), WORK)

with single(ACCOUNTS % "enabled") as server:
    use("one server", Worker(server, LOGINS["app"]), server.port, 1)
cluster = Cluster()
use("three replicas", cluster.client("a"), cluster.places["a"]["port"], 3)
peer.done()
