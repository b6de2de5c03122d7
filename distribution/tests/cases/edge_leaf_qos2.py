"""A nats-server leaf node that keeps its MQTT sessions at this hub (js_domain) takes publishes with QoS 2, also if the hub had an MQTT client first."""
# case: gate=release seconds=11 cpu=3 needs=reference

import os

import peer
from edge_lib import BROKER, Mqtt, ask, client, complaints, crosses

reference = os.environ["NATS_REFERENCE"]
port = peer.free_port()
with peer.Server(BROKER.replace("jetstream {", "jetstream { domain: hub,") + f'leafnodes {{ listen: "127.0.0.1:{port}" }}') as hub, peer.Server(
        'listen: "127.0.0.1:@PORT@"\nserver_name: site\nmqtt { listen: "127.0.0.1:@WS@", js_domain: hub }\n'
        f'leafnodes {{ remotes: [{{ url: "nats://127.0.0.1:{port}" }}] }}', exe=reference) as leaf:
    peer.check("the link is up", crosses(client(leaf), client(hub)))
    panel = Mqtt(hub.ws, "panel")
    panel.sub("tele/#", 1)
    device = Mqtt(leaf.ws, "device")
    for qos in (1, 2):
        peer.check(f"QoS {qos} is acknowledged and arrives", device.pub("tele/x", "1", qos) and bool(panel.take(5, 1)), complaints(leaf))
    peer.note("subjects of $MQTT_qos2in", ask(client(hub), "$JS.API.STREAM.INFO.$MQTT_qos2in")["config"]["subjects"])
peer.done()
