"""The stored MQTT session whose messages have filled its account, or the server, gets in and drains them, also after a restart."""
# case: gate=release seconds=40 cpu=13

import peer
from edge_lib import BROKER, Mqtt

USERS = "users: [{ user: a, password: a }]"
for what, config in (("account", BROKER + "accounts { A { jetstream { max_file: 100KB }, " + USERS + " } }"),
                     ("server", BROKER.replace("jetstream {", "jetstream { max_file_store: 100KB,") + "authorization { " + USERS + " }")):
    with peer.Server(config) as server:
        away = Mqtt(server.ws, "away", clean=False, user="a")
        away.sub("data", 2)
        away.leave()
        stored = 0
        for size in (10_000, 100, 1):
            device = Mqtt(server.ws, "device", user="a")
            while device.pub("data", "x" * size, 2):
                stored += 1
    server.write("log", "")
    with peer.Server(config, folder=server.dir) as server:
        back = Mqtt(server.ws, "away", clean=False, user="a")
        peer.check(f"full {what}: the session is resumed", (back.present, back.code) == (1, 0), (back.present, back.code))
        peer.check("it subscribes again", back.sub("data", 2) == [2])
        got = len(back.take(3))
        peer.check(f"it gets its {stored} messages", got == stored, got)
        peer.check("there is room again", Mqtt(server.ws, "device", user="a").pub("data", "x" * 10_000, 1))
peer.done()
