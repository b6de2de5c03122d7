"""A read that went to a frozen leader is answered by its successor, without a second try of the client."""
# case: gate=release seconds=30 cpu=25

import signal

from cluster_lib import Cluster
from peer import check, done

cluster = Cluster(jetstream='raft_heartbeat: "300ms"')
js = cluster.client("b")
js.stream("S", subjects=["s"], num_replicas=3)
js.put("s")
assert js.whole("S")


def ask_while_frozen(leader, operation, body):
    client = cluster.client("b" if leader == "a" else "a")
    process = cluster.running[leader].process
    process.send_signal(signal.SIGSTOP)
    try:
        result = client.ask("$JS.API." + operation, body, seconds=30)
        replicas = client.api("STREAM.INFO.S")["cluster"]["replicas"]
        check("the read has not waited for the server to count as offline", not any(each.get("offline") for each in replicas), replicas)
        return result
    finally:
        process.send_signal(signal.SIGCONT)


answer = ask_while_frozen(js.leader("S"), "STREAM.MSG.GET.S", '{"seq":1}')
check("the next leader of the stream answers", answer.get("message", {}).get("seq") == 1, answer)
assert js.whole("S")
assert all(cluster.healthy(name, 30) for name in "abc")
answer = ask_while_frozen(cluster.http("a", "/jsz")["meta_cluster"]["leader"], "STREAM.NAMES", "")
check("the next meta leader answers", answer.get("streams") == ["S"], answer)
done()
