"""A pull that waits when its leader is killed is told so, and a durable with an inactive threshold of 10 s keeps its messages."""
# case: gate=release seconds=30 cpu=25

import json
import time

from cluster_lib import SECOND, Cluster, problem, status
from peer import check, done

cluster = Cluster()
js = cluster.client("a")
js.stream("EVENTS", subjects=["events"], retention="interest", num_replicas=3)
js.consumer("EVENTS", "work", inactive_threshold=10 * SECOND)
js.lead("c", "EVENTS")
js.lead("c", "EVENTS", "work")
sid = js.listen("worker")
js.pub("$JS.API.CONSUMER.MSG.NEXT.EVENTS.work", json.dumps({"batch": 10, "expires": 30 * SECOND, "idle_heartbeat": 15 * SECOND}), "worker")
time.sleep(1)
cluster.kill("c")
start = time.time()
js.put("events")
got = js.take(sid, 1, 29 - (time.time() - start))
check("the worker hears of it before two heartbeats are missed", got, got and f"{status(got[0]) or 'the message'} after {time.time() - start:.1f} s")
check("the message comes", (got and got[0]["reply"]) or js.fetch("EVENTS", "work", 1),
      f"{problem(js.info_of('EVENTS', 'work'))}; stored: {js.state('EVENTS')['messages']}")
done()
