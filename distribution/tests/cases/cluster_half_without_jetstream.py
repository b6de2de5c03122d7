"""A new meta group does not wait for the servers of its routes that have no JetStream."""
# case: gate=release seconds=30 cpu=25

import re

from cluster_lib import Cluster
from peer import check, done


class Mixed(Cluster):
    def spawn(self, place, config):
        if place in (self.places["c"], self.places["d"]):
            config = re.sub(r"jetstream \{.*?\}", "", config, count=1, flags=re.S)
        return super().spawn(place, config)


cluster = Mixed(names="abcd", start=False)
for name in "abcd":
    cluster.launch(name)
check("two servers of four found the meta group", cluster.healthy("a", 60), cluster.health("a"))
check("no answer is dropped", not any("Dropped a message" in server.log() for server in cluster.running.values()))
done()
