"""A work queue and a stream that is copied move to another cluster and back while they are used, in an account that has no room for a second copy."""
# case: gate=search seconds=90 cpu=38 needs=idle

import threading
import time

from peer import check, done, note
from topology_lib import ACCOUNTS, SECOND, Sites, count, inbox, numbered, problem, sequences, until

sites = Sites({"east": "ab", "west": "xy"}, ACCOUNTS % "{ max_file: 6MB }")
sites.gathered()
js, far = sites.client("a"), sites.client("x")
for name, retention in (("LOG", "limits"), ("JOBS", "workqueue")):
    created = js.stream(name, subjects=[name.lower()], num_replicas=2, retention=retention)
    check(f"{name} is created in the client's cluster", created.get("cluster", {}).get("name") == "east", problem(created))
far.stream("COPY", sources=[{"name": "JOBS2"}], num_replicas=1)
js.stream("JOBS2", subjects=["feed"], num_replicas=2)
js.consumer("JOBS", "work")
to = inbox()
pushed = js.listen(to)
js.flush()
js.consumer("JOBS2", "push", deliver_subject=to, ack_policy="none")
js.api("CONSUMER.CREATE.JOBS2.eph", {"stream_name": "JOBS2", "config": {"name": "eph", "ack_policy": "none", "inactive_threshold": 300 * SECOND}})
note("filled", js.fill_stream("log", 2000, 1000))
stop, results, finished = threading.Event(), [], []


def publish() -> None:
    own = sites.client("b")
    while not stop.is_set():
        for subject in ("jobs", "feed", "log"):
            start = time.time()
            results.append((subject, problem(own.put(subject)), time.time() - start))
        time.sleep(0.05)


def work() -> None:
    own = sites.client("y")
    while (got := own.fetch("JOBS", "work", 20, 0.5)) or not stop.is_set():
        finished.extend(each["seq"] for each in got if own.ack(each))


threads = [threading.Thread(target=each, daemon=True) for each in (publish, work)]
for thread in threads:
    thread.start()
time.sleep(2)
for site, names in (("west", ["x", "y"]), ("east", ["a", "b"])):
    start = time.time()
    for name in ("JOBS", "JOBS2", "LOG"):
        check(f"{name} may move to {site}", not (seen := problem(js.edit(name, placement={"cluster": site}))), seen)
    for name in ("JOBS", "JOBS2", "LOG"):
        check(f"{name} is in {site}", (seen := until(lambda name=name: js.servers(name), names, 60)) == names, seen)
    note("seconds", round(time.time() - start, 1))
    time.sleep(3)
stop.set()
for thread in threads:
    thread.join(60)
stored = {subject: sum(not why for each, why, _ in results if each == subject) for subject in ("jobs", "feed", "log")}
check("no publish is refused", not (seen := [why for _, why, _ in results if why]), (len(seen), set(seen)))
note("longest publish", round(max(took for *_, took in results), 1))
finished += sequences(js.drain("JOBS", "work"))
check("each job is finished", set(finished) == set(range(1, stored["jobs"] + 1)), (stored["jobs"], len(set(finished)), len(finished)))
check("the copy has each message", (seen := until(lambda: count(far, "COPY"), stored["feed"], 40)) == stored["feed"], (seen, stored["feed"]))
got = [numbered(each)["seq"] for each in js.take(pushed, 10000, 2)]
check("the push consumer has each message", set(got) == set(range(1, stored["feed"] + 1)), (stored["feed"], len(set(got)), len(got)))
check("the ephemeral consumer is there", not (seen := problem(js.info_of("JOBS2", "eph"))), seen)
check("the other cluster has no replica left", until(lambda: [bool(sites.replica(name, "LOG")) for name in "xy"], [False, False]) == [False, False])
check("an empty placement may come with a scale", not (seen := problem(js.edit("LOG", placement={"cluster": "", "tags": []}, num_replicas=1))), seen)
check("and the stream stays", js.whole("LOG", 1) and (seen := js.servers("LOG"))[0] in "ab", seen)
done()
