"""With the heap of a 512 MiB container, millions of keys can be listed, and a full bucket holds up no other stream."""
# case: gate=release seconds=230 cpu=77

from cluster_lib import problem
from heap_lib import Flooder, single, survives
from peer import check, done, note

cluster = single(256)
js, server = cluster.client(), cluster.running["a"]
js.stream("SMALL", subjects=["small"])
js.stream("KV", subjects=["kv.>"], max_msgs_per_subject=1, allow_rollup_hdrs=True, allow_direct=True)
writer = Flooder(server)


def write(first, end):
    for start in range(first, end, 10_000):
        if not writer.send("".join(f"PUB kv.tenant.{n % 1000}.key.{n} 1\r\nx\r\n" for n in range(start, start + 10_000))):
            raise RuntimeError("the server has closed the writer's connection")
        writer.flush()
        state = js.state("KV")
    return state["num_subjects"]


check("a million keys fit", write(0, 1_000_000) == 1_000_000, js.state("KV"))
inboxes = [js.post("$JS.API.STREAM.INFO.KV", {"subjects_filter": ">", "offset": 300_000 * (n % 3)}) for n in range(12)]
answers = [js.take(inbox, 1, 60) for inbox in inboxes]
check("twelve listings at once are answered", all(got and b'"total":1000000' in got[0]["data"] for got in answers))
for number in range(300):
    js.consumer("KV", f"w{number}", filter_subject=f"kv.tenant.{number}.>", deliver_policy="new")
survives(cluster, "listings")

write(1_000_000, 4_000_000)
for first in range(4_000_000, 4_200_000, 10_000):  # sealing may lag behind the flood, and frees a little heap
    if refusal := problem(js.ask(f"kv.one.more.key.of.some.length.{first}", "x")):
        break
    write(first, first + 10_000)
keys = js.state("KV")["num_subjects"]
note("keys at most", keys)
check("a new key is refused with 10023", refusal.startswith("10023") and 2_000_000 < keys < 4_000_000, refusal)
check("a key is overwritten", not problem(js.ask("kv.tenant.1.key.1", "y")))
check("a key is deleted", not problem(js.ask("kv.tenant.2.key.2", "", {"KV-Operation": "DEL"})))
listed = js.ask("$JS.API.STREAM.INFO.KV", {"subjects_filter": ">"}, None, 60)
check("the full bucket is listed", listed.get("total") == keys, problem(listed))
survives(cluster, "full bucket")

cluster.kill("a")
cluster.launch("a", clustered=False)
check("the full store opens", cluster.healthy("a", 90))
js = cluster.client()
check("with all keys", js.state("KV")["num_subjects"] == keys)
js.api("STREAM.PURGE.KV")
check("a purge makes room", not problem(js.ask("kv.one.more.key.of.some.length", "x")))
done()
