"""The request to an auth callout has the client identifier of an MQTT device in client_info.mqtt_id."""
# case: gate=rotation seconds=7 cpu=2

import peer
from edge_lib import BROKER, Mqtt, claims, client

with peer.Server(BROKER + "accounts { AUTH { users: [{ user: auth, password: auth }] }, A { jetstream: on } }\n"
                 f"authorization {{ timeout: 10, auth_callout {{ issuer: {peer.Key('A').public}, account: AUTH, auth_users: [auth] }} }}") as server:
    service = client(server, "auth")
    service.sub("$SYS.REQ.USER.AUTH", 1)
    service.flush()
    device = Mqtt(server.ws, "meter-17", user="meters", patience=0.5)
    told = claims(service.next()["data"].decode())["nats"]["client_info"]
    peer.check("mqtt_id", told.get("mqtt_id") == "meter-17", told)
    server.process.kill()
peer.done()
