"""The answer of an imported service reaches an inbox at another server of the cluster than that of the request, wherever the service is."""
# case: gate=release seconds=22 cpu=4

import time

import peer
from edge_lib import client, crosses

ports = [peer.free_port(), peer.free_port()]


def member(number):
    return peer.Server(f'''listen: "127.0.0.1:@PORT@"
server_name: s{number}
cluster {{ name: hub, listen: "127.0.0.1:{ports[number]}", routes: ["nats://127.0.0.1:{ports[1 - number]}"] }}
accounts {{
  A {{ users: [{{ user: a, password: a }}], imports: [{{ service: {{ account: B, subject: price }} }}] }}
  B {{ users: [{{ user: b, password: b }}], exports: [{{ service: price }}] }}
}}''')


with member(0) as first, member(1) as second:
    waiter, asker = client(first, "a"), client(second, "a")
    waiter.sub("_INBOX.app.>", 1)
    peer.check("the routes are up", crosses(asker, waiter, seconds=20) and crosses(client(second, "b"), client(first, "b"), seconds=20))
    for place, server in (("request", second), ("inbox", first)):
        service = client(server, "b")
        service.sub("price", 1)
        service.flush()
        time.sleep(2)
        for number in range(10):
            asker.pub("price", "?", f"_INBOX.app.{number}")
            service.pub(service.next()["reply"], "7")
        answers = sum(one.get("data") == b"7" for one in waiter.within(3))
        peer.check(f"answers of 10, with the service at the server of the {place}", answers == 10, answers)
        service.close()
peer.done()
