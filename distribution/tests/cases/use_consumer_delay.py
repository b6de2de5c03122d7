"""The API, /jsz and /metrics agree on delays and missed messages, through a leader change and a restart."""
# case: gate=release seconds=43 cpu=24

from typing import Any

from cluster_lib import SECOND, Cluster, problem
from parity_lib import until
from peer import check, done
from rig import http_text

cluster = Cluster()
js = cluster.client("c")


def delay(stream: str, name: str = "worker") -> Any:
    return js.insist(f"$JS.API.CONSUMER.INFO.{stream}.{name}", headers={"Natrium-Delay": "true"})["delivered"].get("delay", {})


def metric(server: str, name: str, stream: str) -> list[float]:
    lines = http_text(cluster.places[server]["http"], "/metrics").splitlines()
    return sorted(float(line.split()[-1]) for line in lines if line.startswith(f"jetstream_{name}{{") and f'stream_name="{stream}"' in line)


def overrun(stream: str, missed: int, **limits: Any) -> None:
    js.stream(stream, subjects=[stream + ".*"], placement={"tags": ["a"]}, **limits)
    js.consumer(stream, "worker", filter_subject=stream + ".mine")
    for subject in ["other"] * 3 + ["mine"] * 5:
        js.put(f"{stream}.{subject}", "x" * 1000)
    check(f"{stream}: {missed} are missed", until(lambda: delay(stream).get("missed", 0), missed, 30) == missed, delay(stream))
    js.api(f"STREAM.MSG.DELETE.{stream}", {"seq": 8})
    js.api(f"STREAM.PURGE.{stream}")
    check("a deletion and a purge add none", metric("a", "consumer_missed_messages", stream) == [missed])


overrun("COUNT", 3, max_msgs=2)
overrun("BYTES", 4, max_bytes=1500)
overrun("AGE", 5, max_age=SECOND // 5)
overrun("EACH", 2, max_msgs_per_subject=3)
overrun("KV_values", 0, max_msgs_per_subject=3)
check("the log warns", until(lambda: "APP > AGE > worker: the stream's limits have removed" in cluster.running["a"].log(), True, 30))

js.stream("JOBS", subjects=["jobs"], num_replicas=3)
js.whole("JOBS")
check("a leads", js.lead("a", "JOBS"))
check("an invalid delay is rejected", "positive duration" in problem(js.consumer("JOBS", "bad", metadata={"natrium.max_delay": "1 hour"})))
js.consumer("JOBS", "worker", metadata={"natrium.max_delay": "100ms"})
js.consumer("JOBS", "weekly", metadata={"natrium.max_delay": "7d"})
js.put("jobs")
check("a dead worker has stalled", until(lambda: delay("JOBS")["status"], "stalled", 30) == "stalled")
check("a weekly job has not", delay("JOBS", "weekly")["status"] == "ok")
check("the info has no delay unless asked", "delay" not in js.info_of("JOBS", "worker")["delivered"])
check("the leader has the metrics", metric("a", "consumer_late", "JOBS") == [0, 1] and metric("a", "stream_consumers_late", "JOBS") == [1])
check("a follower has none", metric("b", "consumer_late", "JOBS") == [])
check("/jsz has the verdict", "stalled" in str(cluster.http("a", "/jsz?consumers=true")))
age = delay("JOBS")["age"]
check("the next leader knows the age at once", js.lead("b", "JOBS") and delay("JOBS")["age"] > age and delay("JOBS")["late"])
cluster.restart("a")
check("so does a restarted one", js.lead("a", "JOBS") and delay("JOBS")["age"] > age and delay("JOBS")["late"])
js.drain("JOBS", "worker")
check("the verdict clears", until(lambda: metric("a", "consumer_late", "JOBS"), [0, 0], 30) == [0, 0])
done()
