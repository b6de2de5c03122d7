"""A purge resets a counter also while increments arrive: afterwards the value is the number of later increments."""
# case: gate=release seconds=30 cpu=25

from load_lib import flood, setups
from peer import check, done

HEADERS = "NATS/1.0\r\nNats-Incr: +1\r\n\r\n"
INCREMENT = f"HPUB HITS {len(HEADERS)} {len(HEADERS)}\r\n{HEADERS}\r\n"

for setup in setups():
    js = setup.client()
    setup.create("HITS", allow_msg_counter=True)
    for backlog in 0, 0, 10_000:  # a large stream is purged in batches
        for request in {}, {"filter": "HITS"}:
            js.send(INCREMENT * backlog)
            with flood(setup, INCREMENT):
                purged = js.api("STREAM.PURGE.HITS", request)["purged"]
            value = int(js.ask("HITS", headers={"Nats-Incr": "+1"})["val"])
            since = js.state("HITS")["messages"]
            check("the counter starts again", value == since, f"{purged} purged, {since} increments since, value {value}")
done()
