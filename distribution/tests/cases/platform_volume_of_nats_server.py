"""Only the image changes, so the volume holds the streams of nats-server. The pod serves them, refuses to start, or warns."""
# case: gate=release seconds=120 cpu=36 needs=reference

import hashlib
import os
import shutil
import tempfile
from pathlib import Path

from cluster_lib import Cluster, Worker
from peer import check, done
from platform_lib import Pod

IMPORT, IGNORE = "nats_server_store: import", "nats_server_store: ignore"
MISSING, RECREATED = "are not served: ", "were created again, so their messages may be missing: "


def digests(folder):
    return {path: hashlib.sha256(path.read_bytes()).digest() for path in Path(folder, "jetstream/$G").rglob("*") if path.is_file()}


volume = tempfile.mkdtemp()
with Pod(volume, exe=os.environ.get("NATS_REFERENCE", "nats-server")) as old:
    js = Worker(old, None)
    for name, count in (("ORDERS", 5), ("VIDEOS", 3000)):
        js.stream(name, subjects=[name])
        js.fill_stream(name, count, 20_000)
    js.api("STREAM.UPDATE.ORDERS", {"name": "ORDERS", "subjects": ["ORDERS", "more"]})
before = digests(volume)

with Pod(volume) as pod:
    check("the server refuses, and names the remedy", not pod.is_up and IMPORT in pod.log() and "import-store" in pod.log(), pod.log()[-420:])
Pod(volume, IMPORT, until="Imported $G > ORDERS").kill()
for sequence in (6, 7):
    with Pod(volume, IMPORT) as pod:
        js = Worker(pod, None)
        check(f"after a killed import, the stream continues at {sequence}", js.ask("ORDERS", "new").get("seq") == sequence)
        check("all is there, without a warning", js.state("VIDEOS")["messages"] == 3000 and "Streams of nats-server" not in pod.log())

check("the import has left the files of nats-server unchanged", digests(volume) == before)
with Pod(volume, exe=os.environ.get("NATS_REFERENCE", "nats-server")) as old:
    Worker(old, None).ask("ORDERS", "after a rollback")
before = digests(volume)
with Pod(volume, IMPORT) as pod:
    check("what nats-server has stored since is named", 'newest messages may be missing: "$G > ORDERS".' in pod.log(), pod.log()[-420:])

shutil.rmtree(volume + "/jetstream/natrium")
with Pod(volume, IGNORE) as pod:
    check("an ignored store is named", MISSING + '"$G > ORDERS", "$G > VIDEOS"' in pod.log())
    Worker(pod, None).stream("ORDERS", subjects=["ORDERS"])  # as NACK and many applications do at each start
with Pod(volume) as pod:
    check("later starts warn of both kinds", pod.is_up and MISSING + '"$G > VIDEOS".' in pod.log() and RECREATED + '"$G > ORDERS".' in pod.log())
check("the files of nats-server are unchanged", digests(volume) == before)

cluster = Cluster(jetstream=IMPORT, start=False)
shutil.copytree(volume + "/jetstream/$G", cluster.places["a"]["dir"] + "/store/jetstream/APP")
cluster.launch("a")
member = cluster.running["a"]
check("a cluster member refuses, and names migrate", not member.wait_for("Server is ready", 60) and "natrium migrate" in member.log())
cluster.jetstream = IGNORE
cluster.start(*"abc")
cluster.client().stream("ORDERS", placement={"tags": ["b"]})
cluster.stop("a")
cluster.start("a")
check("a member warns of a stream that another has created again", cluster.running["a"].wait_for(RECREATED + '"APP > ORDERS".'))
done()
