"""The new leader of a work queue with a large backlog on a slow disk disturbs no other stream."""
# case: gate=release seconds=142 cpu=45 needs=strace

import time

from cluster_lib import Cluster, problem
from peer import check, done, note
from storage_lib import tampered

BACKLOG = 200_000

cluster = Cluster()
js = cluster.client("a")
js.stream("OTHER", subjects=["other"], num_replicas=3)
js.stream("JOBS", subjects=["jobs.*"], retention="workqueue", num_replicas=3)
js.consumer("JOBS", "slow", filter_subject="jobs.slow")
js.consumer("JOBS", "quick", filter_subject="jobs.quick")
check("the backlog is stored", js.fill_stream("jobs.slow", BACKLOG, 1000) == BACKLOG)
js.put("jobs.quick")
js.drain("JOBS", "quick")
elections = js.listen("$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED.OTHER")
with tampered(cluster, "delay_enter=10000"):
    began = time.time()
    js.api("STREAM.LEADER.STEPDOWN.JOBS")
    check("the queue takes a job", not problem(js.put("jobs.quick")))
    note("seconds until then", round(time.time() - began, 1))
    check("the other stream has no election", not js.take(elections, 1, 6))
check("the backlog is whole", js.state("JOBS")["messages"] == BACKLOG + 1, js.state("JOBS")["messages"])
done()
