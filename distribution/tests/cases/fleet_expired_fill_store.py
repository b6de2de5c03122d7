"""A session never returns. Its messages have expired (MQTT 5), so they do not fill the account and stop every other publisher."""
# case: gate=release seconds=10 cpu=8

import struct

from edge_lib import BROKER
from fleet_lib import Device, connect
from parity_lib import Js, until
from peer import Server, check, done

ACCOUNT = "accounts { SITE { jetstream { max_file: 2MB }, users: [{user: u, password: u}] } }\nno_auth_user: u\n"
with Server(BROKER + ACCOUNT) as server:
    laptop = connect(server.ws, "laptop", clean=False)
    laptop.sub("meters/#", 1)
    laptop.leave()
    meter = connect(server.ws, "meter", version=5)
    for size in [20000] * 100 + [200] * 400:
        meter.pub("meters/1", "x" * size, 1, properties=b"\x02" + struct.pack("!I", 1))
    admin = Js(server)
    kept = until(lambda: admin.state("$MQTT_msgs")["messages"], 0, 10)
    check("messages with an expiry of 1 s are gone after 10 s", kept == 0, kept)
    pump = Device(server.ws, "pump", will=("status/pump", "offline", 1, True))
    check("another device can connect and publish", pump.code == 0 and pump.pub("status/pump", "x" * 500, 1, True), f"CONNACK {pump.code}")
done()
