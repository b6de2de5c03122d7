"""A diverged replica, a blocked election and an unclean one are one alert each."""
# case: gate=search seconds=308 cpu=92 needs=idle,prometheus

import signal

from alerts_lib import Prometheus, must
from cluster_lib import Cluster
from divergence_lib import five_messages, fork, orphans, put
from peer import done

cluster = Cluster()
# The alert on the election must outlast those on the recovery, however long that takes.
prometheus = Prometheus([place["http"] for place in cluster.places.values()], minute=16, election=3600, strict=False)
five_messages(cluster, "S")
fork(cluster, lambda js: put(js, "S", "old"))
cluster.start("a")
prometheus.fires("a diverged replica was replaced", "NatriumReplicaDiverged")
must(cluster.client("a", "sys").api("ORPHAN.DELETE", {"server": "a", "account": "APP", "stream": orphans(cluster, "a")["S"]["stream"]}))
prometheus.clear("its orphan is deleted")

cluster.kill("a", "b")
for name in "ab":
    cluster.wipe(name)
    cluster.launch(name)
prometheus.fires("two disks are empty", "NatriumElectionBlocked")
must(cluster.client("a", "sys").api("LOSS.ACCEPT", {"all": True}))
prometheus.fires("the loss is accepted", "NatriumUncleanElection")
prometheus.write_rules(minute=16, election=30)
prometheus.send_signal(signal.SIGHUP)
prometheus.clear("time has passed")
done()
