"""The retained messages of a subscription come before what is published after its SUBACK, and no old value follows a new one."""
# case: gate=rotation seconds=17 cpu=7

import time

import peer
from edge_lib import BROKER, Mqtt

COUNT = 3000
with peer.Server(BROKER) as server:
    device = Mqtt(server.ws, "device")
    for number in range(COUNT):
        device.pub(f"home/{number}", "old", 1, True, wait=False)
    for _ in range(COUNT):
        device.until(4)
    time.sleep(1)
    tool = Mqtt(server.ws, "tool")
    tool.sub("home/#")
    tool.pub("home/end", "marker", wait=False)
    before = [one[1] for one in tool.take(8, COUNT + 1)].index("marker")
    peer.check(f"all {COUNT} retained messages come before a later one", before == COUNT, before)
    tool.leave()

    panel = Mqtt(server.ws, "panel")
    panel.sub("home/#")
    for number in range(990, 1000):
        panel.pub(f"home/{number}", "new", wait=False)  # not retained
    last = {one[0]: one[1] for one in panel.take(8, COUNT + 10)}
    stale = sum(last.get(f"home/{number}") != "new" for number in range(990, 1000))
    peer.check("topics of 10 on which the old value comes after the new one", stale == 0, stale)
peer.done()
