"""A leaf node sources commands from the hub. After the hub has moved, the device does not get the old ones again."""
# case: gate=release seconds=32 cpu=10 needs=reference

from cluster_lib import Worker
from move_lib import HUB, Move, leaf
from parity_lib import until
from peer import check, done

move = Move(base=HUB)
old, new = move.clients()
old.stream("COMMANDS", subjects=["commands"])
old.fill_stream("commands", 50)
site = leaf(move.origin)
device = Worker(site, None)
device.insist("$JS.hub.API.INFO")
device.stream("TODO", retention="workqueue", sources=[{"name": "COMMANDS", "external": {"api": "$JS.hub.API"}}])
device.consumer("TODO", "run")
until(lambda: device.state("TODO").get("messages"), 50, 30)
check("the device runs 50 commands", len(device.drain("TODO", "run")) == 50)
check("switch succeeds", move.run("switch")[0] == 0)
move.origin.stop()
new.put("commands", "the new one")
device = Worker(leaf(move.target, site), None)
until(lambda: bool(device.state("TODO").get("messages")), True, 45)
check("then it gets only the new one", (count := len(device.drain("TODO", "run"))) == 1, f"{count} commands")
done()
