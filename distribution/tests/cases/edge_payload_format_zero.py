"""MQTT 5 subscribers get a payload format indicator of 0 as it was published (MQTT-3.3.2-4)."""
# case: gate=rotation seconds=10 cpu=8

import peer
from edge_lib import BROKER, Mqtt, text

with peer.Server(BROKER) as server:
    panel, device = (Mqtt(server.ws, name, version=5) for name in ("panel", "device"))
    panel.sub("t")
    for value in (1, 0):
        device.pub("t", "x", properties=bytes([1, value]))
        got = panel.until(3)
        peer.check(f"indicator {value}", got == text("t") + bytes([2, 1, value]) + b"x", got)
peer.done()
