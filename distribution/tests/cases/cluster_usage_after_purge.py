"""An account that was full takes messages again some seconds after a purge on another server, and one that has become full refuses them."""
# case: gate=release seconds=86 cpu=22

import time

from cluster_lib import ACCOUNTS, Cluster, problem
from peer import check, done, note

cluster = Cluster(ACCOUNTS % "{ max_file: 4MB, max_mem: 1MB }")
js = cluster.client("a")
for name in "abc":
    js.stream(name.upper(), subjects=[name], placement={"tags": [name]})
js.put("c")
time.sleep(3)
note("stored in B, of 500 with 10 KB", js.fill_stream("b", 500, 10000))
time.sleep(5)
check("five seconds later C takes nothing", (seen := js.fill_stream("c", 500, 10000)) == 0,
      f"{seen} stored; the account has {js.api('INFO')['storage']} of {4 << 20} bytes")
js.put("a", "x" * 10000)
time.sleep(3)
check("A takes nothing either", seen := problem(js.put("a", "x" * 10000)), seen)
time.sleep(3)
for name in "BC":
    js.api("STREAM.PURGE." + name)
time.sleep(5)
check("five seconds after a purge of B and C, A takes a message", not (seen := problem(js.put("a", "x" * 10000))),
      f"{seen}; the account has {js.api('INFO')['storage']} bytes")
done()
