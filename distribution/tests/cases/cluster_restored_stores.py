"""Two of three stores come from backups. Their election obeys the option, also after a restart, and is reported. Natrium only."""
# case: gate=release seconds=30 cpu=25

import json
import os
import signal
import subprocess
import sys

from cluster_lib import Cluster, until
from divergence_lib import body, five_messages, put, store
from peer import check, done

cluster = Cluster(jetstream="unclean_leader_election: false")
five_messages(cluster, "S")
for name in "bc":
    tool = os.path.join(os.path.dirname(sys.argv[1]), "natrium")
    subprocess.run([tool, "store", "backup", store(cluster, name), store(cluster, name) + ".backup"], check=True, stdout=subprocess.DEVNULL)
put(cluster.client("a"), "S", "later", 4)
cluster.kill(*"abc")
for name in "bc":
    cluster.wipe(name)
    os.renames(store(cluster, name) + ".backup", os.path.join(store(cluster, name), "jetstream", "natrium"))
    cluster.launch(name)
    until(lambda name=name: "meta leader" in cluster.health(name), True, 60)
    cluster.kill(name)
for name in "abc":
    cluster.launch(name)
is_named = until(lambda: "waits for the servers [b, c]" in cluster.health("a", "?account=APP"), True, 60)
check("the intact server names the others", is_named, cluster.health("a", "?account=APP"))
groups = json.dumps(cluster.http("b", "/raftz"))
check("a restored store says so", "restored from a backup" in groups, groups)

client, server = cluster.client("a"), cluster.running["a"]
subject = "$JS.EVENT.ADVISORY.STREAM.UNCLEAN_ELECTION.S"
client.send(f"SUB {subject} advisory\r\n")
client.flush()
with open(server.conf) as file:
    server.write("server.conf", file.read().replace("election: false", "election: true"))
server.send_signal(signal.SIGHUP)
advisories = [json.loads(each["data"]) for each in client.take("advisory", 1, 30)]
check("the advisory says where the stream goes on", [each["last_seq"] for each in advisories] == [9], advisories)
check("all servers recover, and nothing is lost", all(cluster.healthy(name, 60, "?account=APP") for name in "abc") and body(client, "S", 9) == "later")
done()
