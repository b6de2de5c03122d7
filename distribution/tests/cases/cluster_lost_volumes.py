"""Two servers start without their volumes. The third waits for them, or for natrium accept-loss. Natrium only."""
# case: gate=release seconds=50 cpu=45

import os
import subprocess
import sys
import urllib.request

from cluster_lib import Cluster, until
from divergence_lib import body, five_messages, put, replication, store
from peer import check, done

cluster = Cluster()


def accept_loss(*flags: str) -> str:
    tool = os.path.join(os.path.dirname(sys.argv[1]), "natrium")
    login = ["--server", f"127.0.0.1:{cluster.places['a']['port']}", "--user", "sys", "--password", "p"]
    return subprocess.run([tool, "accept-loss", *login, *flags], check=False, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout


five_messages(cluster, "S")
cluster.stop("c")
put(cluster.client("a"), "S", "old", 10)
cluster.kill("a", "b")
for name in "ab":
    os.rename(store(cluster, name), store(cluster, name) + ".volume")
for name in "cab":
    cluster.launch(name)
check("the server counts a blocked group", until(lambda: replication(cluster, "c").get("blocked", 0) > 0, True, 60), cluster.health("c"))
check("all servers pass their probes", all(cluster.healthy(name) for name in "abc"))
check("the log names the servers", cluster.running["c"].wait_for("waits for the servers [a, b]", 20))
with urllib.request.urlopen(f"http://127.0.0.1:{cluster.places['c']['http']}/metrics") as page:
    check("so does a metric", any(line.startswith("natrium_waiting_for_stores") and 'servers="a, b"' in line for line in page.read().decode().splitlines()))
check("and the command", "APP > S waits for a, b" in (printed := accept_loss()), printed)
ack = cluster.client("c").insist("S", "new", seconds=3)
check("no acknowledged sequence is given out again", "error" in ack, ack)
cluster.kill("a", "b")
for name in "ab":
    cluster.wipe(name)
    os.rename(store(cluster, name) + ".volume", store(cluster, name))
cluster.start("a", "b")
check("the messages are back with the volumes", body(cluster.client("c"), "S", 15) == "old")

assert until(lambda: cluster.counts("S"), [15] * 3, 30) == [15] * 3
cluster.kill("a", "b")
for name in "ab":
    cluster.wipe(name)
cluster.start("a", "b")
check("the command accepts a loss", "APP > S goes on without the stores of a, b" in (printed := accept_loss("--all")), printed)
check("and the stream goes on", (ack := cluster.client("c").put("S", "new")).get("seq") == 16, ack)
done()
