"""In operator mode, a user's JWT of more than 4 KiB gets in with the default limits."""
# case: gate=release seconds=4 cpu=2

import peer
from peer import Key
from operator_lib import Realm, admits, user

realm, shop = Realm(), Key("A")
token = user(shop, pub={"allow": [f"orders.region{number}.>" for number in range(800)]})
with peer.Server(realm.config("MEMORY", [realm.account(shop)])) as server:
    assert admits(server, user(shop))
    peer.check(f"a JWT of {len(token) // 1000} kB gets in", admits(server, token))
peer.done()
