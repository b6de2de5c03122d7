"""A step of the clock shortens no message's life, even if JetStream is reloaded afterwards. Needs cc."""
# case: gate=rotation seconds=10 cpu=8 needs=cc

import os
import struct
import subprocess
import tempfile
from pathlib import Path

from parity_lib import SECOND, Js, until
from peer import Server, check, done
from plugin_lib import ADMIN, CONFIG, USER

HOUR = 3600
folder = tempfile.mkdtemp()
shim = Path(__file__).resolve().parent.parent / "rig/clock/step.c"
subprocess.run(["cc", "-shared", "-fPIC", "-o", f"{folder}/step.so", shim, "-ldl"], check=True)
clock = os.open(f"{folder}/clock", os.O_RDWR | os.O_CREAT)
os.pwrite(clock, struct.pack("q", 0), 0)

with Server(CONFIG, env={"LD_PRELOAD": f"{folder}/step.so", "CLOCK_STEP_FILE": f"{folder}/clock"}) as server:
    js, admin = Js(server, USER), Js(server, ADMIN)
    names = ("file", "memory")
    for name in names:
        js.stream(name, subjects=[name], storage=name, max_age=HOUR * SECOND, allow_msg_ttl=True)

    for steps, hours in enumerate((-5, 24, 48), 1):
        for name in names:
            assert "error" not in js.ask(name, "lives for max_age")
            assert "error" not in js.ask(name, "lives for its TTL", {"Nats-TTL": "30m"})
            assert "error" not in js.ask(name, "expires", {"Nats-TTL": "2s"})
        logged = len(server.log())
        os.pwrite(clock, struct.pack("q", hours * HOUR), 0)
        assert server.wait_for("The system clock has stepped", 30, logged)
        assert "error" not in admin.ask(f"$SYS.REQ.SERVER.{admin.info['server_id']}.PLUGIN.RELOAD", '{"id":"jetstream"}')
        for name in names:
            left = until(lambda name=name: js.state(name)["messages"], 2 * steps, 15)
            check(f"{name}: {hours} hours ahead, only the short TTL ends", left == 2 * steps, left)
done()
