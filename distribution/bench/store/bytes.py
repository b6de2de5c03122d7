#!/usr/bin/env python3
"""Rate and CPU time with which one stream stores large messages, beside the disk's bare rate with fsync. It needs Linux and the nats CLI.

Each measurement gets a new server, and some passes as its warm-up. The servers take turns, and each figure is a median."""
import argparse
import os
import statistics
import sys
import tempfile
import time
from collections import defaultdict
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "tests" / "rig"))
from jetstream_rig import Server

IN_FLIGHT = 8 << 20  # bytes, but at most 4,000 messages
START_SECONDS = 4  # a server prepares its journal after it is ready


def settled_cpu(server: Server) -> float:
    """The CPU time once the sealing and the compilers have finished, so that it includes both."""
    last = server.cpu_seconds()
    for _ in range(30):
        time.sleep(1)
        last, former = server.cpu_seconds(), last
        if last - former < 0.05:
            break
    return float(last)


def touch_memory(total: int) -> None:
    """A virtual machine's first use of its memory is slower than any server."""
    with tempfile.TemporaryFile(buffering=0) as file:
        for _ in range(total >> 20):
            file.write(bytes(1 << 20))


def store(program: str, size: int, total: int, warm: int) -> dict[str, float]:
    publish = f"bench js pub async a --no-progress --size {size}B --msgs {total // size} --batch {min(4000, IN_FLIGHT // size)} --maxbytes 20GB"
    with tempfile.TemporaryDirectory() as work, Server(program, f"{work}/store") as server:
        time.sleep(START_SECONDS)
        for _ in range(warm):
            server.nats(publish + " --create")
        os.sync()
        cpu = settled_cpu(server)
        touch_memory(2 * total)
        start = time.monotonic()
        server.nats(publish)
        seconds = time.monotonic() - start
        return {"mb_per_s": total / 1e6 / seconds, "cpu_s": settled_cpu(server) - cpu}


def bare_disk(total: int) -> dict[str, float]:
    block = os.urandom(1 << 20)
    with tempfile.TemporaryFile(buffering=0) as file:
        start = time.monotonic()
        for _ in range(total // len(block)):
            file.write(block)
        os.fdatasync(file.fileno())
        return {"mb_per_s": file.tell() / 1e6 / (time.monotonic() - start)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("servers", nargs="+", metavar="LABEL=PROGRAM")
    parser.add_argument("--sizes", default="4096,65536", help="bytes of a message")
    parser.add_argument("--mb", type=int, default=400, help="megabytes of a pass")
    parser.add_argument("--warm", type=int, default=1, choices=range(1, 21), metavar="PASSES", help="passes before the measured one")
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    total = options.mb * 10**6
    for size in map(int, options.sizes.split(",")):
        rounds: dict[str, list[dict[str, float]]] = defaultdict(list)
        for _ in range(options.rounds):
            for label, _, program in (each.partition("=") for each in options.servers):
                rounds[label].append(store(program, size, total, options.warm))
            rounds["disk"].append(bare_disk(total))
        for label, results in rounds.items():
            print(label, size, *(f"{key}={statistics.median(each[key] for each in results):.2f}" for key in results[0]), flush=True)


if __name__ == "__main__":
    main()
