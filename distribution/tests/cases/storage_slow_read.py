"""Reads that take 5 s delay no other stream and cause no election."""
# case: gate=search seconds=66 cpu=57 needs=strace

import json
import time

from cluster_lib import Cluster, problem
from peer import check, done, note
from storage_lib import tampered

COUNT = 100
DELAY = 5

cluster = Cluster(jetstream="file_shards: 1")
js = cluster.client("a")
js.stream("COLD", subjects=["cold"], num_replicas=3, allow_direct=True)
js.stream("SUMS", subjects=["sum.*"], num_replicas=3, allow_msg_counter=True)
js.stream("OTHER", subjects=["other"], num_replicas=3)
js.stream("BALLAST", subjects=["ballast"], num_replicas=3)
js.consumer("COLD", "reader", deliver_policy="by_start_sequence", opt_start_seq=COUNT + 1)
for counter in ("sum.first", "sum.cold"):  # stream info reads the first message, so the second round is the cold one
    check("COLD is filled", js.fill_stream("cold", COUNT) == COUNT)
    js.put(counter, "", {"Nats-Incr": "5"})
    for _ in range(7):  # enough to seal them, or the restart would replay them into the cache
        js.fill_stream("ballast", 100, 100_000)
cluster.restart("a", "b", "c")  # empties the caches
js = cluster.client("a")
check("one server leads all three", all(js.lead("a", stream) for stream in ("COLD", "SUMS", "OTHER")))
check("OTHER takes messages", not problem(js.put("other")))
elections = js.listen("$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED.*")
with tampered(cluster, f"delay_enter={DELAY * 10**6}"):
    slow = cluster.client("a")
    began = time.time()
    deliveries = slow.listen("deliveries")
    slow.pub("$JS.API.CONSUMER.MSG.NEXT.COLD.reader", str(COUNT), "deliveries")
    requests = {
        "a direct get": slow.post("$JS.API.DIRECT.GET.COLD", {"seq": COUNT + 1}),
        "an increment": slow.post("sum.cold", "", {"Nats-Incr": "1"}),
    }
    get = slow.post("$JS.API.STREAM.MSG.GET.COLD", {"seq": COUNT + 2})
    longest, failures = 0.0, []
    while time.time() < began + DELAY - 1:
        sent = time.time()
        failures += filter(None, [problem(js.ask("other", "x", None, 2 * DELAY))])
        longest = max(longest, time.time() - sent)
        time.sleep(0.05)
    note("the slowest PubAck of OTHER, in seconds", round(longest, 3))
    check("OTHER is not delayed", not failures and longest < DELAY / 2, failures)
    check("the reads are slow", not any(slow.take(inbox, 1, 0.05) for inbox in requests.values()))
    for what, inbox in requests.items():
        answer = slow.take(inbox, 1, 8 * DELAY)
        check(f"{what} is answered", bool(answer and answer[0]["data"] and b"error" not in answer[0]["data"]), [each["data"] for each in answer])
    answers = [problem(json.loads(each["data"]))[:5] for each in slow.take(get)]
    check("an API get has the message, or has passed the API's deadline", answers in ([""], ["10008"]), answers)
    check("the consumer delivers", len(slow.take(deliveries, COUNT, 8 * DELAY)) == COUNT)
    check("there is no election", not js.take(elections, 1, 0.5))
done()
