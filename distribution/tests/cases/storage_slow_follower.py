"""A follower that needs the index of an old chunk to apply a removal delays no other stream, and causes no election."""
# case: gate=release seconds=97 cpu=70 needs=strace

import time

from cluster_lib import Cluster, problem
from heap_lib import small_heap
from peer import check, done
from storage_lib import check_other_stream, tampered

COUNT = 3000
DELAY = 5
CONFIGS = {name: {} for name in ("DELETE", "PURGE", "ROLLUP")} | {"LIMIT": {"max_msgs": COUNT}}
LEFT = {"DELETE": COUNT - 1, "PURGE": 2 * COUNT // 3, "ROLLUP": 2 * COUNT // 3 + 1, "LIMIT": COUNT}

small_heap(96)  # a start reads the entries of 49,152 messages, and leaves the others on disk
cluster = Cluster(jetstream="file_shards: 1")
js = cluster.client("a")
js.stream("FIRST", subjects=["first"], num_replicas=3)
js.fill_stream("first", 55_000)
js.stream("OTHER", subjects=["other"], num_replicas=3)
for name, config in CONFIGS.items():
    js.stream(name, subjects=[name + ".*"], num_replicas=3, allow_rollup_hdrs=True, **config)
    for subject in ("a", "b", "a"):
        js.fill_stream(f"{name}.{subject}", COUNT // 3)
js.stream("BALLAST", subjects=["ballast"], num_replicas=3)
for _ in range(40):
    js.fill_stream("ballast", 20, 100_000)
cluster.restart("a", "b", "c")
js = cluster.client("a")
check("a leads the streams with old messages, and b leads OTHER", all(js.lead("a", name) for name in CONFIGS) and js.lead("b", "OTHER"))
check("OTHER takes messages", not problem(js.put("other")))
elections = js.listen("$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED.*")

with tampered(cluster, f"delay_enter={DELAY * 10**6}", "bc"):
    answers = [
        js.api("STREAM.MSG.DELETE.DELETE", {"seq": 1500, "no_erase": True}),
        js.api("STREAM.PURGE.PURGE", {"filter": "PURGE.b"}),
        js.put("ROLLUP.b", "x", {"Nats-Rollup": "sub"}),
        js.put("LIMIT.a"),
    ]
    check("the leader answers", not any(map(problem, answers)), answers)
    check_other_stream(js, time.time(), DELAY)
    check("there is no election", not js.take(elections, 1, 0.5))

for name, left in LEFT.items():
    check(f"{name}: the follower has applied the removal", js.lead("b", name) and js.state(name)["messages"] == left, js.state(name))
done()
