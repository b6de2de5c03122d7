"""Another program fills the disk just as Chronicle Queue maps a new metadata file. The server lives, and goes on when there is room."""
# case: gate=release seconds=35 cpu=12 needs=root,unshare,strace,mkfs.ext4

import json
import os
import subprocess
import tempfile
from pathlib import Path

from cluster_lib import Worker, problem
from peer import Server, check, done
from platform_lib import unshare
from rig import eventually, http_text, wait_until
from storage_lib import is_traced

CONFIG = 'listen: "127.0.0.1:@PORT@"\nhttp: "127.0.0.1:@WS@"\njetstream { store_dir: "%s" }\n'
QUEUE = 'plugins { store-chronicle { queues: [{ stream: ORDERS, dir: "%s/queue", max_size: 64MB }] } }\n'
DELAY_SECONDS = 4


def fill(path):
    with open(path, "ab") as filler:
        end, piece = filler.tell(), 256 << 20
        while piece >= 4096:
            try:
                os.posix_fallocate(filler.fileno(), end, piece)
                end += piece
            except OSError:
                piece //= 2


def fill_while_mapping(what, folders, provoke):
    files = [file for folder in folders if not (file := folder / "metadata.cq4t").exists()]
    tracer = subprocess.Popen(["strace", "-f", "-qq", "-o", "trace", "-e", "trace=mmap", "-e", f"inject=mmap:delay_exit={DELAY_SECONDS}s",
                               "-p", str(server.process.pid), *(word for file in files for word in ("-P", file))])
    wait_until(lambda: is_traced(server.process.pid), "strace has attached")

    def is_mapped():
        provoke()
        maps = Path(f"/proc/{server.process.pid}/maps").read_text()
        return any(str(file) in maps for file in files)

    wait_until(is_mapped, f"{what} is mapped", 120)
    # Again and again, to take what the server frees meanwhile.
    has_ended = eventually(lambda: fill(disk / "filler") or not server.is_running(), 2 * DELAY_SECONDS, 0.02)
    tracer.terminate()
    tracer.wait()
    if not check(f"the server outlives a full disk under {what}", not has_ended, server.log()[-900:] if has_ended else ""):
        done()
    check("no mapping has faulted", "SIGBUS" not in Path("trace").read_text())  # only compiled code survives that
    (disk / "filler").unlink()
    check("it stores again", eventually(lambda: not problem(js.ask("orders", "x"))))


def queues():
    return json.loads(http_text(server.ws, "/varz")).get("chronicle_queues", [])


def add_queue():
    if "queues" not in Path(server.conf).read_text():
        server.write("server.conf", CONFIG % disk + QUEUE % disk)
        check("the queue is added", server.reload(60))


unshare("mount", own_users=False)
os.chdir(tempfile.mkdtemp())  # for the image, the trace and the report of a crash
disk = Path(tempfile.mkdtemp())
# Not a tmpfs: there the library's first read faults already, which the JVM survives.
subprocess.run(["mkfs.ext4", "-q", "-b", "4096", "-m", "0", "image", "512m"], check=True)
subprocess.run(["mount", "-o", "loop", "image", disk], check=True)
with Server(CONFIG % disk) as server:
    js = Worker(server, None)
    js.stream("ORDERS", subjects=["orders"], max_msgs=10)
    fill_while_mapping("the queue of a stream", [disk / "queue"], add_queue)
    fill_while_mapping("a segment", [disk / f"jetstream/natrium/journal/queue/{number}" for number in range(3)], lambda: js.pub("orders", "x" * 100_000))
    last = js.state("ORDERS")["last_seq"]
    check("the queue catches up", eventually(lambda: queues()[0].get("last_seq") == last), queues())
done()
