"""After natrium erase on three servers with an archive and a standby, with kills in the middle, no file has the marked bytes. Natrium only."""
# case: gate=release seconds=160 cpu=140

import atexit
import base64
import contextlib
import json
import random
import re
import subprocess
import sys
import tempfile
import time
from compression import zstd
from pathlib import Path

import peer
from archive_lib import plugins
from cluster_lib import ACCOUNTS, LOGINS, Cluster, Worker, problem, until
from peer import check, done

WHO, SECRET = "Qz7xK2pW9vLm4TdB", "Hv93nRy5Gc1sJb8E"
# S2 has no entropy coding, so it keeps the first occurrence in each block; half a mark also finds one that a match has cut.
MARKS = [half.encode() for mark in (WHO, SECRET) for half in (mark[:8], mark[8:])]
FILTERS = [f"orders.{WHO}.>", f"$KV.view.{WHO}"]
STREAMS = ["ORDERS", "PLAIN", "KV_view", "COPY", "DEAD"]
NATRIUM = str(Path(sys.argv[1]).with_name("natrium"))
ZSTD_MAGIC = b"\x28\xb5\x2f\xfd"
chance = random.Random(1)


def settings(folder):
    archive = f'cold {{ directory: "{folder}", accounts: "*", chunk_size: 65536, upload_delay: "200ms" }}'
    return ACCOUNTS % "enabled" + f"plugins {{ store-s3 {{ archives {{ {archive} }} }} }}\n"


def unpacked(content):
    for found in re.finditer(re.escape(ZSTD_MAGIC), content):
        with contextlib.suppress(zstd.ZstdError):
            yield zstd.ZstdDecompressor().decompress(content[found.start():found.start() + (1 << 20)])


def marked(folder, raw=True):
    """The files with a mark in their bytes, or in a zstd frame."""
    found = []
    for path in Path(folder).rglob("*"):
        with contextlib.suppress(FileNotFoundError):
            content = path.read_bytes() if path.is_file() else b""
            if any(mark in each for each in [content if raw else b"", *unpacked(content)] for mark in MARKS):
                found.append(str(path))
    return found


def contents(client, stream):
    """All messages of a stream, with their sequences, times, subjects and headers."""
    found, state = [], client.api("STREAM.INFO." + stream)["state"]
    for start in range(max(1, state["first_seq"]), state["last_seq"] + 1, 100):
        numbers = range(start, min(start + 100, state["last_seq"] + 1))
        for number, inbox in [(each, client.post("$JS.API.STREAM.MSG.GET." + stream, {"seq": each})) for each in numbers]:
            answers = client.take(inbox, 1, 10)
            answer = json.loads(answers[0]["data"] or "{}") if answers else {}
            if "message" not in answer and answer.get("error", {}).get("err_code") != 10037:
                answer = client.api("STREAM.MSG.GET." + stream, {"seq": number})
            found += [answer["message"]] if "message" in answer else []
    return found


def erase(ports, *arguments):
    servers = ",".join(f"127.0.0.1:{each}" for each in ports)
    return subprocess.Popen([NATRIUM, "erase", "--server", servers, "--user", "app", "--password", "p", *arguments],
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def outcome(process):
    said = process.communicate(timeout=200)[0]
    return process.returncode, said


plugins()
archives = [tempfile.mkdtemp(prefix="archive-") for _ in range(2)]
cluster = Cluster(accounts=settings(archives[0]))
ports = [place["port"] for place in cluster.places.values()]
standby = peer.Server('listen: "127.0.0.1:@PORT@"\njetstream { store_dir: "@DIR@/store" }\n' + settings(archives[1]))
atexit.register(standby.stop)
js = cluster.client("a")
cold = {"natrium.archive": "cold", "natrium.local_bytes": "100KB", "natrium.compression": "zstd"}
for name, config in {
    "ORDERS": {"subjects": ["orders.>"], "compression": "s2", "metadata": cold},
    "PLAIN": {"sources": [{"name": "ORDERS"}]},
    "KV_view": {"subjects": ["$KV.view.>"], "max_msgs_per_subject": 1, "deny_delete": True, "allow_rollup_hdrs": True, "compression": "s2"},
    "COPY": {"mirror": {"name": "ORDERS", "subject_transforms": [{"src": "orders.>", "dest": "copy.>"}]}},
    "DEAD": {"subjects": ["dead"]},
    "BULK": {"subjects": ["bulk.>"]},
}.items():
    assert not problem(answer := js.stream(name, num_replicas=3, **config)) and js.whole(name), answer
js.consumer("ORDERS", "ship", ack_policy="explicit", metadata={"natrium.dead_letter": "DEAD"})
for number in range(1500):
    who = WHO if number % 25 == 0 else f"c{number % 40}"
    body = f"{number} {SECRET if who == WHO else 'other'} " + base64.b32encode(chance.randbytes(200)).decode()
    assert "seq" in js.put(f"orders.{who}.{'old' if number < 300 else 'new'}", body) and (number % 5 or "seq" in js.put(f"$KV.view.{who}", body))
    if number % 250 == 0:  # so that the messages are in chunk files too
        assert js.fill_stream("bulk.x", 500, 16_000) == 500
for job in js.fetch("ORDERS", "ship", 2):
    js.ack(job, "+TERM")
for name, count in {"DEAD": 2, "COPY": 1500, "PLAIN": 1500}.items():
    assert until(lambda name=name: js.state(name)["messages"], count, 60) == count, name
assert until(lambda: js.state("ORDERS")["archive"]["remote_bytes"] > 400_000, True, 60)

login = [f"--{side}-{flag}" for side in ("from", "to") for flag in ("user=app", "password=p")]
follow = subprocess.Popen([NATRIUM, "migrate", "follow", "--from", ",".join(f"127.0.0.1:{each}" for each in ports),
                           "--to", f"127.0.0.1:{standby.port}", "--replicas", "1", *login], stdout=subprocess.DEVNULL)
atexit.register(follow.kill)
spare = Worker(standby, LOGINS["app"])
assert until(lambda: spare.api("STREAM.INFO.ORDERS").get("state", {}).get("archive", {}).get("remote_bytes", 0) > 400_000, True, 90)
assert js.api("STREAM.PURGE.ORDERS", {"filter": f"orders.{WHO}.old"})["purged"] == 12
places = {**{name: place["dir"] for name, place in cluster.places.items()}, "standby": standby.dir, "archive": archives[0], "its archive": archives[1]}
check("all places have the marks at first", until(lambda: all(map(marked, places.values())), True, 30))
check("the archive has them in zstd frames", bool(marked(archives[0], raw=False)))
others = {name: [each for each in contents(js, name) if WHO not in each["subject"]] for name in STREAMS}

assert js.lead("b", "ORDERS")
cluster.kill("c")
status, said = outcome(erase(ports, "--force", "--timeout", "1s", f"$KV.view.{WHO}"))
check("an erasure is pending for a replica that is away", status == 3 and "c does not answer" in said, said)
cluster.start("c")
running = erase(ports, "--force", "--timeout", "2m", *FILTERS)
assert until(lambda: "erasure" in js.api("STREAM.INFO.ORDERS"), True, 60)
time.sleep(chance.uniform(0.3, 1))
cluster.kill("b")
cluster.start("b")
status, said = outcome(running)
check("the erasure is done in spite of a kill of the leader", status == 0 and all(name in said.partition("Done")[2] for name in STREAMS), said)
for name in ("a", "b", "c", "archive"):
    check(f"{name} has no mark", not (left := marked(places[name])), left)

wanted = {name: js.api("STREAM.INFO." + name)["erasure"] for name in STREAMS}
check("the standby learns of it", until(lambda: {name: spare.api("STREAM.INFO." + name).get("erasure") for name in STREAMS}, wanted, 90) == wanted)
check("and is done", until(lambda: outcome(erase([standby.port], "--status"))[0], 0, 90) == 0)
for name in ("standby", "its archive"):
    check(f"{name} has no mark", not (left := marked(places[name])), left)
check("the standby has all other messages", all(contents(spare, name) == others[name] for name in STREAMS))

follow.kill()
cluster.kill("a", "b", "c")
cluster.start("a", "b", "c")
js = cluster.client("a")
for server in "abc":
    check(f"{server} has all other messages", all(js.lead(server, name) and contents(js, name) == others[name] for name in STREAMS))
check("another stream is whole", js.state("BULK")["messages"] == 3000)
check("a restart brings no mark back", not (left := [path for each in places.values() for path in marked(each)]), left)
done()
