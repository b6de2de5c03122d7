"""A source and a mirror copy over a leaf node whose user is allowed just the subjects that nats-server uses, or those of earlier releases."""
# case: gate=release seconds=36 cpu=13

import json
import time

import peer
from edge_lib import ask, client, complaints, crosses

LISTEN = 'listen: "127.0.0.1:@PORT@"\n'


def copied(replies):
    both = ["probe", replies, "$JS.FC.>"]
    rights = {"publish": [*both, "$JS.hub.API.CONSUMER.>", "$JS.API.CONSUMER.>", "$JS.S.>"], "subscribe": [*both, "$JS.site.API.CONSUMER.>", "$JS.M.>"]}
    with peer.Server(LISTEN + 'server_name: hub\njetstream { domain: hub, store_dir: "@DIR@" }\nleafnodes { listen: "127.0.0.1:@WS@" }\n'
                     'accounts { A { jetstream: on, users: [{ user: a, password: a }, '
                     f'{{ user: site, password: site, permissions: {json.dumps(rights)} }}] }} }}') as hub, \
            peer.Server(LISTEN + 'server_name: site\njetstream { domain: site, store_dir: "@DIR@" }\n'
                        f'leafnodes {{ remotes: [{{ url: "nats://site:site@127.0.0.1:{hub.ws}" }}] }}') as leaf:
        top, site = client(hub, "a"), client(leaf)
        peer.check("the link is up", crosses(site, top))
        for side, name in ((site, "UP"), (top, "DOWN")):
            ask(side, "$JS.API.STREAM.CREATE." + name, {"name": name}, 15)
            for _ in range(10):
                ask(side, name, "x")
        ask(top, "$JS.API.STREAM.CREATE.COPY", {"name": "COPY", "sources": [{"name": "UP", "external": {"api": "$JS.site.API"}}]})
        ask(site, "$JS.API.STREAM.CREATE.COPY", {"name": "COPY", "mirror": {"name": "DOWN", "external": {"api": "$JS.hub.API"}}})
        end, counts = time.time() + 15, None
        while time.time() < end and counts != [10, 10]:
            time.sleep(0.5)
            counts = [ask(side, "$JS.API.STREAM.INFO.COPY")["state"]["messages"] for side in (top, site)]
        peer.note("logs", complaints(hub) + complaints(leaf))
        return counts


for allowed in ("$JSC.R.>", "_INBOX.natrium.>"):
    seen = copied(allowed)
    peer.check(f"with {allowed}, the source at the hub and the mirror at the leaf node have 10 each", seen == [10, 10], seen)
peer.done()
