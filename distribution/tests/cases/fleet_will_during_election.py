"""Devices drop off a healthy server while the streams of MQTT elect a leader. Their wills are retained, and reach a persistent session."""
# case: gate=release seconds=63 cpu=27

import time

from fleet_lib import Brokers, connect, retained
from parity_lib import until
from peer import check, done

brokers = Brokers()
brokers.lead_all("a")
devices = []
for number in range(5):
    devices.append(connect(brokers.mqtt("b"), f"pump-{number}", will=(f"status/{number}", "offline", 1, True)))
    assert devices[-1].pub(f"status/{number}", "online", 1, True)
monitor = connect(brokers.mqtt("b"), "monitor", clean=False)
monitor.sub("status/+", 1)
assert len(monitor.take(10, 5)) == 5
brokers.kill("a")
time.sleep(0.3)
for device in devices:
    device.sock.close()
status = until(lambda: list(retained(brokers.mqtt("b"), "status/+").values()), ["offline"] * 5, 35)
check("the retained status of the 5 devices is offline", status == ["offline"] * 5, status)
got = monitor.take(2) + connect(brokers.mqtt("b"), "monitor", clean=False).take(3)
told = {topic for topic, data, *_ in got if data == "offline"}
check("the persistent session gets the 5 wills", len(told) == 5, len(told))
done()
