"""The manual's example of read permissions works with the Go, Java and Python clients.

Needs the nats CLI, go, java and pip, and jnats in Maven's local repository, where the build puts it.
"""
# case: gate=release seconds=37 cpu=13 needs=nats,network,go,javac

import os
import subprocess
import sys
import tempfile
from pathlib import Path

from peer import Server, check, done

HERE = Path(__file__).resolve().parent / "read_clients"
EXAMPLE = (HERE.parents[2] / "docs/operations/read-permissions.md").read_text().split("```conf\n")[1].split("```")[0]
JNATS = max(Path.home().glob(".m2/repository/io/nats/jnats/*/jnats-*[0-9].jar"))

with tempfile.TemporaryDirectory() as work, Server('listen: "127.0.0.1:@PORT@"\n' + EXAMPLE.replace("store_dir: data", 'store_dir: "@DIR@"')) as server:
    subprocess.run([sys.executable, "-m", "pip", "install", "--quiet", "--target", work, "nats-py==2.17.0"], check=True, timeout=200)
    for words in ("add profiles", "put profiles bob.city Rome"):
        subprocess.run(["nats", "--no-context", "-s", f"nats://admin:change-me@127.0.0.1:{server.port}", "kv", *words.split()], check=True, timeout=30)
    for name, command in (("Go", ["go", "run", "."]), ("Java", ["java", "-cp", str(JNATS), "Alice.java"]), ("Python", [sys.executable, "alice.py"])):
        url = f"nats://alice:change-me-too@127.0.0.1:{server.port}"
        ended = subprocess.run([*command, url], cwd=HERE, env={**os.environ, "PYTHONPATH": work}, check=False, timeout=200)
        check(f"{name} works with Alice's keys, and with no others", ended.returncode == 0)
    check("no request was denied", not (denied := [line for line in server.log().splitlines() if "Violation" in line]), denied)
done()
