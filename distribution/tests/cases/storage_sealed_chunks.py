"""An idle server seals its log with each codec, serves the chunks after SIGKILL, and deletes them with their streams."""
# case: gate=release seconds=30 cpu=25

import base64
import glob
import os

from cluster_lib import Cluster, problem
from peer import check, done
from rig import eventually

COUNT, SIZE = 1000, 2000
CONFIGS = {"PLAIN": {}, "S2": {"compression": "s2"}, "ZSTD": {"metadata": {"natrium.compression": "zstd"}}}

cluster = Cluster(names="a", start=False)


def start() -> None:
    cluster.launch("a", clustered=False)
    check("the server is healthy", cluster.healthy("a", 90))


def size() -> int:
    try:
        return sum(map(os.path.getsize, glob.glob(f"{cluster.places['a']['dir']}/store/jetstream/natrium/**/chunks/0*", recursive=True)))
    except FileNotFoundError:
        return size()


start()
js = cluster.client()
for name, config in CONFIGS.items():
    js.stream(name, subjects=[name], **config)
    check(f"{name} is filled", js.fill_stream(name, COUNT, SIZE) == COUNT)
answer = js.api("STREAM.CREATE.X", {"name": "X", "metadata": {"natrium.compression": "gzip"}})
check("an unknown codec is refused", "must be zstd" in str(problem(answer)), answer)

check("chunks are written", eventually(lambda: size() > COUNT * SIZE, 60))
check("only one stream takes its size", COUNT * SIZE < size() < 1.3 * COUNT * SIZE, size())
cluster.kill("a")  # before or after the checkpoint that knows the chunks
start()
js = cluster.client()
for name in CONFIGS:
    check(f"{name} has all messages", js.state(name)["messages"] == COUNT)
    stored = js.api(f"STREAM.MSG.GET.{name}", {"seq": COUNT // 2})
    check(f"{name} serves one", base64.b64decode(stored["message"]["data"]) == b"x" * SIZE)
    js.api(f"STREAM.DELETE.{name}")
check("the chunks are deleted without another publish", eventually(lambda: size() == 0, 60), size())
done()
