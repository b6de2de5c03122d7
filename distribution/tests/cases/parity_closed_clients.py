"""A short inactive threshold holds after a client has closed, and a reload that lowers max_connections says why it closes clients."""
# case: gate=release seconds=13 cpu=4

import time

from parity_lib import SECOND, SINGLE, Js, single
from peer import check, done

with single() as server:
    js = Js(server)
    js.stream("S", subjects=["s"])
    left = []
    for number in range(5):
        worker = Js(server)
        worker.listen("out")
        worker.flush()
        js.api(f"CONSUMER.CREATE.S.c{number}", {"stream_name": "S", "config": {"deliver_subject": "out", "inactive_threshold": SECOND // 20}})
        worker.close()
        time.sleep(0.15)
        left.append(js.state("S")["consumer_count"])
        time.sleep(0.5)
    check("the ephemeral is gone after 150 ms, at least 4 times of 5", sum(left) <= 1, left)

    clients = [js, Js(server), Js(server)]
    for client in clients:
        client.flush()
    server.write("server.conf", SINGLE + "max_connections: 1\n")
    check("the reload is accepted", server.reload())
    heard = sorted([each.get("line") for each in client.within(1)] for client in clients)
    check("two clients are told and closed", heard == [[]] + [["-ERR 'maximum connections exceeded'", "closed"]] * 2, heard)
done()
