"""A reload takes a new JWT of the same operator, so its signing keys can be rotated without a restart."""
# case: gate=always seconds=5 cpu=3

import time

import peer
from edge_lib import client, complaints, crosses
from peer import Key
from operator_lib import FULL, Realm, admits, ago, user

realm, retired, fresh, stays, goes, comes = Realm(), Key("O"), Key("O"), Key("A"), Key("A"), Key("A")


def config(second):
    return realm.config(FULL, operator=f'"{realm.operator(signing_keys=[realm.signer.public, second.public])}"')


with peer.Server(config(retired)) as server:
    for token in (realm.account(stays), retired.account(goes, "goes", top=ago(60))):
        assert realm.push(server, token) == "jwt updated"
    staying, going = client(server, jwt=user(stays)), client(server, jwt=user(goes))
    server.write("server.conf", config(fresh))
    reloaded = server.reload()
    if peer.check("the reload is accepted", reloaded, "" if reloaded else "".join(complaints(server)[-1:])[:200]):
        time.sleep(1)
        peer.check("an account of the new key works", realm.push(server, fresh.account(comes, "comes")) == "jwt updated" and admits(server, user(comes)))
        peer.check("an account of the removed key is refused", not admits(server, user(goes)))
        peer.check("its client is disconnected", any(each.get("line") in ("closed", "ConnectionResetError") for each in going.within(3)))
        peer.check("other clients stay", crosses(staying, staying))
peer.done()
