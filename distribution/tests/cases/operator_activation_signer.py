"""An activation token counts only if an unscoped signing key signed it, or the exporter's own key where that may sign."""
# case: gate=always seconds=22 cpu=3

import peer
from edge_lib import client, crosses
from peer import Key
from operator_lib import Realm, scoped, user

realm, seller, plain, limited = Realm(strict=True), Key("A"), Key("A"), Key("A")
tokens = [realm.account(seller, signing_keys=[plain.public, scoped(limited)], exports=[{"subject": "prices", "type": "stream", "token_req": True}])]
buyers = {}
for what, signer in (
    ("an unscoped key", plain),
    ("a scoped key", limited),
    ("the account's key under a strict operator", seller),
    ("an unknown key", Key("A")),
):
    buyer, key = Key("A"), Key("A")
    named = {} if signer is seller else {"issuer_account": seller.public}
    activation = signer.token({"sub": buyer.public, "nats": {"type": "activation", "version": 2, "subject": "prices", "kind": "stream", **named}})
    tokens.append(
        realm.account(buyer, signing_keys=[key.public], imports=[{"account": seller.public, "subject": "prices", "type": "stream", "token": activation}])
    )
    buyers[what] = user(key, buyer)
with peer.Server(realm.config("MEMORY", tokens)) as server:
    sender = client(server, jwt=user(plain, seller))
    for what, token in buyers.items():
        wanted = what == "an unscoped key"
        seen = crosses(sender, client(server, jwt=token), "prices", 8 if wanted else 2)
        peer.check(f"signed by {what}: {'messages' if wanted else 'no messages'}", seen == wanted)
peer.done()
