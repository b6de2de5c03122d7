"""The answer of an auth callout counts only if the service's account or one of its unscoped signing keys signed it."""
# case: gate=always seconds=2 cpu=2

import threading

import peer
from edge_lib import claims, client
from peer import Key
from operator_lib import Realm, admits, scoped, user

realm, auth, plain, limited, worker = Realm(strict=True), Key("A"), Key("A"), Key("A"), Key("U")
account = realm.account(auth, signing_keys=[plain.public, scoped(limited)], authorization={"auth_users": [worker.public], "allowed_accounts": [auth.public]})
with peer.Server(realm.config("MEMORY", [account])) as server:
    service = client(server, jwt=user(plain, auth, worker))
    service.sub("$SYS.REQ.USER.AUTH", 1)
    service.flush()

    def answer(signer):
        request = service.next()
        asked = claims(request["data"].decode())["nats"]
        subject, named = {"sub": asked["user_nkey"]}, {"version": 2, "issuer_account": auth.public}
        guest = plain.token({**subject, "nats": {"type": "user", "subs": -1, "data": -1, "payload": -1, **named}})
        service.pub(
            request["reply"], signer.token({**subject, "aud": asked["server_id"]["id"], "nats": {"type": "authorization_response", "jwt": guest, **named}})
        )

    for what, signer in (
        ("an unscoped key", plain),
        ("an unknown key", Key("A")),
        ("a scoped key", limited),
        ("the account's key under a strict operator", auth),
    ):
        responder = threading.Thread(target=answer, args=(signer,))
        responder.start()
        seen = admits(server, user(plain, auth))
        responder.join()
        peer.check(f"signed by {what}: {'admitted' if signer is plain else 'refused'}", seen == (signer is plain))
peer.done()
