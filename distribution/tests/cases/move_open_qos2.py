"""An import counts the QoS 2 publishes that nats-server has received, and that their publishers have not released."""
# case: gate=release seconds=5 cpu=2 needs=reference

import os
import subprocess
import sys
from pathlib import Path

from edge_lib import BROKER, Mqtt
from peer import Server, check, done

PUBREC = 5

with Server(BROKER, exe=os.environ.get("NATS_REFERENCE", "nats-server")) as old:
    device = Mqtt(old.ws, "device", clean=False)
    for _ in range(2):
        device.pub("jobs", "open", 2, wait=False)
        check("nats-server has the publish", device.until(PUBREC) is not None)
    old.stop()
    command = [str(Path(sys.argv[1]).resolve().with_name("natrium")), "import-store", old.dir + "/js"]
    said = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    check("the import warns of them", "WARNING: 2 open QoS 2 publishes" in said, said)
done()
