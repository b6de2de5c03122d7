"""An interest stream holds commands for a device that is offline during the switch. The device gets each one once."""
# case: gate=release seconds=16 cpu=5 needs=reference

from cluster_lib import Worker
from move_lib import HUB, REFERENCE, Move, leaf
from parity_lib import until
from peer import check, done

move = Move(base=HUB)
old, new = move.clients()
old.stream("COMMANDS", subjects=["commands"], retention="interest")
site = leaf(move.origin, exe=REFERENCE)
device = Worker(site, None)
device.insist("$JS.hub.API.INFO")
device.stream("TODO", sources=[{"name": "COMMANDS", "external": {"api": "$JS.hub.API"}}])
old.stream("TODO", sources=[{"name": "COMMANDS"}])
until(lambda: old.state("COMMANDS")["consumer_count"], 2, 30)
old.fill_stream("commands", 10)
until(lambda: device.state("TODO")["messages"], 10, 30)
site = leaf(None, site, exe=REFERENCE)
old.fill_stream("commands", 20)
code, said = move.run("switch")
check("switch succeeds", code == 0, said)
new.fill_stream("commands", 5)
device = Worker(leaf(move.target, site, exe=REFERENCE), None)
check("the interest stream drains", until(lambda: new.state("COMMANDS")["messages"] == 0, True, 60))
for name, js in (("device", device), ("hub", new)):
    check(f"the {name} has 35 commands", (count := js.state("TODO")["messages"]) == 35, count)
done()
