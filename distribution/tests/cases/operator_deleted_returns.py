"""Only a JWT that was issued after its deletion brings an account back, and a deletion holds only for JWTs before it."""
# case: gate=always seconds=6 cpu=3

import time

import peer
from peer import Key
from operator_lib import FULL, Realm, admits, ago, user

realm, listed, pushed, renewed, kept = Realm(), Key("A"), Key("A"), Key("A"), Key("A")
with peer.Server(realm.config(FULL, [realm.account(listed, top=ago(120))])) as server:
    assert admits(server, user(listed)) and realm.delete(server, listed, ago(60)) == "deleted 1 accounts"
    assert not admits(server, user(listed))
    server.reload()
    time.sleep(1)
    peer.check("a deleted account of resolver_preload stays deleted after a reload", not admits(server, user(listed)))

    old = realm.account(pushed, top=ago(120))
    assert realm.push(server, old) == "jwt updated" and admits(server, user(pushed))
    assert realm.delete(server, pushed, ago(60)) == "deleted 1 accounts"
    said = realm.push(server, old)
    peer.check("a JWT from before the deletion does not bring the account back", not admits(server, user(pushed)), said)
    said = realm.push(server, realm.account(pushed))
    peer.check("a JWT from after the deletion does", admits(server, user(pushed)), said)

    for account, what, top in ((renewed, "older than the account's JWT", ago(60)), (kept, "expired", ago(0, exp=int(time.time()) - 5))):
        assert realm.push(server, realm.account(account, top=ago(30))) == "jwt updated"
        said = realm.delete(server, account, top)
        peer.check(f"a delete request that is {what} deletes nothing", admits(server, user(account)), said)
peer.done()
