"""One of three servers stops for an upgrade.

A device with a will delay of two minutes resumes its session at another, so its will is not published (MQTT-3.1.3-9).
"""
# case: gate=release seconds=30 cpu=25

from fleet_lib import Brokers, connect
from peer import check, done

brokers = Brokers()
brokers.lead_all("b")
monitor = connect(brokers.mqtt("b"))
monitor.sub("status/+")
options = {"version": 5, "clean": False, "expiry": 600, "delay": 120, "will": ("status/pump", "offline", 1, False)}
pump = connect(brokers.mqtt("a"), "pump", **options)
brokers.stop("a")
pump = connect(brokers.mqtt("c"), "pump", **options)
assert pump.present
got = monitor.take(4)
check("no will is published", not got, got)
done()
