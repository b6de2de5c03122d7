"""A full resolver and a cache that were down learn of a revocation, an expiry and a deletion without waiting for the interval.

Natrium only. With a nats-server in NATS_REFERENCE, deletions also pass between the two kinds of server.
"""
# case: gate=release seconds=10 cpu=8 needs=reference

import os
import tempfile

import peer
from cluster_lib import port, until
from operator_lib import FULL, Realm, admits, ago, routes, stored, user
from peer import Key

SLOW = '{ type: full, dir: "@DIR@/jwt", allow_delete: true, hard_delete: true, interval: "1h" }'
realm, leaver, revoking, ended, deleted = Realm(), Key("U"), Key("A"), Key("A"), Key("A")
tokens = [realm.account(each, top=ago(120)) for each in (revoking, ended, deleted)]
users = [user(revoking), user(revoking, key=leaver), user(ended), user(deleted)]
ports = {"a": port(), "b": port()}


def start(name, resolver, exe=None):
    return peer.Server(realm.config(resolver, more=routes(name, ports[name], ports.values())), folder=stored(tempfile.mkdtemp(), *tokens), exe=exe)


def expect(what, server, logins, wanted):
    seen = until(lambda: [admits(server, each) for each in logins], wanted, 15)
    peer.check(what, seen == wanted, seen)


with start("a", SLOW) as a:
    assert realm.push(a, realm.account(revoking, revocations={leaver.public: ago(0)["iat"]})) == "jwt updated"
    assert realm.push(a, realm.account(ended, top=ago(60, exp=ago(30)["iat"]))) == "jwt updated"
    assert realm.delete(a, deleted) == "deleted 1 accounts"
    for kind, resolver in (("full", SLOW), ("cache", '{ type: cache, dir: "@DIR@/jwt" }')):
        with start("b", resolver) as b:
            expect(f"{kind}: it catches up", b, users, [True, False, False, False])
            expect(f"{kind}: it brings nothing back", a, users, [True, False, False, False])

reference = os.environ.get("NATS_REFERENCE")
for who, first, second in (("nats-server", reference, None), ("Natrium", None, reference)) if reference else ():
    with start("a", FULL, first) as a:
        assert realm.delete(a, deleted) == "deleted 1 accounts"
        with start("b", FULL, second) as b:
            peer.check(f"{who} keeps its deletion while the other server joins", not until(lambda: admits(a, users[3]), True, 3))
            expect(f"the other server takes the deletion from {who}", b, [users[0], users[3]], [True, False])
            peer.check("neither logs an error", "Merging" not in a.log() + b.log())
peer.done()
