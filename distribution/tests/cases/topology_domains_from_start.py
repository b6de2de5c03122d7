"""New clusters with gateways, each with a domain of its own, become healthy and take streams."""
# case: gate=search seconds=52 cpu=19

from peer import check, done, note
from topology_lib import Sites, problem

sites = Sites({"east": "ab", "west": "xy"}, jetstream=lambda name: "domain: " + ("east" if name in "ab" else "west"), start=False)
for name in "abxy":
    sites.launch(name)
check("all are healthy", all([sites.healthy(name, 60) for name in "abxy"]), [sites.health(name) for name in "abxy"])
note("meta groups", [(sites.meta(name).get("leader"), sites.meta(name).get("cluster_size")) for name in "abxy"])
for name in "ax":
    made = sites.client(name).api("STREAM.CREATE.S" + name, {"name": "S" + name, "num_replicas": 2}, 5)
    check(f"a stream at {name} is in its cluster", (seen := problem(made) or made["cluster"]["name"]) == sites.site(name), seen)
done()
