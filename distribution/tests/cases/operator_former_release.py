"""An upgrade keeps the accounts and deletions of a release that stored no delete requests. Needs its executable in NATRIUM_OLD."""
# case: gate=release seconds=53 cpu=15 needs=natrium-0.3.0

import os
import tempfile

import peer
from cluster_lib import port, until
from operator_lib import FULL, Realm, admits, ago, routes, stored, user
from peer import Key

realm, gone, back, missed = Realm(), Key("A"), Key("A"), Key("A")
tokens = {each: realm.account(each, top=ago(120)) for each in (gone, back, missed)}
ports, old = {"a": port(), "b": port()}, os.environ["NATRIUM_OLD"]
folders = {"a": stored(tempfile.mkdtemp(), *tokens.values()), "b": stored(tempfile.mkdtemp(), tokens[missed])}


def start(name, exe=None):
    open(folders[name] + "/log", "w").close()
    return peer.Server(realm.config(FULL, more=routes(name, ports[name], ports.values())), folder=folders[name], exe=exe)


def expect(what, server, wanted):
    seen = until(lambda: [admits(server, user(each)) for each in tokens], wanted, 15)
    peer.check(what, seen == wanted, seen)


with start("a", old) as a:
    assert realm.delete(a, gone) == realm.delete(a, back) == "deleted 1 accounts"
    assert realm.push(a, tokens[back]) == "jwt updated"
with start("a") as a:
    expect("the upgraded server has what it had", a, [False, True, True])
    peer.check("the former deletion blocks its JWT", "jwt was deleted" in realm.push(a, tokens[gone]))
    assert realm.delete(a, missed) == "deleted 1 accounts"
    with start("b") as b:
        expect("another server learns of the deletion", b, [False, True, False])
peer.done()
