"""Another JVM with only Chronicle Queue tails a million messages once and in order, while the server is killed ten times."""
# case: gate=search seconds=604 cpu=217 needs=idle

import atexit
import glob
import os
import random
import signal
import subprocess
import sys
import threading
import time
import zipfile
import zlib

from cluster_lib import Worker, until
from peer import Server, check, done, note

MESSAGES, KILLS, BATCH = 1_000_000, 10, 1000
HOME = os.path.dirname(os.path.dirname(os.path.realpath(sys.argv[1])))
CONFIG = """listen: "127.0.0.1:@PORT@"
jetstream { store_dir: "@DIR@/store" }
plugins { store-chronicle { queues: [{ stream: S, dir: "@DIR@/queue", max_size: 64MB }] } }
"""
seen, wrong = 0, []


def start_tailer(folder):
    with zipfile.ZipFile(glob.glob(f"{HOME}/plugins/*chronicle*.jar")[0]) as jar:
        jar.extractall(f"{folder}/chronicle", [name for name in jar.namelist() if not name.startswith("io/")])
    path = os.pathsep.join([f"{folder}/chronicle", *glob.glob(f"{HOME}/lib/slf4j-api*.jar")])
    source = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "churn", "Tailer.java")
    process = subprocess.Popen(
        ["java", f"@{HOME}/plugins/store-chronicle.jvmargs", "-cp", path, source, f"{folder}/queue"], stdout=subprocess.PIPE, text=True)
    atexit.register(process.kill)
    threading.Thread(target=follow, args=(process.stdout,), daemon=True).start()


def follow(lines):
    global seen
    for line in lines:
        seen += 1
        if line != f"0 message {seen} {seen} {zlib.crc32(b'%08d' % seen)}\n":
            wrong.append(line)


def publish(client, last):
    """Goes on behind what the stream has, so each payload is its sequence."""
    for first in range(client.api("STREAM.INFO.S")["state"]["last_seq"] + 1, last + 1, BATCH):
        end = min(first + BATCH - 1, last)
        client.send("".join(f"PUB s 8\r\n{number:08d}\r\n" for number in range(first, end)))
        assert client.put("s", f"{end:08d}")["seq"] == end


server = Server(CONFIG)
atexit.register(lambda: server.stop())
start_tailer(server.dir)
Worker(server, {}).stream("S", subjects=["s"])
choices, behind = random.Random(1), []
for kill in range(1, KILLS + 1):
    published = MESSAGES * kill // KILLS
    publish(Worker(server, {}), published)
    moment, deadline = published - choices.randrange(20_000, 80_000), time.monotonic() + 120
    while seen < moment and time.monotonic() < deadline:
        time.sleep(0.01)
    server.stop(signal.SIGKILL)
    behind.append(published - seen)
    os.rename(f"{server.dir}/log", f"{server.dir}/log.{kill}")
    server = Server(CONFIG, folder=server.dir)
note("messages left to copy at the kills", behind)
check("the tailer gets every message", until(lambda: seen, MESSAGES, 120) == MESSAGES, seen)
check("once, in order and intact", not wrong, wrong[:3])
used = sum(os.stat(file).st_blocks * 512 for file in glob.glob(f"{server.dir}/queue/*"))
check("the queue keeps its size limit", 44 << 20 < used <= 64 << 20, used)
done()
