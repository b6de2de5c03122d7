"""A topic with a blank, which MQTT allows, is delivered and does not end the connection."""
# case: gate=rotation seconds=10 cpu=8

import peer
from edge_lib import BROKER, Mqtt

with peer.Server(BROKER) as server:
    panel, bridge = Mqtt(server.ws, "panel"), Mqtt(server.ws, "bridge")
    panel.sub("zigbee2mqtt/#", 1)
    peer.check("the publisher stays", bridge.pub("zigbee2mqtt/Living Room", "on", 1))
    got = panel.take(3, 1)
    peer.check("the message arrives", got == [("zigbee2mqtt/Living Room", "on", 1, 0)], got)
peer.done()
