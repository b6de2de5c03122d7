"""A hub and a leaf node each have a session with the same ID. A deletion at the leaf node gets one answer, and leaves the hub's alone."""
# case: gate=release seconds=21 cpu=7

from cluster_lib import Worker
from edge_lib import BROKER, client, crosses
from fleet_lib import connect
from peer import Server, check, done, free_port

LINK = f"127.0.0.1:{free_port()}"


def site(name, leafnodes):
    config = BROKER.replace("broker", name).replace("jetstream {", f"jetstream {{ domain: {name},")
    return Server(config + f"leafnodes {{ {leafnodes} }}\n")


with site("hub", f'listen: "{LINK}"') as hub, site("leaf", f'remotes: [{{url: "nats://{LINK}"}}]') as leaf:
    assert crosses(client(leaf), client(hub))
    at_hub, at_leaf = (connect(server.ws, "pump", clean=False) for server in (hub, leaf))
    admin = Worker(leaf, {})
    answers = [each["data"] for each in admin.take(admin.post("$MQTT.API.SESSION.DELETE", {"client_id": "pump"}), 2, 3)]
    check("there is one answer", answers == [b'{"success":true}'], answers)
    check("the session of the leaf node is gone", not at_leaf.ping() and not connect(leaf.ws, "pump", clean=False).present)
    check("the device at the hub is still connected", at_hub.ping())
done()
