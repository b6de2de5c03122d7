#!/usr/bin/env python3
"""Compares the monitoring values of two NATS servers, each as a supercluster with a leaf node, after the same traffic.

  monitoring_values.py EXE REFERENCE_EXE [--tools]

With --tools it also compares what nats-surveyor, prometheus-nats-exporter and nats-top from PATH show, and the
server's own /metrics with the exporter's. monitoring_differences.txt lists what may differ; anything else is printed,
and makes the exit status 1. Standard library only.
"""
# case: gate=search seconds=142 cpu=45 needs=idle,reference,nats-surveyor,prometheus-nats-exporter,nats-top args="NATS_REFERENCE --tools"

import argparse
import contextlib
import json
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from monitoring_lib import SERVERS, Supercluster, lasting_port
from rig import ServerProcess, http_text, wait_until

Values = dict[str, Any]

PAGES = ("/varz", "/jsz?consumers=1&raft=1", "/connz?auth=1", "/accstatz?unused=1", "/leafz", "/healthz")
EXPORTER_FLAGS = ("-varz -connz_detailed -routez -subz -leafz -gatewayz -accountz -accstatz -healthz -healthz_js_enabled_only "
                  "-healthz_js_server_only -jsz all")
RANDOM_LABELS = {"cid", "port", "server_route_name_id", "server_gateway_name_id"}


def identity(element: Values) -> str:
    """Only Natrium names the connection to a hub, so leaf node connections go by their accounts."""
    keys = ("account", "kind" if element.get("kind") == "Leafnode" else "name")
    return "/".join(element[key] for key in keys if key in element)


def flatten(value: Any, path: str) -> Iterator[tuple[str, Any]]:
    """The leaves of a document. Elements of lists go by their names, because their order is arbitrary."""
    if isinstance(value, dict):
        for name, below in value.items():
            yield from flatten(below, f"{path}.{name}")
    elif isinstance(value, list) and all(isinstance(each, dict) for each in value):
        for each in value:
            yield from flatten(each, f"{path}[{identity(each)}]")
    else:
        yield path, value


def documents(servers: Supercluster) -> Values:
    values: Values = {}
    for name in SERVERS:
        for page in PAGES:
            values.update(flatten(servers.http(name, page), f"{name} {page[1:].split('?')[0]}"))
        values.update(flatten(servers.system.ask(f"$SYS.REQ.SERVER.{servers.ids[name]}.STATSZ"), f"{name} statsz"))
    return {key: servers.masked(value) if isinstance(value, str) else value for key, value in values.items()}


def scrape(servers: Supercluster, port: int, source: str, query: str = "") -> Values:
    """Series that differ only in random labels are summed."""
    text = servers.masked(http_text(port, "/metrics" + query))
    values: Values = {}
    for name, labels, value in re.findall(r"^((?:nats|gnatsd|jetstream)_\w+)(?:\{(.*)\})? (\S+)$", text, re.MULTILINE):
        ignored = RANDOM_LABELS | ({"name", "version"} if 'kind="Leafnode"' in labels else set())
        kept = sorted(f"{label}={content}" for label, content in re.findall(r'(\w+)="([^"]*)"', labels) if content and label not in ignored)
        key = f"{source} {name}{{{','.join(kept)}}}"
        values[key] = values.get(key, 0) + float(value)
    return values


def start_tool(stack: contextlib.ExitStack, folder: Path, program: str, arguments: list[str]) -> int:
    port, process = lasting_port(), ServerProcess(str(folder / f"{program}.log"))
    stack.callback(process.kill)
    process.launch([program, "-a", "127.0.0.1", "-p", str(port), *arguments])
    process.await_start(sign="xporter listening")
    return port


def start_surveyor(stack: contextlib.ExitStack, servers: Supercluster, folder: Path) -> int:
    advisories = folder / "advisories"
    advisories.mkdir()
    (advisories / "app.json").write_text(json.dumps({"name": "APP", "username": "app", "password": "p"}))
    flags = f"-s nats://127.0.0.1:{servers.places['b']['port']} --user sys --password p -c {len(SERVERS)} --accounts --accounts-detailed --gatewayz --raftz"
    port = start_tool(stack, folder, "nats-surveyor", [*flags.split(), "--jsz", "all", "--jetstream", str(advisories)])
    wait_until(lambda: servers.http("b", "/connz?acc=APP")["total"], "the surveyor listens to advisories", 90, 0.2)
    return port


def top(servers: Supercluster, name: str) -> Iterator[tuple[str, Any]]:
    command = ["nats-top", "-s", "127.0.0.1", "-m", str(servers.places[name]["http"]), "-b", "-l", ",", "-o", "-"]
    text = subprocess.run(command, capture_output=True, text=True, timeout=60, check=True).stdout
    head, *rows = ([cell.strip() for cell in line.split(",")] for line in text[text.index("HOST"):].strip().splitlines())
    names = {str(each["cid"]): identity(each) for each in servers.http(name, "/connz?auth=1")["connections"]}
    yield f"top {name} rows", len(rows)
    for row in (dict(zip(head, cells, strict=False)) for cells in rows):
        for column in ("SUBS", "MSGS_TO", "MSGS_FROM", "BYTES_TO", "BYTES_FROM"):
            yield f"top {name} [{names[row['CID']]}].{column}", row[column]


def observe(program: str, *, has_tools: bool, has_metrics: bool) -> Values:
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="compare-monitoring-")))
        servers = Supercluster(program, str(folder))
        stack.callback(servers.end)
        servers.form()
        surveyor = start_surveyor(stack, servers, folder) if has_tools else 0
        servers.load()
        time.sleep(5)  # both servers exchange the usage of accounts, and ping new connections, on timers
        values = documents(servers)
        if has_tools:
            urls = [f"{name},http://127.0.0.1:{servers.places[name]['http']}" for name in SERVERS]
            exporter = start_tool(stack, folder, "prometheus-nats-exporter", [*EXPORTER_FLAGS.split(), *urls])
            values.update(scrape(servers, surveyor, "surveyor"))
            values.update(scrape(servers, exporter, "exporter"))
            for name in SERVERS:
                values.update(top(servers, name))
                if has_metrics:
                    values.update(scrape(servers, servers.places[name]["http"], "metrics", "?connz_detailed=1&accountz=1"))
        return values


def differences(reference: Values, own: Values) -> Iterator[str]:
    """The server's own metrics must include those that the exporter makes of it."""
    wanted = {**reference, **{key.replace("exporter", "metrics", 1): value for key, value in own.items() if key.startswith("exporter")}}
    for key in sorted(wanted.keys() | own.keys()):
        if key not in own:
            yield f"missing {key} = {wanted[key]}"
        elif key not in wanted:
            if not key.startswith("metrics"):
                yield f"new {key} = {own[key]}"
        elif own[key] != wanted[key]:
            yield f"value {key} = {own[key]}, not {wanted[key]}"


def unexpected(lines: list[str]) -> list[str]:
    rules = Path(__file__).with_name("monitoring_differences.txt").read_text().splitlines()
    patterns = [re.compile(rule) for rule in rules if rule and not rule.startswith("#")]
    return [line for line in lines if not any(pattern.search(line) for pattern in patterns)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("server")
    parser.add_argument("reference")
    parser.add_argument("--tools", action="store_true")
    arguments = parser.parse_args()
    reference = observe(arguments.reference, has_tools=arguments.tools, has_metrics=False)
    own = observe(arguments.server, has_tools=arguments.tools, has_metrics=True)
    found = list(differences(reference, own))
    left = unexpected(found)
    equal = sum(own.get(key) == value for key, value in reference.items())
    print(*left, f"{equal} of {len(reference)} values are equal; {len(left)} unexpected differences", sep="\n")
    return 1 if left else 0


if __name__ == "__main__":
    sys.exit(main())
