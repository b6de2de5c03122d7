"""The log and -t name each JWT that the signing rules refuse, with the rule. Natrium only."""
# case: gate=release seconds=10 cpu=8

import os
import subprocess
import sys
import tempfile

import peer
from operator_lib import FULL, Realm, admits, ago, scoped, stored, user
from peer import Key

realm, seller, buyer, limited, rooted, keyless, sound, signer = Realm(strict=True), *(Key("A") for _ in range(7))
activation = limited.token(
    {"sub": buyer.public, "nats": {"type": "activation", "version": 2, "subject": "prices", "kind": "stream", "issuer_account": seller.public}}
)
folder = stored(
    tempfile.mkdtemp(),
    realm.account(seller, signing_keys=[seller.public, scoped(limited)], exports=[{"subject": "prices", "type": "stream", "token_req": True}]),
    realm.account(buyer, imports=[{"account": seller.public, "subject": "prices", "type": "stream", "token": activation}]),
    realm.root.account(rooted, "rooted\n[INF] forged"),
)
RULES = {
    buyer: "a scoped signing key may sign only users",
    seller: "lists its identity key",
    rooted: "requires issuer to be a signing key",
    keyless: "requires at least one signing key",
}
preload = [realm.account(keyless, strict_signing_key_usage=True), realm.account(sound, signing_keys=[signer.public])]
operator = realm.operator(signing_keys=[realm.root.public, realm.signer.public])


def test(conf):
    done = subprocess.run([sys.argv[1], "-t", "-c", conf], capture_output=True, text=True, timeout=60, check=False)
    return done.returncode, done.stdout + done.stderr


with peer.Server(realm.config(FULL, preload, f'"{operator}"'), folder=folder) as server:
    server.wait_for(RULES[buyer])
    files = sorted(os.listdir(folder + "/jwt"))
    status, said = test(server.conf)
    peer.check("-t passes and changes no file", status == 0 and files == sorted(os.listdir(folder + "/jwt")), said)
    for place, text in (("the log", server.log()), ("-t", said)):
        for account, rule in RULES.items():
            peer.check(f"{place}: {rule}", any(account.public in line and rule in line for line in text.splitlines()))
        peer.check(f"{place} names no sound account, and a name starts no line", sound.public not in text and "\n[INF] forged" not in text)
    peer.check("other accounts work", admits(server, user(signer, sound)))
    peer.check("a refused login names its rule", not admits(server, user(seller)) and server.wait_for("an identity key signs nothing"))
    status, said = test(server.write("expired.conf", realm.config(FULL, operator=f'"{realm.operator(ago(60, exp=1))}"')))
    peer.check("-t fails for an expired operator", status != 0 and realm.root.public in said and "expired" in said, said)
peer.done()
