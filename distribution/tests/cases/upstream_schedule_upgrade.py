"""One schedule ends another, but an upgrade ends none. NATRIUM_OLD is the executable of 0.3.0. Natrium only."""
# case: gate=release seconds=61 cpu=33 needs=natrium-0.3.0

import os
import sys

from cluster_lib import Cluster, Worker, problem
from parity_lib import until
from peer import check, done

NEW, OLD = sys.argv[1], os.environ["NATRIUM_OLD"]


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


sys.argv[1] = OLD
cluster = Cluster()
js = cluster.client("a")
js.stream("S", subjects=["s.>"], num_replicas=3, allow_msg_schedules=True)
assert js.whole("S")
deliver_to_schedule(js, "old")
check("under 0.3.0 a schedule goes on", fires(js, "old", 10))
cluster.stop(*"abc")
sys.argv[1] = NEW
cluster.start(*"abc")
js = cluster.client("a")
assert js.whole("S")
deliver_to_schedule(js, "new")
check("after the upgrade a new one ends", not fires(js, "new", 2.5))
cluster.kill(*"abc")
cluster.start(*"abc")
js = cluster.client("a")
assert js.whole("S") and js.lead("c", "S")
check("it stays ended after a crash", not fires(js, "new", 2.5))
check("one from before the upgrade still fires", fires(js, "old", 10))
assert js.api("STREAM.PURGE.S", {"filter": "s.old"})["success"]  # or it would fire between the counts of two replicas
check("the replicas agree", until(lambda: len(set(cluster.counts("S"))), 1) == 1)
done()
