"""Searches for a time between two old chunks end, although the cache holds the index of only one."""
# case: gate=release seconds=30 cpu=25

import time

from cluster_lib import Cluster, problem
from heap_lib import small_heap
from peer import check, done

COUNT = 30_000

small_heap(64)
cluster = Cluster(names="a", start=False)
cluster.jetstream = "file_shards: 8"
cluster.launch("a", clustered=False)
check("the server is healthy", cluster.healthy("a", 90))
js = cluster.client()
js.stream("S", subjects=["s"], allow_direct=True)
pauses = []
for _ in range(3):
    check("a run is stored", js.fill_stream("s", COUNT, 1) == COUNT)
    time.sleep(2)
    pauses.append(time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()))
    time.sleep(4)  # the run becomes a chunk


def finds(request: dict[str, object], sequence: int) -> bool:
    answers = js.take(js.post("$JS.API.DIRECT.GET.S", request), 1, 15)
    return bool(answers) and f"Nats-Sequence: {sequence}\r".encode() in answers[0]["headers"]


check("start_time finds the second run", finds({"start_time": pauses[0]}, COUNT + 1))
check("up_to_time finds the end of the first", finds({"multi_last": ["s"], "up_to_time": pauses[0]}, COUNT))
info = js.api("CONSUMER.CREATE.S", {"stream_name": "S", "config": {"deliver_policy": "by_start_time", "opt_start_time": pauses[0]}})
check("a consumer starts at the second run", info.get("num_pending") == 2 * COUNT, problem(info) or info.get("num_pending"))
done()
