"""A small bundle, linked from a JDK that does not run here, is a read-only device that stores 200 MB through two kills. Natrium only."""
# case: gate=release seconds=75 cpu=75 needs=javac,root,setpriv

import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
from pathlib import Path

from cluster_lib import Worker, port, until
from door_lib import ALICE, ENV, NATRIUM, WORK, door, login
from peer import Server, check, done

NOBODY, SIZE, PART = 65534, 20_000, 3500
IN_FLIGHT = 25  # well within the 2 MB that may wait for a slow disk with this heap
LEAF = f"127.0.0.1:{port()}"
DEVICE = f"""server_name: site1
listen: "127.0.0.1:@PORT@"
jetstream {{
  domain: site1, store_dir: "@DIR@/store", max_file_store: 2GB
  streams: [{{name: READINGS, subjects: "readings.site1.>", max_bytes: 1GB, consumers: [{{name: local}}]}}, {{name: samples}}]
}}
leafnodes {{ remotes: [{{url: "nats://{LEAF}"}}] }}
required_plugins: [door]
"""
HUB = f"""listen: "127.0.0.1:@PORT@"
leafnodes {{ listen: "{LEAF}" }}
jetstream {{ domain: hub, store_dir: "@DIR@/store", streams: [{{name: ALL, sources: [{{name: READINGS, external: {{api: "$JS.site1.API"}}}}]}}] }}
"""


def foreign_jdk() -> Path:
    """This JDK with a launcher that may not run, so that the command has to link it as it would one for arm64."""
    own, copy = Path(shutil.which("javac")).resolve().parents[1], WORK / "other jdk"
    shutil.copytree(own / "bin", copy / "bin")
    (copy / "bin/java").chmod(0o644)
    for part in own.iterdir():
        if part.name != "bin":
            (copy / part.name).symlink_to(part)
    return copy


def boot() -> Server:
    Path(data, "log").unlink(missing_ok=True)  # it says that the former server is ready
    return Server(DEVICE, exe=str(starter), folder=data, env={"TMPDIR": data, "HOME": "/nonexistent"})


def field(server: Server, file: str, name: str) -> int:
    return int(re.search(rf"^{name}:\s*(\d+)", Path(f"/proc/{server.process.pid}/{file}").read_text(), re.MULTILINE)[1])


def stamps() -> dict[Path, int]:
    return {file: file.stat().st_mtime_ns for file in Path(data).rglob("*") if file.is_file()}


bundle, data, starter = WORK / "my device", tempfile.mkdtemp(), WORK / "as-nobody"
report = subprocess.run([NATRIUM, "bundle", "--small", "--plugins", f"tcp,jetstream,leafnode,{door()}", "--jdk", foreign_jdk(), "--output", bundle],
                        check=True, text=True, stdout=subprocess.PIPE).stdout
used = int(subprocess.check_output(["du", "-sk", bundle]).split()[0]) * 1024 / 1e6
check("the command prints the disk that the bundle takes", abs(float(re.search(r"disk +([\d.]+) MB", report)[1]) - used) < 1, f"{report}{used}")
starter.write_text(f'#!/bin/sh\nexec setpriv --reuid {NOBODY} --regid {NOBODY} --clear-groups "{bundle}/bin/nats-server" "$@"\n')
for path in (starter, WORK, tempfile.tempdir):
    os.chmod(path, 0o755)
os.chown(data, NOBODY, NOBODY)

with boot() as device:
    sensor = Worker(device, ALICE)
    sensor.put("samples")
    written = field(device, "io", "write_bytes")
    check("the device stores single readings", [sensor.put("samples").get("seq") for _ in range(100)] == list(range(2, 102)))
    check("each costs the flash a few pages", (each := (field(device, "io", "write_bytes") - written) // 100) <= 4 * os.sysconf("SC_PAGE_SIZE"), each)

for part in range(3):
    device = boot()
    check("the authenticator keeps strangers out", [login(device.port, shown) == "PONG" for shown in ({}, ALICE)] == [False, True])
    sensor = Worker(device, ALICE)
    stored = sum(sensor.fill_stream("readings.site1.heat", IN_FLIGHT, SIZE) for _ in range(PART // IN_FLIGHT))
    check("the device stores its readings while the hub is away", stored == PART, stored)
    if part < 2:
        device.stop(signal.SIGKILL)

with device, Server(HUB, env=ENV) as hub:
    reader = Worker(hub, {})
    until(lambda: reader.state("ALL").get("messages"), 3 * PART, 120)
    sources = [reader.api("STREAM.MSG.GET.ALL", {"seq": seq}).get("message", {}).get("seq") for seq in (3 * PART, 3 * PART + 1)]
    check("the hub has each reading once", sources == [3 * PART, None] and reader.state("ALL")["messages"] == 3 * PART, sources)
    max_threads = 25 if int(re.search(r"Java (\d+)", report)[1]) >= 25 else 28  # a finalizer, a sweeper and the maker of plugins' threads
    check(f"the device has at most {max_threads} threads beside that of its own plugin",
          until(lambda: field(device, "status", "Threads") - 1 <= max_threads, True, 30), field(device, "status", "Threads"))

    def writes() -> tuple[list[str], int]:
        before, written = stamps(), field(device, "io", "write_bytes")
        time.sleep(12)  # two reviews of the declarations
        return [file.name for file, stamp in stamps().items() if before.get(file) != stamp], field(device, "io", "write_bytes") - written

    check("it comes to rest, and then writes nothing", (seen := until(writes, ([], 0), 60)) == ([], 0), seen)
    check("it has made no class cache", not list(Path(data).rglob("*.aot")) + list(Path(data).rglob("*.jsa")) and "class cache" not in device.log())
    check("it has not run out of memory", "OutOfMemory" not in device.log() and device.is_running())
done()
