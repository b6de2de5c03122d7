"""Two servers that hold different JWTs of an account, issued in the same second, come to agree on one."""
# case: gate=release seconds=18 cpu=6

import tempfile

import peer
from cluster_lib import port, until
from peer import Key
from operator_lib import FULL, Realm, admits, ago, routes, stored, user

realm, shop, leaver, when, ports = Realm(), Key("A"), Key("U"), ago(60), [port(), port()]
tokens = [realm.account(shop, top=when), realm.account(shop, revocations={leaver.public: when["iat"]}, top=when)]


def start(number):
    return peer.Server(realm.config(FULL, more=routes(f"s{number}", ports[number], ports)), folder=stored(tempfile.mkdtemp(), tokens[number]))


with start(0) as a, start(1) as b:

    def kept():
        return {open(f"{each.dir}/jwt/{shop.public}.jwt").read() for each in (a, b)}

    peer.check("both directories hold the same JWT", until(lambda: len(kept()), 1, 12) == 1)
    seen = [admits(each, user(shop, key=leaver)) for each in (a, b)]
    peer.check("both servers judge a user alike", seen[0] == seen[1], seen)
peer.done()
