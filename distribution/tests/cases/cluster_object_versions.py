"""Object versions through kills during puts, leader changes, a backup and a mirror; with NATRIUM_OLD, after an upgrade. Natrium only."""
# case: gate=search seconds=233 cpu=92 needs=natrium-0.2.0

import base64
import json
import os
import random
import sys
import threading

import peer
from cluster_lib import Cluster, Worker, problem, until

ROLLUP = {"Nats-Rollup": "sub"}


def config(bucket: str, versions: object, **more: object) -> dict:
    return {"name": "OBJ_" + bucket, "subjects": [f"$O.{bucket}.C.>", f"$O.{bucket}.M.>"], "discard": "new", "allow_rollup_hdrs": True,
            "allow_direct": True, "num_replicas": 3, "metadata": {} if versions is None else {"natrium.versions": str(versions)}, **more}


class Bucket:
    """What the official clients do, with one chunk for each object."""

    def __init__(self, client: Worker, name: str) -> None:
        self.client, self.name = client, name

    def meta(self, name: str) -> str:
        return f"$O.{self.name}.M.{base64.urlsafe_b64encode(name.encode()).decode()}"

    def last(self, subject: str) -> bytes:
        return base64.b64decode(self.client.api("STREAM.MSG.GET.OBJ_" + self.name, {"last_by_subj": subject}).get("message", {}).get("data", ""))

    def info(self, name: str) -> dict:
        return json.loads(self.last(self.meta(name)) or "{}")

    def get(self, name: str) -> str:
        return self.last(f"$O.{self.name}.C.{self.info(name).get('nuid')}").decode()

    def purge(self, subject: str) -> None:
        self.client.api("STREAM.PURGE.OBJ_" + self.name, {"filter": subject})

    def put(self, name: str, content: str) -> bool:
        before, nuid = self.info(name), os.urandom(8).hex()
        description = {"name": name, "nuid": nuid, "chunks": 1, "size": len(content)}
        failed = problem(self.client.ask(f"$O.{self.name}.C.{nuid}", content, seconds=2))
        failed = failed or problem(self.client.ask(self.meta(name), description, ROLLUP, 2))
        self.purge(f"$O.{self.name}.C.{nuid if failed else before.get('nuid')}")
        return not failed

    def versions(self, name: str) -> list[str]:
        return [self.get(f"{name}@{line.split()[1]}") for line in self.info(name + "@versions").get("headers", {}).get("Version", [])]

    def count(self, kind: str) -> int:
        return len(self.client.api("STREAM.INFO.OBJ_" + self.name, {"subjects_filter": f"$O.{self.name}.{kind}.>"})["state"].get("subjects", {}))


def survives_kills(cluster: Cluster) -> None:
    cluster.client("a").api("STREAM.CREATE.OBJ_B", config("B", 3))
    acknowledged, written, rng = [], 0, random.Random(1)
    for _ in range(3):
        leader = cluster.client().leader("OBJ_B")
        bucket = Bucket(cluster.client(cluster.other(leader)), "B")
        killer = threading.Timer(rng.uniform(0.5, 1), cluster.kill, [leader])
        start = written
        while written < start + 20 or killer.is_alive():
            written += 1
            if written == start + 20:
                killer.start()
            acknowledged += [written] if bucket.put("a", str(written)) else []
        kept = [int(each or 0) for each in bucket.versions("a")]
        peer.check(f"after a kill of {leader} the last four puts are whole, and no other chunk is left",
                   len(kept) == 4 and kept == sorted(kept) and set(kept) >= {each for each in acknowledged if each >= kept[0]}
                   and bucket.get("a") == str(kept[-1]) and bucket.count("C") == bucket.count("V") == 4, kept)
        cluster.start(leader)
    before = bucket.versions("a")
    cluster.kill(*"abc")
    cluster.start(*"abc")
    client = cluster.client("a")
    bucket = Bucket(client, "B")
    for name in "abc":
        peer.check(f"{name} serves them after a kill of all", client.lead(name, "OBJ_B") and bucket.versions("a") == before)

    backup = client.backup("OBJ_B")
    client.api("STREAM.DELETE.OBJ_B")
    peer.check("a backup has them", not problem(client.restore(backup)) and client.whole("OBJ_B") and bucket.versions("a") == before)
    peer.check("the restored bucket goes on", bucket.put("a", "next") and bucket.versions("a") == before[1:] + ["next"])

    origin = {"name": "OBJ_B", "subject_transforms": [{"src": "$O.B.>", "dest": "$O.COPY.>"}]}
    client.api("STREAM.CREATE.OBJ_COPY", {"name": "OBJ_COPY", "mirror": origin, "allow_rollup_hdrs": True})
    peer.check("a mirror serves them", until(lambda: Bucket(client, "COPY").versions("a"), before[1:] + ["next"], 20) == before[1:] + ["next"])

    client.edit("OBJ_B", metadata={"natrium.versions": "1"})
    peer.check("a lower limit trims every replica", until(lambda: cluster.counts("OBJ_B"), [5, 5, 5], 20) == [5, 5, 5], cluster.counts("OBJ_B"))


def upgrades(old: str) -> None:
    new, sys.argv[1] = sys.argv[1], old
    cluster = Cluster()
    client = cluster.client("c")
    for name, value in (("STORED", 1), ("INVALID", "many"), ("PLAIN", None)):
        client.api("STREAM.CREATE.OBJ_" + name, config(name, value))
    bucket = Bucket(client, "STORED")
    bucket.put("a", "old")
    cluster.stop(*"abc")
    sys.argv[1] = new
    cluster.start(*"abc")
    client = cluster.client("a")
    client.whole("OBJ_STORED")
    bucket = Bucket(client, "STORED")
    peer.check("a stored key takes effect", bucket.put("a", "new") and bucket.versions("a") == ["old", "new"])
    answer = client.edit("OBJ_INVALID", description="edited")
    peer.check("a stored invalid value allows updates, with a warning", not problem(answer) and "no effect" in str(answer.get("warnings")), problem(answer))
    peer.check("the key can be added after the upgrade", not problem(client.edit("OBJ_PLAIN", metadata={"natrium.versions": "1"})))


first = Cluster()
survives_kills(first)
first.end()
if os.environ.get("NATRIUM_OLD"):
    upgrades(os.environ["NATRIUM_OLD"])
peer.done()
