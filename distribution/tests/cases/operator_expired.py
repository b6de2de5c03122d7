"""An operator whose JWT has expired vouches for nobody new. Connected clients stay, also over a reload."""
# case: gate=always seconds=26 cpu=4

import time

import peer
from edge_lib import client, crosses
from peer import Key
from operator_lib import Realm, admits, ago, user

realm, shop = Realm(), Key("A")
tokens = [realm.account(shop)]
with peer.Server(realm.config("MEMORY", tokens, f'"{realm.operator(ago(120, exp=int(time.time()) - 60))}"'), ready=False) as server:
    peer.check("the server does not start with an expired operator", not server.wait_for("Server is ready") and "expired" in server.log())

end = int(time.time()) + 12
with peer.Server(realm.config("MEMORY", tokens, f'"{realm.operator({"exp": end})}"')) as server:
    early = client(server, jwt=user(shop))
    early.within(end + 2 - time.time())
    peer.check("a login after the operator's end is refused", not admits(server, user(shop)))
    peer.check("a reload of the unchanged file works", server.reload())
    peer.check("a connected client stays", crosses(early, early))
peer.done()
