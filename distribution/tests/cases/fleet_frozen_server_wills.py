"""A server freezes, its devices move to another one and say "online", and it resumes. The retained status of the connected devices stays "online"."""
# case: gate=release seconds=78 cpu=27

import signal
import time

from fleet_lib import Brokers, connect, retained
from peer import check, done

brokers = Brokers()
brokers.lead_all("b")


def join(server, number):
    topic = f"status/{number}"
    device = connect(brokers.mqtt(server), f"pump-{number}", will=(topic, "offline", 1, True))
    assert device.pub(topic, "online", 1, True)
    return device


devices = [join("a", number) for number in range(5)]
brokers.running["a"].process.send_signal(signal.SIGSTOP)
for device in devices:
    device.sock.close()
time.sleep(10)
devices = [join("b", number) for number in range(5)]
assert list(retained(brokers.mqtt("b"), "status/+").values()) == ["online"] * 5
brokers.running["a"].process.send_signal(signal.SIGCONT)
time.sleep(8)
check("the devices are still connected", all(device.ping() for device in devices))
status = list(retained(brokers.mqtt("b"), "status/+").values())
check("their retained status is online", status == ["online"] * 5, status)
done()
