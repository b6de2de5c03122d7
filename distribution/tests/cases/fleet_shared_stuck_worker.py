"""One of three workers of a shared subscription hangs in its first job (receive maximum 1), but stays connected. The other two go on working."""
# case: gate=release seconds=10 cpu=8

import time

from edge_lib import BROKER
from fleet_lib import connect
from peer import Server, check, done

JOBS = 5000
with Server(BROKER.replace("mqtt {", 'mqtt { ack_wait: "5s",')) as server:
    stuck = connect(server.ws, "stuck", version=5, window=1, acks=False)
    healthy = [connect(server.ws, name, version=5) for name in ("one", "two")]
    for worker in stuck, *healthy:
        worker.sub("$share/workers/jobs", 1)
    source = connect(server.ws)
    for first in range(0, JOBS, 250):
        for number in range(first, first + 250):
            source.pub("jobs", str(number), 1, wait=False)
        assert all(source.until(4) for _ in range(250))
    finished, progress = set(), time.time()
    while len(finished) < JOBS - 1 and time.time() < progress + 20:
        if got := {job for worker in healthy for _, job, *_ in worker.take(0.05)}:
            finished, progress = finished | got, time.time()
    seen = f"{len(finished)} of {JOBS}; the stuck one was sent {len(stuck.take(0.2))}"
    check("the healthy workers get all jobs but one", len(finished) >= JOBS - 1, seen)
    source.pub("jobs", "new", 1)
    check("a new job reaches a healthy worker", any(worker.take(4, 1) for worker in healthy))
done()
