"""A lost server, a lost majority and a missing route are one alert each, however many streams they affect."""
# case: gate=search seconds=165 cpu=46 needs=idle,prometheus

import signal
from unittest.mock import patch

from alerts_lib import Prometheus, must
from cluster_lib import Cluster, cluster_rig, port
from peer import done

cluster = Cluster()
js = cluster.client("a")
for number, replicas in enumerate((1, 1, 1, 2, 2, 2, 3, 3)):
    must(js.stream(f"S{number}", num_replicas=replicas))
    must(js.consumer(f"S{number}", "worker"))
must(js.stream("COPY", num_replicas=3, sources=[{"name": f"S{number}"} for number in range(3)]))
ports = [place["http"] for place in cluster.places.values()]
prometheus = Prometheus(ports, minute=16)

cluster.kill("c")
prometheus.fires("a server is killed", "NatriumServerDown", server_name="c")
cluster.kill("b")
prometheus.fires("a second is killed", "NatriumQuorumLost")
cluster.start("b", "c")
prometheus.clear("both are back")

cluster.stop("c")
with patch.object(cluster, "routing", return_value=cluster_rig.cluster_block(cluster.name, (elsewhere := port()), [elsewhere])):
    cluster.launch("c")
prometheus.fires("a server has wrong routes", "NatriumClusterSplit", cluster=cluster.name)

cluster.stop("c")
prometheus.configure(ports[:2])
prometheus.send_signal(signal.SIGHUP)
prometheus.fires("it stops and leaves service discovery", "NatriumServerDown", server_name="c")
cluster.start("c")
prometheus.clear("it is back with its routes")
done()
