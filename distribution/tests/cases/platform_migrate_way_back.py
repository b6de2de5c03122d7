"""Streams move to a single server and on to a cluster. They get their replicas back, and the command says what does not fit."""
# case: gate=release seconds=40 cpu=35 needs=reference

import subprocess

from cluster_lib import ACCOUNTS, Cluster, until
from move_lib import NATRIUM, Move
from peer import check, done

move = Move(ACCOUNTS % "enabled")
tagged, small = move.clients("app")
cluster = Cluster()
main = cluster.client("a")
CLUSTER, SINGLE = (f"nats://app:p@127.0.0.1:{side.port}" for side in (cluster.running["a"], move.target))


def switch(origin: str, target: str, *more: str) -> str:
    ran = subprocess.run([NATRIUM, "migrate", "switch", "--from", origin, "--to", target, *more], capture_output=True, text=True, timeout=150, check=False)
    check("the switch succeeds", ran.returncode == 0, ran.stderr)
    return ran.stdout


tagged.stream("TAGGED", placement={"tags": ["ssd"]})
code, said = move.run("switch", "--no-placement", user="app")
check("a stream loses its placement", code == 0, code and said)
for name, replicas in (("ORDERS", 3), ("LOGS", 1)):
    main.stream(name, num_replicas=replicas)
    main.fill_stream(name, 2)
switch(CLUSTER, SINGLE, "--replicas", "1")
for name in ("ORDERS", "LOGS"):
    main.api("STREAM.DELETE." + name)
small.put("ORDERS")

said = switch(SINGLE, CLUSTER)
found = [main.api("STREAM.INFO." + name)["config"]["num_replicas"] for name in ("ORDERS", "LOGS", "TAGGED")]
check("each stream has its former replicas", found == [3, 1, 1], found)
check("each replica has the messages", until(lambda: cluster.counts("ORDERS"), [3, 3, 3], 30) == [3, 3, 3])
check("it names the placement that no server has", 'TAGGED: it lacks its former placement {"tags":["ssd"]}' in said, said)
done()
