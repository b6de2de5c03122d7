"""What the cases fleet_* share: three servers with MQTT, and a device with the options of MQTT 5. Not a case."""

import struct
import time

import cluster_lib
from edge_lib import Mqtt


class Device(Mqtt):
    """expiry: of the session, in s. delay: of the will, in s. window: receive maximum. All need version=5."""

    def __init__(self, port, name="", *, expiry=0, delay=0, window=0, **more):
        self.first = [b"\x11" + struct.pack("!I", expiry) + (b"\x21" + struct.pack("!H", window) if window else b"")]
        if more.get("will"):
            self.first.append(b"\x18" + struct.pack("!I", delay))
        super().__init__(port, name, **more)

    def properties(self, data=b""):
        return super().properties(self.first.pop() if self.first else data)


def connect(port, name="", seconds=60, **more):
    """A device that tries until it is in, as real ones do."""
    end = time.time() + seconds
    while (device := Device(port, name, **more)).code != 0:
        device.sock.close()
        if time.time() > end:
            raise RuntimeError(f"{name} cannot connect: {device.code}")
        time.sleep(0.5)
    return device


def retained(port, topics, quiet=2):
    """What a new subscriber is told, by topic."""
    reader = connect(port)
    reader.sub(topics)
    found = {topic: data for topic, data, *_ in reader.take(quiet)}
    reader.leave()
    return found


class Brokers(cluster_lib.Cluster):
    """Servers a, b and c with MQTT."""

    def __init__(self, mqtt="", **more):
        block = 'no_auth_user: app\nmqtt {\nlisten: "127.0.0.1:@WS@"\n%s\n}\n' % mqtt
        super().__init__(cluster_lib.ACCOUNTS % "enabled" + block, **more)

    def mqtt(self, name):
        return self.running[name].ws

    def lead_all(self, name):
        """Creates the streams of MQTT, and makes one server their leader."""
        connect(self.mqtt(name)).leave()
        admin = self.client(name)
        for stream in admin.api("STREAM.NAMES")["streams"]:
            assert admin.whole(stream) and admin.lead(name, stream)
