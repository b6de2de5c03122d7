"""An account's JWT that is older than the one in force is refused, so a revoked user and a removed signing key stay out."""
# case: gate=release seconds=26 cpu=9

import peer
from peer import Key
from operator_lib import FULL, Realm, admits, ago, user

for kind, resolver in (("full", FULL), ("cache", '{ type: cache, dir: "@DIR@/jwt" }'), ("MEMORY", "MEMORY")):
    realm, shop, lost, leaver = Realm(), Key("A"), Key("A"), Key("U")
    old = realm.account(shop, signing_keys=[lost.public], top=ago(120))
    new = realm.account(shop, revocations={leaver.public: ago(60)["iat"]}, top=ago(60))
    users = [user(shop, key=leaver), user(lost, shop), user(shop)]
    with peer.Server(realm.config(resolver, [old])) as server:

        def logins(users=users):
            return [admits(server, each) for each in users]

        assert logins() == [True, True, True]
        assert "jwt updated" in realm.push(server, new) and logins() == [False, False, True]
        said = realm.push(server, old)
        peer.check(f"{kind}: the older JWT is refused", said.startswith("error"), said)
        peer.check(f"{kind}: the revoked user and the removed key stay out", (seen := logins()) == [False, False, True], seen)
        peer.check(f"{kind}: the newer JWT may be pushed again", "jwt updated" in realm.push(server, new))
peer.done()
