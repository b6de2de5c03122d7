"""A small bundle with tcp, jetstream and leafnode stays within its limits of disk and memory. Natrium only."""
# case: gate=always seconds=12 cpu=12 needs=javac part=disk args=disk
# case: gate=release seconds=25 cpu=25 needs=javac,nats,idle part=memory args=memory

import re
import subprocess
import sys
from pathlib import Path

from cluster_lib import Worker, port, until
from heap_lib import small_bundle
from peer import Server, check, done

MAX_DISK_MIB, MAX_RESIDENT_MIB = 55, 90
MESSAGES, SIZE = 30_000, 128
LEAF = f"127.0.0.1:{port()}"
HUB = f'listen: "127.0.0.1:@PORT@", leafnodes {{ listen: "{LEAF}" }}'
DEVICE = f"""listen: "127.0.0.1:@PORT@"
jetstream {{ domain: site, store_dir: "@DIR@/store", streams: [{{name: READINGS, subjects: readings, consumers: [{{name: reader}}]}}] }}
leafnodes {{ remotes: [{{url: "nats://{LEAF}"}}] }}
"""


def disk(program):
    used = int(subprocess.check_output(["du", "-sk", Path(program).parents[1]]).split()[0]) / 1024
    check(f"its {used:.1f} MiB on disk are within {MAX_DISK_MIB} MiB", used <= MAX_DISK_MIB)


def memory(program):
    """The load of bench/device.py."""
    with Server(HUB), Server(DEVICE, exe=program) as device:
        check("the device reaches its hub", until(lambda: "Leafnode connection created" in device.log(), True, 30))
        until(lambda: Worker(device, None).state("READINGS").get("consumer_count"), 1, 30)
        for job in (f"pub async readings --size {SIZE}", "consume --consumer reader"):
            subprocess.run(["nats", "--no-context", "-s", f"127.0.0.1:{device.port}", "bench", "js", *job.split(),
                            "--stream=READINGS", f"--msgs={MESSAGES}", "--no-progress"], check=True, stdout=subprocess.DEVNULL, timeout=120)
        delivered = Worker(device, None).info_of("READINGS", "reader")["delivered"]["stream_seq"]
        check("it stores and delivers the readings", delivered == MESSAGES, delivered)
        resident = int(re.search(r"VmHWM:\s*(\d+)", Path(f"/proc/{device.process.pid}/status").read_text())[1]) / 1024
        check(f"its peak resident memory of {resident:.1f} MiB is within {MAX_RESIDENT_MIB} MiB", resident <= MAX_RESIDENT_MIB)


{"disk": disk, "memory": memory}[sys.argv[2]](small_bundle("tcp,jetstream,leafnode"))
done()
