"""A leaf node's user lacks one of the subjects that a source needs. The hub's log names it, and does not take it for a slow link. Natrium only."""
# case: gate=release seconds=30 cpu=16

import json

import peer
from cluster_lib import LOGINS, Worker, port
from net_lib import domain, fill, from_edge, started

NEEDED = ["$JSC.R.>", "$JS.S.>", "$JS.FC.>"]
SAYS = {"$JSC.R.>": "no answer has come yet on $JSC.R.>", "$JS.S.>": "it answers requests, but nothing arrives on",
        "$JS.FC.>": "it answers requests, but does not get what is sent to $JS.FC.>"}
leaves, users = port(), []
for number, lacking in enumerate(NEEDED):
    allowed = [f"$JS.site{number}.API.CONSUMER.>", *(each for each in NEEDED if each != lacking)]
    users.append(f'{{user: site{number}, password: p, permissions: {json.dumps({"publish": allowed, "subscribe": allowed})}}}')
hub = peer.Server('listen: "127.0.0.1:@PORT@"\n' + domain("hub") + f'leafnodes {{ listen: "127.0.0.1:{leaves}" }}\n'
                  f'accounts {{ APP {{ jetstream: on, users: [{{user: app, password: p}}, {", ".join(users)}] }} }}')
with hub:
    for number in range(len(NEEDED)):
        site = started(domain(f"site{number}") + f'leafnodes {{ remotes: [{{url: "nats://site{number}:p@127.0.0.1:{leaves}", account: APP}}] }}')
        assert site.wait_for("Server is ready", 60) and hub.wait_for(f'remote "site{number}"', 60), "no leaf connection"
        device = Worker(site, LOGINS["app"])
        device.stream(f"S{number}")
        fill(device, f"S{number}", 500, 4000)
        Worker(hub, LOGINS["app"]).stream(f"COPY{number}", sources=from_edge(f"S{number}", domain_name=f"site{number}"))
    for number, lacking in enumerate(NEEDED):
        peer.check(f"without {lacking}, the log says so", hub.wait_for(f"cannot copy S{number}: {SAYS[lacking]}", 40))
    peer.check("the log blames no slow link", "the link is slow" not in hub.log() and "the link was slow" not in hub.log())
peer.done()
