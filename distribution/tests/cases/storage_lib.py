"""What the cases storage_* share: streams whose messages are in no cache, and reads that fail. Not a case. Needs Linux and strace."""

import contextlib
import glob
import os
import signal
import subprocess
import time
from pathlib import Path

from cluster_lib import Worker, problem, sequences
from peer import check, note
from rig import wait_until

COUNT = 500
ALL = list(range(1, COUNT + 1))
STREAMS = {"QUEUE": "workqueue", "AGAIN": "workqueue", "LIMITS": "limits", "INTEREST": "interest", "BACKUP": "limits"}


def check_other_stream(js: Worker, began: float, delay: float) -> None:
    """Publishes to OTHER until shortly before the delayed reads end."""
    longest, failures = 0.0, []
    while time.time() < began + delay - 1:
        sent = time.time()
        failures += filter(None, [problem(js.ask("other", "x", None, 40))])
        longest = max(longest, time.time() - sent)
        time.sleep(0.05)
    note("the slowest PubAck of OTHER, in seconds", round(longest, 3))
    check("OTHER is not delayed", not failures and longest < delay / 2, failures)


def fill(js, replicas):
    """Five streams with consumers, and two segments of other messages behind them. Returns the deliveries of INTEREST to "one"."""
    for stream, retention in STREAMS.items():
        js.stream(stream, subjects=[stream + ".*"], retention=retention, num_replicas=replicas, allow_direct=True)
        js.consumer(stream, "one", filter_subject=stream + ".a", ack_wait=10**9 if stream == "AGAIN" else 600 * 10**9)
    js.consumer("INTEREST", "other", filter_subject="INTEREST.*")
    for stream in STREAMS:
        check(f"{stream} is filled", js.fill_stream(stream + ".a", COUNT) == COUNT)
    js.fetch("AGAIN", "one", COUNT, 0.9)
    delivered = js.fetch("INTEREST", "one", COUNT)
    js.stream("BALLAST", subjects=["ballast"], num_replicas=replicas)
    for _ in range(14):
        js.fill_stream("ballast", 100, 100_000)
    return delivered


def segments(cluster, name):
    store = os.path.join(cluster.places[name]["dir"], "store/jetstream/natrium")
    return [path for folder in ("journal", "compacted", "chunks") for path in glob.glob(f"{store}/**/{folder}/0*", recursive=True)]


def tracer(cluster, name, outcome):
    """The strace command that changes the reads of the segments of a server."""
    paths = [word for path in segments(cluster, name) for word in ("-P", path)]
    return ["strace", "-f", "-qq", "-o", os.devnull, "-e", "trace=pread64", "-e", "signal=none", "-e", "inject=pread64:" + outcome, *paths]


def is_traced(pid):
    try:
        return not any("TracerPid:\t0\n" in path.read_text() for path in Path(f"/proc/{pid}/task").glob("*/status"))
    except OSError:  # a thread has ended
        return False


@contextlib.contextmanager
def tampered(cluster, outcome="error=EIO", names=None):
    """Changes the reads of the named servers, or of all that run."""
    pids = {name: cluster.running[name].process.pid for name in names or cluster.running}
    tracers = [subprocess.Popen([*tracer(cluster, name, outcome), "-p", str(pid)]) for name, pid in pids.items()]
    try:
        wait_until(lambda: all(map(is_traced, pids.values())), "strace has attached")
        yield
    finally:
        for each in tracers:
            each.send_signal(signal.SIGINT)
            each.wait()


def use(js, delivered, seconds=1.0):
    """What clients do during the fault. Returns the sequences that they have got and acknowledged, by stream."""
    for message in delivered:
        js.pub(message["reply"], "+ACK")
    got = {}
    for stream in ("QUEUE", "AGAIN", "LIMITS"):
        messages = js.fetch(stream, "one", COUNT, seconds)
        got[stream] = [each["seq"] for each in messages if js.ack(each)]
    answer = js.api("STREAM.MSG.GET.BACKUP", {"seq": 1}, 3)
    check("a get does not say 'not found'", not problem(answer).startswith("10037"), problem(answer))
    return got


def verify(js, got):
    """After the fault every message is there, or was delivered."""
    for stream, before in got.items():
        everything = sorted({*before, *sequences(js.drain(stream, "one"))})
        check(f"{stream}: every message is delivered", everything == ALL, (len(everything), js.info_of(stream, "one")))
    check("INTEREST: the other consumer gets every message", sequences(js.drain("INTEREST", "other")) == ALL)
    check("BACKUP has every message", js.state("BACKUP")["messages"] == COUNT, js.state("BACKUP"))
