"""A shared subscription ends when its last session unsubscribes (MQTT 5, 4.8.2). Nothing is kept for it, and a later member gets no old commands."""
# case: gate=release seconds=21 cpu=4

import time

from edge_lib import BROKER, text
from fleet_lib import connect
from parity_lib import Js
from peer import Server, check, done

FILTER = "$share/gates/gate/open"
with Server(BROKER) as server:
    former = connect(server.ws, "former", clean=False)
    former.sub(FILTER, 1)
    former.send(0xA2, former.next_id() + text(FILTER))
    assert former.until(11)
    time.sleep(10)
    panel = connect(server.ws)
    assert all(panel.pub("gate/open", "now", 1) for _ in range(20))
    time.sleep(1)
    kept = Js(server).state("$MQTT_msgs")["messages"]
    check("no message is kept while nobody is subscribed", kept == 0, kept)
    later = connect(server.ws, "later")
    later.sub(FILTER, 1)
    got = later.take(2)
    check("a new member gets nothing from before its subscription", not got, len(got))
done()
