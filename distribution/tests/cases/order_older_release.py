"""An upgrade puts the natrium.order_by in force that the release in NATRIUM_OLD has stored and ignored."""
# case: gate=release seconds=15 cpu=10 needs=natrium-0.2.0

import os

from cluster_lib import SECOND, Worker, sequences
from parity_lib import SINGLE
from peer import Server, check, done

OLD = os.environ["NATRIUM_OLD"]
ORDERED = {"ack_wait": 3600 * SECOND, "metadata": {"natrium.order_by": "subject"}}


def order(js, stream, name):
    return js.info_of(stream, name).get("delivered", {}).get("order_by", {})


with Server(SINGLE, exe=OLD) as old:
    js = Worker(old, None)
    js.stream("S", subjects=["s.*"])
    js.consumer("S", "valid", **ORDERED)
    js.consumer("S", "invalid", metadata={"natrium.order_by": "colour"})
    js.consumer("S", "all", ack_policy="all", **ORDERED)
    for key in "aaab":
        js.put("s." + key)
    had = js.fetch("S", "valid", 2)
os.remove(old.log_path)
with Server(SINGLE, folder=old.dir) as new:
    js = Worker(new, None)
    check("an upgraded server begins to keep the order", sequences(js.fetch("S", "valid")) == [4] and order(js, "S", "valid")["in_force"])
    js.ack(had[0])
    check("the key waits for all that were delivered before", not js.fetch("S", "valid"))
    js.ack(had[1])
    check("and then goes on", sequences(js.fetch("S", "valid")) == [3])
    for name in ("invalid", "all"):
        check(f"{name} runs as before", sequences(js.fetch("S", name)) == [1, 2, 3, 4])
        check("its info and the log say why", order(js, "S", name).get("reason") and f"{name} keeps no order" in new.log(), order(js, "S", name))
done()
