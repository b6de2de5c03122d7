"""Each machine of rig/machine.sh reaches its servers, and a pod that outgrows its memory fails the run."""
# case: gate=release seconds=50 cpu=50 needs=cc

import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import peer
from cluster_lib import Worker
from rig import eventually, http_text

MACHINE = Path(__file__).resolve().parents[1] / "rig/machine.sh"
MIB = 1 << 20


def describe(variant):
    """The tester's part. Like churn, it asks for a large heap."""
    options = "-Xmx512m -XX:+PrintCommandLineFlags"
    if variant == "greedy":
        options += " -Xms190m -XX:+AlwaysPreTouch -XX:InitialCodeCacheSize=220m -XX:ReservedCodeCacheSize=220m -XX:-SegmentedCodeCache"
    http = peer.free_port()
    config = f'server_name: a\nlisten: "127.0.0.1:@PORT@"\nhttp: "127.0.0.1:{http}"\njetstream {{ store_dir: "@DIR@" }}\n'
    if variant == "cluster":
        config += f'cluster {{ name: c, listen: "127.0.0.1:{peer.free_port()}", routes: ["nats://127.0.0.1:{peer.free_port()}"] }}\n'
    with peer.Server(config, env={"NATRIUM_JAVA_OPTS": options, "NATRIUM_CACHE": "off"}, ready=variant != "greedy") as server:
        if variant == "greedy":
            print(json.dumps({"killed": eventually(lambda: not server.is_running(), 60)}))
            return
        facts = {"cores": json.loads(http_text(http, "/varz"))["cores"], "heap": int(server.log().split("-XX:MaxHeapSize=")[1].split()[0]) // MIB}
        if variant != "cluster":
            client = Worker(server, {})
            client.stream("S", subjects=["s"])
            waits = []
            for _ in range(50):
                start = time.monotonic()
                assert "seq" in client.ask("s")
                waits.append(time.monotonic() - start)
            facts["fastest_ms"] = 1000 * min(waits)
            facts["shards"] = 1 + len(list(Path(server.dir).rglob("shard-*")))
        print(json.dumps(facts))


def on(machine, variant="single"):
    tester = Path(tempfile.mkdtemp()) / "tester"
    tester.write_text(f'#!/bin/sh\nexec "{sys.executable}" -B "{os.path.abspath(__file__)}" "$@"\n')
    tester.chmod(0o755)
    run = subprocess.run([MACHINE, machine, tester, sys.argv[1], variant], stdout=subprocess.PIPE, text=True)
    facts = json.loads(next((line for line in run.stdout.splitlines() if line.startswith("{")), "{}"))
    return {**facts, "status": run.returncode, "output": run.stdout}


def expect(machine, variant="single", **expected):
    facts = on(machine, variant)
    peer.check(f"{machine}, {variant}: {expected}", {"status": 0, **expected}.items() <= facts.items(), facts)
    return facts


if len(sys.argv) > 2:
    describe(sys.argv[2])
    sys.exit()

expect("device", cores=1, heap=60, shards=1)  # of which its limits count 32 MiB
expect("pod", cores=32, heap=192, shards=1)
expect("pod", "cluster", cores=32, heap=224)
expect("large", cores=32, heap=512, shards=8)
peer.check("no PubAck is faster than a slow disk's fsync", expect("slow-disk", heap=512, shards=1).get("fastest_ms", 0) >= 5)
peer.check("the run names the limit", "its limit is 384 MiB" in expect("pod", "greedy", killed=True, status=1)["output"])
unused = subprocess.check_output([MACHINE, "large", "true", sys.argv[1]], text=True)
peer.check("a machine without a server counts as not tried", unused.startswith("not tried large: "), unused)
peer.done()
