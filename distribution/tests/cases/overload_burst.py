"""Many devices send at the same moment to a small bundle with a slow disk. They wait, and the stream has every message. Natrium only."""
# case: gate=release seconds=60 cpu=30 needs=cc

import os
import threading
from concurrent.futures import ThreadPoolExecutor

from cluster_lib import Worker, until
from edge_lib import Mqtt, complaints
from heap_lib import many_sockets, small_bundle
from peer import Client, Disk, Server, check, done

CROWD = 400
SITE = """server_name: site, listen: "127.0.0.1:@PORT@", ping_interval: "1s"
jetstream { store_dir: "@DIR@/store" }
mqtt { listen: "127.0.0.1:@WS@", js_api_timeout: "60s" }
"""


def burst(what, devices, size, retain):
    fleet = [Mqtt(site.ws, f"{what}-{n}", patience=90) for n in range(devices)]
    data = os.urandom(size)
    with ThreadPoolExecutor(devices) as pool:
        acknowledged = sum(pool.map(lambda n: fleet[n].pub(f"{what}/{n}", data, 1, retain), range(devices)))
    check(f"{what}: all are acknowledged", acknowledged == devices, acknowledged)
    expect(what, devices)


def join_crowd(_):
    """Each waits with a part of its next message, and all parts together are more than the server may hold."""
    one = Client(site.port, timeout=90)
    one.flush()
    together.wait()
    for _ in range(3):
        one.pub("crowd.1", b"x" * 60_000)
    one.flush()
    one.close()


def expect(stream, count):
    stored = until(lambda: Worker(site, None).state(stream).get("messages"), count, 60)
    check(f"{stream}: all are stored", stored == count, stored)


many_sockets()
disk = Disk()
with Server(SITE, exe=small_bundle("jetstream,mqtt"), env=disk.variables) as site:
    for name in ("reports", "pictures", "crowd", "beats", "last"):
        Worker(site, None).stream(name, subjects=[name + ".*"])
    Mqtt(site.ws, "first").pub("other", "x", 1)
    disk.delay(0.1)
    burst("reports", 500, 30_000, False)
    burst("pictures", 24, 500_000, True)

    disk.delay(0.8)
    sensor = Mqtt(site.ws, "sensor", keep=1, patience=90)
    for _ in range(200):
        sensor.pub("beats/1", b"x" * 20_000, wait=False)
    check("a pause does not count against the keep alive", sensor.ping())
    expect("beats", 200)

    disk.delay(0.3)
    leaving = Client(site.port, timeout=90)
    leaving.flush()
    for _ in range(300):
        leaving.pub("last.1", b"x" * 20_000)
    leaving.sock.shutdown(1)
    expect("last", 300)

    disk.delay(0.05)
    together = threading.Barrier(CROWD)
    with ThreadPoolExecutor(CROWD) as pool:
        list(pool.map(join_crowd, range(CROWD)))
    expect("crowd", 3 * CROWD)
    check("nothing is dropped or closed", not [line for line in complaints(site) if "Dropped" in line or "[ERR]" in line], complaints(site)[-3:])
done()
