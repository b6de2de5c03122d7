"""A release that ignores natrium.order_by, given in NATRIUM_OLD, never leads a consumer whose order is in force."""
# case: gate=release seconds=118 cpu=56 needs=natrium-0.2.0

import os
import sys
import time

from cluster_lib import SECOND, Cluster, Worker, problem, sequences
from parity_lib import SINGLE, until
from peer import Server, check, done, note

NEW, OLD = sys.argv[1], os.environ["NATRIUM_OLD"]
ORDERED = {"ack_wait": 3600 * SECOND, "metadata": {"natrium.order_by": "subject"}}


def order(js, stream, name):
    return js.info_of(stream, name).get("delivered", {}).get("order_by", {})


with Server(SINGLE, exe=OLD) as old:
    js = Worker(old, None)
    js.stream("S", subjects=["s.*"])
    js.consumer("S", "valid", **ORDERED)
    js.consumer("S", "invalid", metadata={"natrium.order_by": "colour"})
    js.consumer("S", "all", ack_policy="all", **ORDERED)
    for key in "aaab":
        js.put("s." + key)
    had = js.fetch("S", "valid", 2)
os.remove(old.log_path)
with Server(SINGLE, folder=old.dir) as new:
    js = Worker(new, None)
    check("an upgraded server begins to keep the order", sequences(js.fetch("S", "valid")) == [4] and order(js, "S", "valid")["in_force"])
    js.ack(had[0])
    check("the key waits for all that were delivered before", not js.fetch("S", "valid"))
    js.ack(had[1])
    check("and then goes on", sequences(js.fetch("S", "valid")) == [3])
    for name in ("invalid", "all"):
        check(f"{name} runs as before", sequences(js.fetch("S", name)) == [1, 2, 3, 4])
        check("its info and the log say why", order(js, "S", name).get("reason") and f"{name} keeps no order" in new.log(), order(js, "S", name))

cluster = Cluster(start=False)


def start(exe, *names):
    sys.argv[1] = exe
    cluster.start(*names)


sys.argv[1] = OLD
cluster.launch("c")
start(NEW, "a", "b")
assert cluster.healthy("c", 90)
js = cluster.client("a")
js.stream("R", subjects=["r.*"], num_replicas=3)
js.whole("R")
check("the older server leads", js.lead("c", "R"))
js.consumer("R", "early", **ORDERED)
check("a newer one leads", js.lead("a", "R"))
check("a new consumer is refused", "older release" in (said := problem(js.consumer("R", "C", **ORDERED))), said)
check("one that the older server accepted is not in force", order(js, "R", "early").get("in_force") is False, order(js, "R", "early"))
cluster.stop("c")
start(NEW, "c")
check("it is after the last upgrade", until(lambda: order(js, "R", "early").get("in_force"), True, 20))
check("and a new one is accepted", not (said := problem(js.consumer("R", "C", **ORDERED))), said)
for key in "aaabb":
    js.put("r." + key)
first = js.fetch("R", "C")

cluster.stop("c")
cluster.wipe("c")
start(OLD, "c")
check("the older release comes back as a replica", js.whole("R"))
js.ack(first[0])
second = js.fetch("R", "C")
js.put("r.a")
check("the order holds beside it", sequences(first + second + js.fetch("R", "C")) == [1, 4, 2])
js.api("STREAM.LEADER.STEPDOWN.R", {"placement": {"preferred": "c"}}, 10)
time.sleep(6)
note("the leader after a stepdown in its favour", js.leader("R"))
check("nothing overtakes", not js.fetch("R", "C"))
cluster.stop("c")
start(NEW, "c")
check("upgraded again, it leads", js.whole("R") and js.lead("c", "R"))
info = js.info_of("R", "C")
check("with the state that it kept as an older release", (info["num_pending"], info["num_ack_pending"]) == (3, 2) and not js.fetch("R", "C"), info["delivered"])
js.ack(second[0])
check("and goes on in order", [(each["seq"], each["deliveries"]) for each in js.fetch("R", "C")] == [(3, 1)])

start(OLD, "d")
js.stream("ONE", subjects=["one.*"], placement={"tags": ["a"]})
js.consumer("ONE", "C", **ORDERED)
js.put("one.a")
js.put("one.a")
js.edit("ONE", placement={"tags": ["d"]})
check("a move to the older server waits", cluster.running["a"].wait_for("needs the support of all replicas", 40))
check("and the order holds meanwhile", js.leader("ONE") == "a" and sequences(js.fetch("ONE", "C")) == [1])

for name in "bc":
    cluster.stop(name)
    cluster.wipe(name)
    start(OLD, name)
    js.whole("R")
cluster.kill("a")
js = cluster.client("b")
said = until(lambda: "unsupported" in problem(js.api("CONSUMER.INFO.R.C", seconds=5)), True, 60)
check("left to older servers, the consumer is offline", said and not js.fetch("R", "C"), problem(js.info_of("R", "C")))
done()
