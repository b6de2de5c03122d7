"""The leader of a nats-server stream lacks a message that a consumer on another server still has to deliver. The switch must say so."""
# case: gate=release seconds=25 cpu=8 needs=reference

import shutil
import sys
from pathlib import Path

from cluster_lib import ACCOUNTS, Cluster, until
from move_lib import REFERENCE, Move
from peer import check, done

move = Move(ACCOUNTS % "enabled")
single, new = move.clients("app")
sys.argv[1] = REFERENCE
cluster = Cluster()
old = cluster.client("a")
filters = {"all": "mails.*", "late": "mails.late", "early": "mails.early"}
for js, replicas in ((single, 1), (old, 3)):
    js.stream("MAILS", subjects=["mails.*"], num_replicas=replicas)
    js.fill_stream("mails.early", 3)
    js.fill_stream("mails.late", 3)
for name, subject in filters.items():
    old.consumer("MAILS", name, filter_subject=subject)
until(lambda: cluster.counts("MAILS"), [6, 6, 6], 30)

# In use, a replica of an interest stream gets such a gap if it starts a new consumer late.
single.api("STREAM.MSG.DELETE.MAILS", {"seq": 2})
move.origin.stop()
cluster.stop("c")
blocks = "store/jetstream/APP/streams/MAILS/msgs"
shutil.rmtree(Path(cluster.places["c"]["dir"], blocks))
shutil.copytree(Path(move.origin.dir, blocks), Path(cluster.places["c"]["dir"], blocks))
cluster.start("c")
check("the replicas differ", until(lambda: cluster.counts("MAILS"), [6, 6, 5], 30) == [6, 6, 5], cluster.counts("MAILS"))
check("c leads the stream, and a its consumers", old.lead("c", "MAILS") and all(old.lead("a", "MAILS", name) for name in filters))
check("the message is in flight at one consumer", len(old.fetch("MAILS", "early", 3, 10)) == 3)

move.origin = cluster.running["a"]
code, said = move.run("switch", "--replicas", "1", "--drain", "1s", user="app")
check("the switch succeeds", code == 0 and new.state("MAILS")["messages"] == 5, said)
for name in ("all", "early"):
    check(f"it warns of the consumer {name}", f"Warning: MAILS > {name}: may miss 1 message: server a " in said)
check("it does not warn of the consumer that misses nothing", "MAILS > late" not in said)
check("the message can be read as advised", old.lead("a", "MAILS") and "message" in old.api("STREAM.MSG.GET.MAILS", {"seq": 2}))
done()
