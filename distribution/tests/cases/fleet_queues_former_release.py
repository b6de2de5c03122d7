"""Groups and queues that the release in NATRIUM_OLD has stored work after an upgrade: of one server of three (rolling), or of all (at-once)."""
# case: gate=release seconds=168 cpu=64 needs=natrium-0.7.0 part=rolling args="rolling"
# case: gate=release seconds=168 cpu=64 needs=natrium-0.4.0 part=at-once args="at-once"

import os
import struct
import sys

from cluster_lib import until
from fleet_lib import Brokers, connect
from peer import check, done

NEW, OLD = sys.argv[1], os.environ["NATRIUM_OLD"]
UPGRADED = {"rolling": "a", "at-once": "abc"}[sys.argv[2]]


def publish(topic: str, batches: int, size: int = 0, properties: bytes = b"") -> None:
    source = connect(cluster.mqtt("c"), version=5)
    for batch in range(batches):
        for number in range(100 * batch, 100 * batch + 100):
            source.pub(topic, str(number).ljust(size), 1, wait=False, properties=properties)
        assert all(source.until(4) for _ in range(100))
    source.leave()


def dropped() -> int:
    """Any server may take the report of a drop."""
    return sum(cluster.http(name, "/varz")["mqtt"]["dropped_messages"] for name in "abc")


def stored() -> int:
    return int(js.api("STREAM.INFO.$MQTT_msgs")["state"]["messages"])


sys.argv[1] = OLD
cluster = Brokers()
cluster.lead_all("c")
for name, topics in ("laptop", "meters/#"), ("absent", "$share/night/reports"):
    device = connect(cluster.mqtt("a"), name, clean=False)
    device.sub(topics, 1)
    device.leave()
publish("meters/1", 100, 10_000, b"\x02" + struct.pack("!I", 1))  # enough to be sealed
publish("reports", 1)

cluster.stop(*UPGRADED)
sys.argv[1] = NEW
cluster.start(*UPGRADED)
js = cluster.client("c")
stuck, healthy = connect(cluster.mqtt("a"), version=5, window=1, acks=False), connect(cluster.mqtt("b"))
for worker in stuck, healthy:
    worker.sub("$share/day/jobs", 1)
publish("jobs", 30)
check("a worker at b gets the jobs that a stuck one has no room for", len({job for _, job, *_ in healthy.take(40, 2999)}) == 2999)
stuck.leave()
healthy.leave()

cluster.lead_all("a")
check("only the messages of the absent member stay", until(stored, 100, 60) == 100, stored())

cluster.accounts = cluster.accounts.replace("mqtt {", "mqtt {\nmax_queued_messages: 100")
cluster.restart("a")
cluster.lead_all("a")
expired = dropped()
publish("meters/1", 5)
check("the limit holds for the absent session", until(stored, 200, 20) == 200, stored())
check("the drops are counted", until(dropped, expired + 400, 10) == expired + 400, dropped() - expired)
cluster.lead_all("b")
for name, first in ("laptop", 400), ("absent", 0):
    got = [int(data) for _, data, *_ in connect(cluster.mqtt("b"), name, clean=False).take(10, 100)]
    check(f"b delivers what is left for {name}", got == list(range(first, first + 100)), got[:3])
done()
