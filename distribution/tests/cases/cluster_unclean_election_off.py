"""Two servers start without their volumes. With unclean_leader_election: false, the third does not lead with its old log. Natrium only."""
# case: gate=release seconds=30 cpu=25

import os

from cluster_lib import Cluster, until
from divergence_lib import body, five_messages, put, replication, store
from peer import check, done

cluster = Cluster(jetstream="unclean_leader_election: false")
five_messages(cluster, "S")
cluster.stop("c")
put(cluster.client("a"), "S", "old", 10)
cluster.kill("a", "b")
for name in "ab":
    os.rename(store(cluster, name), store(cluster, name) + ".volume")
for name in "cab":
    cluster.launch(name)
check("the server counts a blocked group", until(lambda: replication(cluster, "c").get("blocked", 0) > 0, True, 60), cluster.health("c"))
ack = cluster.client("c").insist("S", "new", seconds=3)
check("no acknowledged sequence is given out again", "error" in ack, ack)
cluster.kill("a", "b")
for name in "ab":
    cluster.wipe(name)
    os.rename(store(cluster, name) + ".volume", store(cluster, name))
cluster.start("a", "b")
check("the messages are back with the volumes", body(cluster.client("c"), "S", 15) == "old")
done()
