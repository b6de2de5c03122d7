"""Streams go to the cluster that has their tag or room for them, and a move to servers that are too small is refused."""
# case: gate=release seconds=183 cpu=45

from peer import check, done
from topology_lib import Sites, count, problem, until

sites = Sites({"east": "ab", "west": "xy"}, jetstream=lambda name: "max_file_store: " + ("10MB" if name in "ab" else "100MB"),
              tags={"x": ["ssd"], "y": ["ssd"]})
sites.gathered()
js, admin = sites.client("a"), sites.client("a", "sys")


def where(made: dict) -> str:
    return problem(made) or made["cluster"]["name"]


check("a tag of the other cluster", (seen := where(js.stream("T", num_replicas=2, placement={"tags": ["ssd"]}))) == "west", seen)
check("too large for the own cluster", (seen := where(js.stream("L", num_replicas=2, max_bytes=20 << 20))) == "west", seen)
check("an unknown cluster", (seen := where(js.stream("U", placement={"cluster": "north"}))).startswith("10005"), seen)
refusal = problem(admin.api("META.LEADER.STEPDOWN", {"placement": {"tags": ["ssd"]}}))
check("the meta leader goes to a tag", not refusal and until(lambda: sites.meta().get("leader") in ("x", "y"), True), refusal)
js.stream("HOME", subjects=["home"], num_replicas=2)
js.stream("BIG", subjects=["big"], num_replicas=2, placement={"cluster": "west"})
stored = js.fill_stream("big", 4000, 4000)
check("16 MB do not move to servers of 10 MB", (seen := problem(js.edit("BIG", placement={"cluster": "east"}))).startswith("10005"), seen)
check("the stream stays", (seen := until(lambda: js.servers("BIG"), ["x", "y"])) == ["x", "y"], seen)
check("it has its messages", (seen := count(js, "BIG")) == stored, seen)
check("it takes more", not (seen := problem(js.insist("big", "x", seconds=5))), seen)
check("and so does a stream that was there", not (seen := problem(js.insist("home", "x", seconds=5))), seen)
check("all are healthy", all(sites.healthy(name) for name in "abxy"))
done()
