#!/usr/bin/env python3
"""Compares stored publishes of wrk with those of NATS clients that each wait for their PubAck: 64 connections, a bcrypt password.

Needs Linux, wrk, the nats CLI and an idle machine.
"""
import argparse
import base64
import os
import re
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "tests" / "rig"))
from rig import ServerProcess, free_port

PASSWORD = "a-password-that-is-long-enough"


def nats(port: int, *words: str) -> str:
    login = ["--no-context", "--timeout", "30s", "-s", f"127.0.0.1:{port}", "--user", "app", "--password", PASSWORD]
    result = subprocess.run([os.environ.get("NATS_CLI", "nats"), *login, *words], text=True, capture_output=True, check=False)
    if result.returncode:
        sys.exit(result.stderr)
    return result.stdout


def figure(pattern: str, output: str) -> float:
    found = re.search(pattern, output)
    if not found:
        sys.exit(f"no figure in:\n{output}")
    return float(found[1].replace(",", ""))


def by_http(port: int, folder: Path) -> tuple[float, float]:
    """The rate and the number of publishes."""
    script = folder / "post.lua"
    script.write_text('wrk.method = "POST"; wrk.body = string.rep("x", 128)')
    login = "Authorization: Basic " + base64.b64encode(f"app:{PASSWORD}".encode()).decode()
    url = f"http://127.0.0.1:{port}/v1/streams/S/s"
    output = subprocess.check_output(["wrk", "-t1", "-c64", "-d6s", "-s", str(script), "-H", login, url], text=True)
    if "Non-2xx" in output or "errors" in output:
        sys.exit(f"publishes have failed:\n{output}")
    return figure(r"Requests/sec: +(\S+)", output), figure(r"(\d+) requests in", output)


def by_nats(port: int, messages: int) -> tuple[float, float]:
    output = nats(port, "bench", "js", "pub", "sync", "s", "--stream", "S", "--clients", "64", "--msgs", str(messages), "--size", "128", "--no-progress")
    return figure(r"aggregated stats: ([\d,]+) msgs", output), messages


def compare(program: str, folder: Path, rounds: int, messages: int) -> None:
    port, api = free_port(), free_port()
    hashed = nats(port, "server", "passwd", "--pass", PASSWORD, "--cost", "8").strip()
    config = folder / "server.conf"
    config.write_text(f"""listen: "127.0.0.1:{port}", jetstream {{ store_dir: "{folder}/store" }}
        http_api {{ listen: "127.0.0.1:{api}" }}
        authorization {{ user: app, password: "{hashed}", timeout: 30 }}""")
    server = ServerProcess(str(folder / "log"))
    server.launch([program, "-c", str(config)], env={"NATRIUM_PLUGINS": "http"})
    figures: dict[str, list[tuple[float, float]]] = {"HTTP": [], "NATS": []}
    try:
        server.await_start()
        nats(port, "stream", "add", "S", "--subjects", "s", "--defaults")
        for _ in range(1 + rounds):
            for way, results in figures.items():
                before = server.cpu_seconds()
                rate, count = by_http(api, folder) if way == "HTTP" else by_nats(port, messages)
                results.append((rate, (server.cpu_seconds() - before) / count * 1e6))
                print("{}: {:.0f}/s, {:.1f} µs of the server's CPU time each".format(way, *results[-1]), flush=True)
    finally:
        server.kill()
    for column, name in enumerate(("rate", "CPU time")):
        ratios = [http[column] / client[column] for http, client in zip(*figures.values(), strict=True)]
        print(f"{name} of HTTP to NATS, median without the first round: {statistics.median(ratios[1:]):.2f}")


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="Natrium's bin/nats-server")
    parser.add_argument("--rounds", type=int, default=3, help="rounds after the one that warms up")
    parser.add_argument("--messages", type=int, default=256_000, help="publishes of the NATS clients in a round")
    given = parser.parse_args()
    if given.rounds < 1 or given.messages < 64:
        parser.error("at least 1 round and 64 messages are needed")
    with tempfile.TemporaryDirectory(prefix="http-cost-") as directory:
        compare(given.program, Path(directory), given.rounds, given.messages)
