#!/usr/bin/env python3
"""Compares the times from exec to "Server is ready" of two programs, started in turns.

usage: start_ratio.py SINGLE_FILE UNPACKED/bin/nats-server [FLAG...]
Run the subcommand "cache" of each first.
"""

import statistics
import subprocess
import sys
import time

ROUNDS = 21


def milliseconds(program: str, flags: list[str]) -> float:
    begin = time.perf_counter()
    with subprocess.Popen([program, "-a", "127.0.0.1", "-p", "-1", *flags], stderr=subprocess.PIPE) as server:
        assert server.stderr
        if not any(b"Server is ready" in line for line in server.stderr):
            sys.exit(f"{program} did not start")
        elapsed = time.perf_counter() - begin
        server.terminate()
        server.communicate()
    return elapsed * 1000


if len(sys.argv) < 3:
    sys.exit(__doc__)
rounds = [[milliseconds(program, sys.argv[3:]) for program in sys.argv[1:3]] for _ in range(ROUNDS)]
single, unpacked = (statistics.median(times) for times in zip(*rounds, strict=True))
print(f"medians of {ROUNDS}: single file {single:.0f} ms, unpacked {unpacked:.0f} ms, ratio {single / unpacked:.2f}")
sys.exit(single > 1.1 * unpacked)
