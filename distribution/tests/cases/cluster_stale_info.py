"""A stream's info that names a leader has every acknowledged message, also in a list and from a replica that is behind."""
# case: gate=always seconds=84 cpu=26

import signal

from cluster_lib import Cluster, until
from peer import check, done

# Followers keep a lost leader for four heartbeats.
cluster = Cluster(jetstream='raft_heartbeat: "1500ms"')
js = cluster.client()
js.stream("S", subjects=["s"], num_replicas=3)
js.put("s")
assert js.whole("S")
follower = cluster.http("a", "/jsz")["meta_cluster"]["leader"]
leader = cluster.other(follower)
third = cluster.other(follower, leader)
assert js.lead(leader, "S") and js.whole("S")
reader, writer = cluster.client(follower), cluster.client(leader)


def check_info(what, info, acknowledged):
    seen = (info["cluster"].get("leader"), info["state"]["last_seq"])
    check(f"{what} has message {acknowledged} or names no leader", not seen[0] or seen[1] >= acknowledged, seen)


check("a list names a leader that answers", reader.api("STREAM.LIST")["streams"][0]["cluster"].get("leader") == leader)
check("a follower's monitoring names the leader", cluster.replica(follower, "S")["cluster"].get("leader") == leader)
cluster.running[leader].send_signal(signal.SIGSTOP)
listed = reader.api("STREAM.LIST")["streams"][0]
cluster.running[leader].send_signal(signal.SIGCONT)
check_info("a list with a frozen leader", listed, 1)

# The leader sends a silent follower only a window of entries, so this one stays behind.
assert js.lead(leader, "S") and js.whole("S")
cluster.running[follower].send_signal(signal.SIGSTOP)
assert writer.fill_stream("s", 24, 500_000) == 24
cluster.kill(leader, third)
cluster.running[follower].send_signal(signal.SIGCONT)
until(lambda: cluster.http(follower, "/routez").get("num_routes"), 0, 10)
check_info("the info of a follower that is cut off", reader.api("STREAM.INFO.S"), 25)
done()
