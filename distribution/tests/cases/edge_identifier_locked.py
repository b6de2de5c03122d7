"""A device with a stored MQTT session gets in again after passwords are switched on, or after its credentials are issued anew."""
# case: gate=release seconds=27 cpu=9

import peer
from edge_lib import BROKER, Mqtt


def visit(server, clean, **login):
    device = Mqtt(server.ws, "pump-1", clean=clean, **login)
    device.sub("cmnd/pump", 1)
    device.leave()
    return device.code


with peer.Server(BROKER) as server:
    peer.check("first visit", visit(server, False) == 0)
server.write("log", "")
with peer.Server(BROKER + "authorization { users: [{ user: pump, password: pump }] }", folder=server.dir) as server:
    codes = [visit(server, clean, user="pump") for clean in (False, True)]
    peer.check("passwords switched on: CONNACK for a stored, a clean session", codes == [0, 0], codes)

operator, system, account = peer.Key("O"), peer.Key("A"), peer.Key("A")
room = dict.fromkeys(("mem_storage", "disk_storage", "streams", "consumer"), -1)
with peer.Server(BROKER + f'''operator: "{operator.issue("operator", operator, "op", system_account=system.public)}"
resolver: MEMORY
resolver_preload {{
  {system.public}: "{operator.account(system, "SYS")}"
  {account.public}: "{operator.account(account, "A", room)}"
}}''') as server:
    old, new = (account.user(peer.Key("U"), "pump", bearer_token=True) for _ in range(2))
    peer.check("first token", visit(server, False, user="pump", password=old) == 0)
    codes = [visit(server, clean, user="pump", password=new) for clean in (False, True)]
    peer.check("a token of the same name with a new key: CONNACK for a stored, a clean session", codes == [0, 0], codes)
peer.done()
