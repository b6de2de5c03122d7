"""An MQTT subscriber of `#` gets each message once and none of the server's own, also where a stream stores the topics and a stored session exists."""
# case: gate=release seconds=17 cpu=4

import time

import peer
from edge_lib import BROKER, Mqtt, ask, client

with peer.Server(BROKER) as server:
    ask(client(server), "$JS.API.STREAM.CREATE.HISTORY", {"name": "HISTORY", "subjects": ["tele.>"]}, 15)
    watcher, narrow = Mqtt(server.ws, "watcher"), Mqtt(server.ws, "narrow")
    watcher.sub("#", 2)
    narrow.sub("tele/#", 2)
    stored = Mqtt(server.ws, "stored", clean=False)
    stored.sub("tele/#", 1)
    time.sleep(2)
    device = Mqtt(server.ws, "device")
    for qos in range(3):
        device.pub("tele/plug", f"qos{qos}", qos)
    for name, who in (("#", watcher), ("tele/#", narrow)):
        got = who.take(2)
        data = sorted(one[1] for one in got if one[0] == "tele/plug")
        peer.check(f"{name} gets each once", data == ["qos0", "qos1", "qos2"], data)
        others = [one[0] for one in got if one[0] != "tele/plug"]
        peer.check(f"{name} gets nothing else", not others, others)
peer.done()
