"""Three replicas archive to SeaweedFS through kills during uploads, 503s, cut responses, a lost disk and an outage.

    archive_faults.py SERVER [--kills N] [--outage SECONDS] [--batch MESSAGES]
"""
# case: gate=search seconds=164 cpu=71 needs=weed,curl

import argparse
import hashlib
import json
import re
import threading
import time
from collections import Counter
from typing import Any

from archive_lib import SECRET, Gate, Seaweed, eventually, plugins
from cluster_lib import ACCOUNTS, Cluster, problem
from peer import check, done, note

parser = argparse.ArgumentParser()
parser.add_argument("server")
parser.add_argument("--kills", type=int, default=3)
parser.add_argument("--outage", type=int, default=20)
parser.add_argument("--batch", type=int, default=200, help="messages of 2 KB that are published five times a second")
options = parser.parse_args()

plugins()
bucket = Seaweed()
gate = Gate(bucket.port)
cluster = Cluster(accounts=ACCOUNTS % "enabled" + gate.config("512KB"), jetstream="max_file_store: 32MB")
acknowledged: dict[int, bytes] = {}
refusals: set[str] = set()
stopping = threading.Event()


def payload(number: int) -> bytes:
    return b"%d " % number + hashlib.shake_128(b"%d" % number).digest(2000)


def publish() -> None:
    number, js = 0, None
    while not stopping.wait(0.2):
        try:
            js = js or cluster.client()
            sent = {js.post("s.a", payload(each)): each for each in range(number, number + options.batch)}
            number += options.batch
            end = time.time() + 3
            for inbox, each in sent.items():
                for answer in js.take(inbox, 1, end - time.time()):
                    ack = json.loads(answer["data"] or '{"error": {}}')
                    if "error" in ack:
                        refusals.add(problem(ack))
                    else:
                        acknowledged[ack["seq"]] = hashlib.sha256(payload(each)).digest()
        except (OSError, EOFError, KeyError, RuntimeError):
            js = None  # its server was killed


def state() -> dict[str, Any]:
    js = cluster.client()
    found: dict[str, Any] = js.api("STREAM.INFO.S").get("state", {"archive": {}})
    js.close()
    return found


def kinds() -> Counter[str]:
    """The number of objects of each kind."""
    return Counter(re.sub(r"^(archive-id|chunk|manifest)-.*", r"\1", name.split("/")[-1]) for name in bucket.names())


def verify(reader: str) -> None:
    js = cluster.client()
    check(f"{reader} leads", js.whole("S", seconds=120) and js.lead(reader, "S"))
    js.consumer("S", reader, ack_policy="none")
    got: dict[int, bytes] = {}
    count, end = state()["messages"], time.time() + 300
    while len(got) < count and time.time() < end:
        got.update({each["seq"]: hashlib.sha256(each["data"]).digest() for each in js.fetch("S", reader, 2000, 2)})
    lost = [sequence for sequence, digest in acknowledged.items() if got.get(sequence) != digest]
    check(f"{reader} serves all {len(acknowledged)} acknowledged messages", not lost and len(got) == count, lost[:5] or "")


metadata = {"natrium.archive": "cold", "natrium.local_bytes": "0"}
cluster.client().stream("S", subjects=["s.*"], num_replicas=3, metadata=metadata)
publisher = threading.Thread(target=publish, daemon=True)
publisher.start()
gate.share = 0.2
for kill in range(options.kills):
    victim = cluster.client().leader("S")
    gate.uploading.clear()
    check("an upload is under way", gate.uploading.wait(90))
    time.sleep(kill % 4 * 0.01)
    cluster.kill(victim)
    if kill % 3 == 1:
        cluster.wipe(victim)
    cluster.launch(victim)
    check(f"{victim} is back", cluster.healthy(victim, 120, "?js-enabled-only=true") and cluster.client().whole("S", seconds=120))

gate.down, before = True, len(acknowledged)
leader = cluster.client().leader("S")
time.sleep(options.outage)
check("publishers go on during the outage", len(acknowledged) > before, len(acknowledged) - before)
check("stream info shows the lag", state()["archive"].get("lag_bytes", 0) > 0, state()["archive"])
check("health shows the outage", any("archive cold" in cluster.health(name, "?archives=true") for name in cluster.running))
check("and no probe fails", all(cluster.health(name) == "ok" for name in cluster.running))
note("leaders before and after it", (leader, cluster.client().leader("S")))
gate.down = False
before = len(acknowledged)
check("publishers go on after it", eventually(lambda: len(acknowledged) > before + options.batch))
stopping.set()
publisher.join()
check("only a full disk refuses publishes", refusals <= {"", "10023 insufficient resources"}, refusals)
check("everything is uploaded", eventually(lambda: state()["archive"].get("local_bytes") == 0, 300), state()["archive"])
for name in "abc":
    verify(name)
note("faults", gate.faults)
check("no orphan remains", eventually(lambda: kinds() == {"archive-id": 1, "owner": 1, "manifest": 1, "chunk": state()["archive"].get("chunks")}), kinds())
check("no log has the secret or the endpoint", not any(text in each.log() for each in cluster.running.values() for text in (SECRET, gate.endpoint[7:])))
cluster.client().api("STREAM.DELETE.S")
check("the deleted stream leaves only the ID of the archive", eventually(lambda: kinds() == {"archive-id": 1}), kinds())
done()
