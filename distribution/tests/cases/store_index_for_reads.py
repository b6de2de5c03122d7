"""A direct get that needs the index of an old chunk holds up no other stream, and a failing disk does not stop the shard.

Natrium only. Needs strace."""
# case: gate=release seconds=30 cpu=25 needs=strace

import time

from cluster_lib import Cluster, Worker, problem
from heap_lib import small_heap
from peer import check, done, note
from storage_lib import tampered

small_heap(64)  # a start reads the entries of 32,768 messages, and leaves the others on disk
cluster = Cluster(names="a", start=False)


def restart() -> Worker:
    cluster.stop(*cluster.running)
    cluster.launch("a", clustered=False)
    check("the server is healthy", cluster.healthy("a", 90))
    client: Worker = cluster.client()
    return client


js = restart()
js.stream("FIRST", subjects=["first"])
js.fill_stream("first", 40_000)
js.stream("OTHER", subjects=["other"])
js.stream("OLD", subjects=["OLD.*"], allow_direct=True)
for subject in ("a", "b", "a"):
    js.fill_stream(f"OLD.{subject}", 1000)
js.stream("BALLAST", subjects=["ballast"])
for _ in range(8):
    js.fill_stream("ballast", 100, 100_000)

js = restart()
check("OTHER takes messages", not problem(js.put("other")))
reader = cluster.client()
with tampered(cluster):
    inbox = reader.post("$JS.API.DIRECT.GET.OLD", {"multi_last": ["OLD.a"], "up_to_seq": 500})
    answers = reader.take(inbox, 2, 3)
    check("the get fails, with one answer", [each["headers"][:12] for each in answers] == [b"NATS/1.0 500"], answers)
    chunks = reader.listen("backup")
    reader.api("STREAM.SNAPSHOT.OLD", {"deliver_subject": "backup"})
    check("a backup fails", [each["headers"][:12] for each in reader.take(chunks, 1, 10)] == [b"NATS/1.0 500"])
    sent = time.time()
    answer = js.ask("other", "x", None, 35)
    note("the PubAck of OTHER took, in seconds", round(time.time() - sent, 1))
    check("OTHER is not delayed while reads fail", not problem(answer) and time.time() - sent < 3, problem(answer))
answer = js.ask("other", "x", None, 10)
check("OTHER takes messages once the disk works again", not problem(answer), problem(answer))
done()
