"""A device's QoS 1 message that a stream republishes reaches connected MQTT subscribers of the new subject, stored sessions too."""
# case: gate=release seconds=9 cpu=3

import peer
from edge_lib import BROKER, Mqtt, ask, client

with peer.Server(BROKER) as server:
    ask(client(server), "$JS.API.STREAM.CREATE.RAW", {"name": "RAW", "subjects": ["raw.>"], "republish": {"src": "raw.>", "dest": "ui.>"}}, 15)
    panels = {name: Mqtt(server.ws, name, clean=name == "clean") for name in ("clean", "stored")}
    for panel in panels.values():
        panel.sub("ui/#", 1)
    Mqtt(server.ws, "device").pub("raw/x", "1", 1)
    for name, panel in panels.items():
        peer.check(f"the {name} session gets it", bool(panel.take(4, 1)))
peer.done()
