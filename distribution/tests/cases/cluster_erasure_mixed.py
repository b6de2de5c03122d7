"""A stream with a replica on 0.7.0 refuses an erasure, and a standby of 0.7.0 keeps following. NATRIUM_OLD is that executable. Natrium only."""
# case: gate=release seconds=70 cpu=50 needs=natrium-0.7.0

import atexit
import os
import subprocess
import sys
from pathlib import Path

import peer
from cluster_lib import ACCOUNTS, LOGINS, Cluster, Worker, until
from peer import check, done

NEW, OLD = sys.argv[1], os.environ["NATRIUM_OLD"]
NATRIUM = str(Path(NEW).with_name("natrium"))


def erase(server):
    run = subprocess.run([NATRIUM, "erase", "--server", f"app:p@127.0.0.1:{cluster.places[server]['port']}", "--force", "s.c7"],
                         check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=200)
    return run.returncode, run.stdout.partition("Not reached")[0]


cluster = Cluster(start=False)
cluster.launch("a")
cluster.launch("b")
sys.argv[1] = OLD
cluster.start("c")
standby = peer.Server('listen: "127.0.0.1:@PORT@"\njetstream { store_dir: "@DIR@/store" }\n' + ACCOUNTS % "enabled")
atexit.register(standby.stop)
sys.argv[1] = NEW
js, spare = cluster.client("a"), Worker(standby, LOGINS["app"])
js.stream("S", subjects=["s.*"], num_replicas=3)
assert js.whole("S") and "seq" in js.put("s.c7") and "seq" in js.put("s.c8")
for leader in "ac":
    assert js.lead(leader, "S")
    status, said = erase("a")
    check(f"with the leader {leader}, the stream is skipped", status == 1 and "server c cannot erase" in said, said)
status, said = erase("c")
check("the old server is named as such", status == 1 and "needs Natrium 0.8.0" in said, said)
check("nothing is removed", js.state("S")["messages"] == 2)

cluster.restart("c")
assert js.whole("S")
log = Path(standby.dir, "follow.log")
with log.open("w") as output:
    follow = subprocess.Popen([NATRIUM, "migrate", "follow", "--from", f"app:p@127.0.0.1:{cluster.places['a']['port']}",
                               "--to", f"app:p@127.0.0.1:{standby.port}", "--replicas", "1"], stdout=output, stderr=output)
atexit.register(follow.kill)
assert until(lambda: spare.api("STREAM.INFO.S").get("state", {}).get("messages"), 2, 60) == 2
status, said = erase("a")
check("after the upgrade, it is erased", status == 0 and js.state("S")["messages"] == 1, said)
check("follow warns", until(lambda: "erased messages stay in the files of the copy" in log.read_text(), True, 30), log.read_text())
js.put("s.c9")
check("and goes on", until(lambda: [spare.state("S")[name] for name in ("first_seq", "last_seq")], [2, 3], 30) == [2, 3])
done()
