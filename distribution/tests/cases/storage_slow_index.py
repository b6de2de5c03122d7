"""Requests that need the index of an old chunk wait for a slow or failing disk alone. No other stream waits with them."""
# case: gate=release seconds=89 cpu=26 needs=strace

import json
import time

from cluster_lib import SECOND, Cluster, numbered, problem
from heap_lib import small_heap
from peer import check, done
from storage_lib import check_other_stream, tampered

COUNT = 3000
DELAY = 4
CONFIGS = {name: {} for name in ("DELETE", "PURGE", "LOWER", "SEARCH", "GET", "FILTER", "COUNT", "ROLLUP", "ERRORS")} | {"LIMIT": {"max_msgs": COUNT + 1}}

small_heap(64)  # a start reads the entries of 32,768 messages, and leaves the others on disk
cluster = Cluster(names="a", start=False)


def restart():
    cluster.stop(*cluster.running)
    cluster.launch("a", clustered=False)
    check("the server is healthy", cluster.healthy("a", 90))
    return cluster.client()


js = restart()
js.stream("FIRST", subjects=["first"])
js.fill_stream("first", 40_000)
js.stream("OTHER", subjects=["other"])
for name, config in CONFIGS.items():
    js.stream(name, subjects=[name + ".*"], allow_direct=True, allow_rollup_hdrs=True, **config)
    for subject in ("a", "b", "a"):
        js.fill_stream(f"{name}.{subject}", COUNT // 3)
    js.put(name + ".b")
js.stream("BALLAST", subjects=["ballast"])
for _ in range(8):
    js.fill_stream("ballast", 100, 100_000)
js.consumer("FILTER", "reader", filter_subject="FILTER.b")
lowered = {**js.api("STREAM.INFO.LOWER")["config"], "max_msgs": 10}
counting = {"filter_subject": "COUNT.a", "deliver_policy": "by_start_sequence", "opt_start_seq": 500, "inactive_threshold": 600 * SECOND}


def requests(client):
    """Sends what cannot be answered without an index. Gives the inbox of each, and what its answer must have."""
    return {
        "a deletion": (client.post("$JS.API.STREAM.MSG.DELETE.DELETE", {"seq": 1500, "no_erase": True}), '"success":true'),
        "a purge by subject": (client.post("$JS.API.STREAM.PURGE.PURGE", {"filter": "PURGE.b"}), '"purged":1001'),
        "a lower limit": (client.post("$JS.API.STREAM.UPDATE.LOWER", lowered), '"messages":10,'),
        "a direct get by subject": (client.post("$JS.API.DIRECT.GET.SEARCH", {"seq": 2, "next_by_subj": "SEARCH.b"}), "x" * 16),
        "a get by subject": (client.post("$JS.API.STREAM.MSG.GET.GET", {"seq": 2, "next_by_subj": "GET.b"}), '"seq":1001'),
        "a count": (client.post("$JS.API.CONSUMER.CREATE.COUNT", {"stream_name": "COUNT", "config": counting}), '"num_pending":1501'),
        "a rollup": (client.post("ROLLUP.b", "x", {"Nats-Rollup": "sub"}), '"seq":3002'),
        "a publish at the limit": (client.post("LIMIT.a", "x"), '"seq":3002'),
    }


def probe(waiting):
    check_other_stream(js, time.time(), DELAY)
    early = [what for what, (inbox, _) in waiting.items() if slow.take(inbox, 1, 0.01)]
    check("the requests wait for the disk", not early, early)


def collect(waiting):
    for what, (inbox, wanted) in waiting.items():
        answer = [each["data"].decode() for each in slow.take(inbox, 1, 20)]
        check(f"{what} is answered", bool(answer) and wanted in answer[0], json.dumps(answer)[:300])


js = restart()
check("OTHER takes messages", not problem(js.put("other")))
slow = cluster.client()
deliveries = slow.listen("deliveries")
with tampered(cluster, f"delay_enter={DELAY * 10**6}"):
    waiting = requests(slow)
    slow.pub("$JS.API.CONSUMER.MSG.NEXT.FILTER.reader", "1", "deliveries")
    probe(waiting)
collect(waiting)
with tampered(cluster):
    waiting = {"a deletion during errors": (slow.post("$JS.API.STREAM.MSG.DELETE.ERRORS", {"seq": 1500, "no_erase": True}), '"success":true')}
    probe(waiting)
collect(waiting)
check("the consumer delivers", [numbered(each)["seq"] for each in slow.take(deliveries)] == [1001])
check("the limit holds", js.state("LIMIT")["first_seq"] == 2, js.state("LIMIT"))
check("the rollup has removed its subject", js.state("ROLLUP")["messages"] == 2001, js.state("ROLLUP"))

cluster.jetstream = "file_shards: 8"  # the cache of each holds the index of one chunk
js = restart()
js.stream("LONG", subjects=["LONG.*"])
for _ in range(300):
    js.fill_stream("LONG.a", 500)
    js.fill_stream("LONG.b", 500)
js = restart()
answer = js.ask("$JS.API.CONSUMER.CREATE.LONG", {"stream_name": "LONG", "config": {**counting, "filter_subject": "LONG.a", "opt_start_seq": 150_001}}, None, 20)
check("a count over more chunks than the cache holds ends", answer.get("num_pending") == 75_000, problem(answer) or answer.get("num_pending"))
done()
