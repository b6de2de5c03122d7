"""With two operators, the system account may be named by the second, whose keys may push and delete accounts."""
# case: gate=release seconds=8 cpu=2

import peer
from peer import Key
from operator_lib import FULL, Realm, admits, ago, user

realm, first, shop = Realm(strict=True), Key("O"), Key("A")
key = Key("A")
with peer.Server(realm.config(FULL, operator=f'["{first.issue("operator", first, "first")}", "{realm.operator()}"]'), ready=False) as server:
    started = server.wait_for("Server is ready")
    if peer.check("the server starts", started, "" if started else server.log().replace(server.dir, "")[-200:].strip()):
        said = realm.push(server, realm.account(shop, signing_keys=[key.public], top=ago(60)))
        peer.check("the second operator pushes an account", admits(server, user(key, shop)), said)
        said = realm.delete(server, shop)
        peer.check("and deletes it", not admits(server, user(key, shop)), said)
peer.done()
