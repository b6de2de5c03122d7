"""A hub's work queue sources a device that is offline and has readings waiting. A switch is interrupted. The readings still arrive."""
# case: gate=always seconds=29 cpu=5 needs=reference

from cluster_lib import Worker
from move_lib import HUB, REFERENCE, Move, interrupt, is_fenced, leaf
from parity_lib import until
from peer import check, done, note

move = Move(base=HUB)
old, new = move.clients()
site = leaf(move.origin, exe=REFERENCE)
Worker(site, None).stream("READINGS", subjects=["readings"])
Worker(site, None).fill_stream("readings", 10)
old.insist("$JS.site.API.INFO")
old.stream("ALL", subjects=["local"], retention="workqueue", sources=[{"name": "READINGS", "external": {"api": "$JS.site.API"}}])
old.consumer("ALL", "work")
until(lambda: old.state("ALL").get("messages"), 10, 30)
site = leaf(None, site, exe=REFERENCE)
check("the offline device stores 20 readings", Worker(site, None).fill_stream("readings", 20) == 20)
old.put("local")
check("the hub has done its 11 jobs", len(old.drain("ALL", "work")) == 11)

note("the command ends with", interrupt(move.begin("switch"), lambda: is_fenced(old, "ALL")).splitlines()[-1])
hub, js = (move.target, new) if is_fenced(old, "ALL") else (move.origin, old)  # the signal may come too late
Worker(leaf(hub, site, exe=REFERENCE), None).put("readings", "online again")
until(lambda: bool(js.state("ALL").get("messages")), True, 80)
check("the 20 readings and a new one arrive", (count := len(js.drain("ALL", "work"))) == 21, f"{count} arrived")
done()
