"""A dead-letter stream can be restored while a consumer has dead letters for it, and none of them is lost."""
# case: gate=always seconds=56 cpu=27

import time
from functools import partial

from cluster_lib import Worker
from load_lib import restoring, setups
from parity_lib import until
from peer import check, done


def counts(js: Worker) -> list[object]:
    return [js.state(name).get("messages") for name in ("JOBS", "DEAD")]


for setup in setups():
    js = setup.client()
    setup.create("DEAD")
    setup.create("JOBS", retention="workqueue")
    js.consumer("JOBS", "worker", metadata={"natrium.dead_letter": "DEAD"})
    js.fill_stream("DEAD", 3)
    js.fill_stream("JOBS", 3)
    backup = js.backup("DEAD")
    js.api("STREAM.DELETE.DEAD")
    for job in js.fetch("JOBS", "worker", 3, 10):
        js.ack(job, "+TERM")
    with restoring(js, backup):
        time.sleep(1.5)  # dead letters are sent again each second
        check("the work queue keeps the jobs", (seen := counts(js)) == [3, None], seen)
    check("DEAD has 3 old and 3 new dead letters", (seen := until(partial(counts, js), [0, 6], 20)) == [0, 6], seen)
done()
