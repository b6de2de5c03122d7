"""A server is down, its streams are deleted or made anew, and it is removed. When it starts again after all, it does not serve its old streams."""
# case: gate=release seconds=30 cpu=25

from peer import check, done, note
from topology_lib import Sites, problem, pull, until

sites = Sites({"east": "abc"})
sites.gathered()
js, admin = sites.client("a"), sites.client("a", "sys")
for name in ("JOBS", "GONE"):
    js.stream(name, subjects=[name.lower()], placement={"tags": ["c"]})
    js.consumer(name, "work")
    js.put(name.lower(), "old")
sites.kill("c")
for name in ("JOBS", "GONE"):
    js.api("STREAM.DELETE." + name)
check("both streams are deleted", not (seen := until(lambda: js.api("STREAM.NAMES").get("streams") or [], [], 20)), seen)
check("the server is removed", not (seen := problem(admin.api("SERVER.REMOVE", {"peer": "c"}))), seen)
check("the meta group is smaller", (seen := until(lambda: sites.meta("a").get("cluster_size"), 2, 20)) == 2, seen)
js.stream("JOBS", subjects=["jobs"], num_replicas=2)
js.consumer("JOBS", "work")
sites.launch("c")
sites.running["c"].wait_for("Server is ready", 60)
check("it drops its streams", (seen := until(lambda: sites.http("c", "/jsz").get("streams"), 0, 25)) == 0, seen)
check("it logs its removal", "this server was removed" in sites.running["c"].log())
note("its health", sites.health("c"))
check("the deleted stream acknowledges nothing", bool(problem(seen := js.ask("gone", "new", seconds=3))), seen)
check("one stream answers a publish", len(seen := [each["data"].decode() for each in js.take(js.post("jobs", "new"), 3, 3)]) == 1, seen)
jobs = [each["data"].decode() for each in pull(js, "JOBS", "work", 10, seconds=2)]
check("a worker gets the new job once, and no deleted one", jobs == ["new"], jobs)
done()
