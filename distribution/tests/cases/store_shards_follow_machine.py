"""A new store on a large machine gets several shards, an old one keeps its own, and both move between machines."""
# case: gate=release seconds=10 cpu=12

import glob
import os
import shutil
import sys
import tempfile

from peer import check, done
from jetstream_rig import Server

LARGE = "-XX:ActiveProcessorCount=32 -Xmx8g"
SMALL = "-XX:ActiveProcessorCount=2 -Xmx128m"


def serve(store: str, machine: str, known: int, new: int) -> tuple[int, str]:
    """Adds streams to those that the store has; gives the number of its shards, and the log."""
    os.environ["NATRIUM_JAVA_OPTS"] = machine
    with Server(sys.argv[1], store) as server:
        for at in range(known, known + new):
            server.client.add_stream(f"S{at}")
            server.client.request(f"S{at}", b"x")
        counts = [server.client.state(f"S{at}")["messages"] for at in range(known + new)]
        check(f"all {known + new} streams have their message", set(counts) == {1})
    return 1 + len(glob.glob(f"{store}/jetstream/natrium/shard-*")), server.log()


with tempfile.TemporaryDirectory() as folder:
    # The disk and the limit on open files may have room for fewer than eight.
    shards, log = serve(f"{folder}/new", LARGE, 0, 16)
    check("a new store has several shards", shards > 1 or shutil.disk_usage(folder).free < 3e9)
    check("the log has no advice for it", "file_shards" not in log)
    kept, log = serve(f"{folder}/new", SMALL, 16, 2)
    check("it keeps them on a small machine, and says so", kept == shards and ("has room for 1." in log) == (shards > 1))

    check("a small machine makes one shard", serve(f"{folder}/old", SMALL, 0, 2)[0] == 1)
    kept, log = serve(f"{folder}/old", LARGE, 2, 2)
    check("a large machine adds none, and says that it could", kept == 1 and ("set file_shards" in log) == (shards > 1))
done()
