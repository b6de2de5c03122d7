"""A gateway joins two domains with streams of the same names. A worker in one finishes no job of the other."""
# case: gate=release seconds=30 cpu=25

import time

from peer import check, done, note
from topology_lib import Sites, pull

sites = Sites({"east": "ab", "west": "xy"}, joined=[], jetstream=lambda name: "domain: " + ("east" if name in "ab" else "west"))
for name, subject in (("a", "east.jobs"), ("x", "west.jobs")):
    js = sites.client(name)
    js.stream("JOBS", subjects=[subject], retention="workqueue", num_replicas=2)
    js.consumer("JOBS", "work")
    js.fill_stream(subject, 10)
sites.joined = ["east", "west"]
sites.stop("a", "b")
for name in "ab":
    sites.launch(name)
check("all are healthy", all(sites.healthy(name, 60) for name in "abxy"), [sites.health(name) for name in "abxy"])
time.sleep(5)
note("meta groups", [(sites.meta(name).get("leader"), sites.meta(name).get("cluster_size")) for name in "abxy"])
east, west = sites.client("a"), sites.client("x")
note("messages by server", sites.counts("JOBS"))
domains = [client.insist(f"$JS.{domain}.API.INFO").get("domain") for client, domain in ((east, "west"), (west, "east"))]
check("each reaches the other's API", domains == ["west", "east"], domains)
got = pull(east, "JOBS", "work", 20)
check("a worker in east gets the jobs of east only", {each["subject"] for each in got if each["reply"]} == {"east.jobs"}, [each["subject"] for each in got])
for each in got:
    if each["subject"] == "east.jobs":
        east.pub(each["reply"], "+ACK")
east.flush()
time.sleep(3)
left = [sites.replica(name, "JOBS").get("state", {}).get("messages") for name in "abxy"]
check("only the jobs of west are left", left == [0, 0, 10, 10], left)
done()
