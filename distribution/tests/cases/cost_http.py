"""Compares stored publishes of wrk with those of NATS clients that each wait for their PubAck: 64 connections, a bcrypt password.

Needs wrk and nats. Run it with python3 and the executable, on an idle machine.
"""
# case: gate=search seconds=150 cpu=80 needs=idle,nats,wrk

import base64
import os
import re
import statistics
import subprocess

from http_lib import API, JETSTREAM, nats
from peer import Server, note

PASSWORD, MESSAGES = "a-password-that-is-long-enough", 256_000
os.environ.update(NATS_USER="app", NATS_PASSWORD=PASSWORD)
HASH = nats(0, "server", "passwd", "--pass", PASSWORD, "--cost", "8").decode().strip()


def by_http():
    script = server.write("post.lua", 'wrk.method = "POST"; wrk.body = string.rep("x", 128)')
    login = "Authorization: Basic " + base64.b64encode(f"app:{PASSWORD}".encode()).decode()
    out = subprocess.check_output(["wrk", "-t1", "-c64", "-d6s", "-s", script, "-H", login, f"http://127.0.0.1:{server.ws}/v1/streams/S/s"], text=True)
    assert "Non-2xx" not in out and "errors" not in out, out
    return float(re.search(r"Requests/sec: +(\S+)", out)[1]), int(re.search(r"(\d+) requests in", out)[1])


def by_nats():
    out = nats(server.port, "bench", "js", "pub", "sync", "s", "--stream", "S", "--clients", "64", "--msgs", str(MESSAGES), "--size", "128", "--no-progress")
    return float(re.search(r"aggregated stats: ([\d,]+) msgs", out.decode())[1].replace(",", "")), MESSAGES


with Server(JETSTREAM + API + f'authorization {{ user: app, password: "{HASH}", timeout: 30 }}') as server:
    nats(server.port, "stream", "add", "S", "--subjects", "s", "--defaults")
    rounds = {by_http: [], by_nats: []}
    for _ in range(4):
        for way, figures in rounds.items():
            before = server.cpu_seconds()
            rate, count = way()
            figures.append((rate, (server.cpu_seconds() - before) / count * 1e6))
            note(way.__name__, "{:.0f}/s, {:.1f} µs of the server's CPU time each".format(*figures[-1]))
    for column, name in enumerate(("rate", "CPU time")):
        ratios = [http[column] / client[column] for http, client in zip(*rounds.values())]
        note(f"{name} of HTTP to NATS, median without the first round", f"{statistics.median(ratios[1:]):.2f}")
