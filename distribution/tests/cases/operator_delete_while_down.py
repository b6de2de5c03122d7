"""An account that is deleted while one server of a cluster is down ends on that server too, and returns on none."""
# case: gate=release seconds=27 cpu=7

import tempfile
import time

import peer
from cluster_lib import port, until
from peer import Key
from operator_lib import FULL, Realm, admits, ago, routes, stored, user

realm, shop = Realm(), Key("A")
account, token, ports = realm.account(shop, top=ago(120)), user(shop), {"a": port(), "b": port()}
folders = {name: stored(tempfile.mkdtemp(), account) for name in ports}


def start(name):
    open(folders[name] + "/log", "w").close()
    return peer.Server(realm.config(FULL, more=routes(name, ports[name], ports.values())), folder=folders[name])


with start("a") as a:
    assert admits(a, token)
    assert realm.delete(a, shop) == "deleted 1 accounts" and not admits(a, token)
    with start("b") as b:
        time.sleep(3)
        peer.check("the server that was down refuses the account", not until(lambda: admits(b, token), False, 10))
        peer.check("the server that deleted it refuses it", not admits(a, token))
        a.stop()
        with start("a") as again:
            time.sleep(6)
            peer.check("the server that deleted it refuses it after its own restart", not admits(again, token))
peer.done()
