"""One schedule ends another only once all replicas do so, and an upgrade ends none. NATRIUM_OLD is the executable of 0.3.0. Natrium only."""
# case: gate=release seconds=61 cpu=33 needs=natrium-0.3.0

import os
import sys
import time

from cluster_lib import Cluster, Worker, problem
from parity_lib import until
from peer import check, done

NEW, OLD = sys.argv[1], os.environ.get("NATRIUM_OLD")


def last(js: Worker, subject: str) -> int:
    return int(js.api("STREAM.MSG.GET.S", {"last_by_subj": subject}).get("message", {}).get("seq", 0))


def deliver_to_schedule(js: Worker, name: str) -> None:
    schedule = js.put(f"s.{name}", "x", {"Nats-Schedule": "@every 1s", "Nats-Schedule-Target": f"s.{name}.out"})
    assert not problem(schedule)
    js.put("s.once", "x", {"Nats-Schedule": "@at 2020-01-01T00:00:00Z", "Nats-Schedule-Target": f"s.{name}"})
    assert until(lambda: last(js, f"s.{name}") > schedule["seq"], True)


def fires(js: Worker, name: str, seconds: float) -> bool:
    before = last(js, f"s.{name}.out")
    return bool(until(lambda: last(js, f"s.{name}.out") > before, True, seconds))


cluster = Cluster(start=False)
sys.argv[1] = OLD or NEW
cluster.launch("c")
sys.argv[1] = NEW
cluster.start("a", "b")
assert cluster.healthy("c", 90)
js = cluster.client("a")
js.stream("S", subjects=["s.>"], num_replicas=3, allow_msg_schedules=True)
assert js.whole("S")
kept = "ca" if OLD else ""
for leader in kept:
    assert js.lead(leader, "S")
    deliver_to_schedule(js, leader)
    check(f"beside an older replica a schedule goes on, led by {leader}", fires(js, leader, 10))
if OLD:
    cluster.restart("c")
    assert js.whole("S")
    time.sleep(2)  # for its heartbeat
deliver_to_schedule(js, "new")
check("with all replicas upgraded it ends", not fires(js, "new", 2.5))
cluster.kill(*"abc")
cluster.start(*"abc")
js = cluster.client("a")
assert js.whole("S") and js.lead("c", "S")
check("it stays ended after a crash", not fires(js, "new", 2.5))
for leader in kept:
    check("one from before the upgrade still fires", fires(js, leader, 10))
check("the replicas agree", until(lambda: len(set(cluster.counts("S"))), 1) == 1)
done()
