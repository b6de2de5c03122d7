"""'nats server stream-check' and 'consumer-check' (nats on the PATH) list every stream and consumer of a healthy cluster, and call none unsynced."""
# case: gate=release seconds=71 cpu=18 needs=nats

import csv
import os
import subprocess
import tempfile
import time

from peer import check, done
from topology_lib import Sites

sites = Sites({"east": "abc"})
sites.gathered()
js = sites.client("a")
for n, server in enumerate("aabc", 1):
    js.stream(f"ONE{n}", subjects=[f"one{n}"], placement={"tags": [server]})
    js.fill_stream(f"one{n}", n)
js.stream("THREE", subjects=["three"], num_replicas=3)
js.fill_stream("three", 20)
for n in range(1, 4):
    js.consumer("THREE", f"c{n}")
    for each in js.fetch("THREE", f"c{n}", n):
        js.ack(each)
time.sleep(3)


def table(command: str) -> list[list[str]]:
    with tempfile.TemporaryDirectory() as home:
        text = subprocess.run(["nats", "-s", f"nats://sys:p@127.0.0.1:{sites.running['a'].port}", "server", command, "--csv"],
                              capture_output=True, text=True, timeout=60, check=True, env={**os.environ, "HOME": home, "XDG_CONFIG_HOME": home}).stdout
    return [row for row in csv.reader(text.splitlines()) if len(row) > 5 and row[0] and row[0] not in ("Stream Replica", "Consumer")]


rows = table("stream-check")
check("stream-check has every stream", (seen := sorted({row[0] for row in rows})) == ["ONE1", "ONE2", "ONE3", "ONE4", "THREE"], seen)
check("all in sync", not (seen := [(row[0], row[12]) for row in rows if row[12] != "IN SYNC"]), seen)
rows = table("consumer-check")
check("consumer-check has every consumer three times", (seen := sorted(row[0] for row in rows)) == sorted(["c1", "c2", "c3"] * 3), seen)
check("all in sync", not (seen := [(row[0], row[9]) for row in rows if "UNSYNCED" in row[9] or "MULTI" in row[9]]), seen)
done()
