#!/usr/bin/env python3
"""Measures the figures of docs/reference/performance.md, and rewrites its table and chart. It needs an idle Linux machine, Go, cc and the nats CLI."""
import argparse
import html
import json
import math
import re
import statistics
import subprocess
import sys
import tempfile
from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
DOCS = HERE.parent / "docs"
SERVERS = ("reference", "natrium")
CORE_MODES = "(pub|1to1|fan|fanin|pairs|queue|rtt)-.*|wild|hdr|subj-100k|unbatched|churn"
CORE_COUNT = 26
SLOW_FSYNC = HERE.parent / "tests/rig/machine/slow_fsync.c"
BETTER, WORSE = "#1a7f5a", "#c2410c"


@dataclass(frozen=True)
class Figure:
    title: str
    name: str
    unit: str
    factor: float = 1
    cpu: str = ""

    def advantage(self, reference: float, natrium: float) -> float:
        """How many times better Natrium is. Rates should be high, and everything else low."""
        return natrium / reference if self.unit.endswith("/s") else reference / natrium


FIGURES = [
    Figure(f"Core NATS, geometric mean of {CORE_COUNT} workloads", "core rate", "k/s", 1e-3, "core cpu"),
    Figure("One publisher and one subscriber, 128 B", "1to1-128 rate", "k/s", 1e-3, "1to1-128 cpu"),
    Figure("One publisher and one subscriber, 64 KiB", "1to1-65536 rate", "k/s", 1e-3, "1to1-65536 cpu"),
    Figure("Deliveries to 100 subscribers", "fan-100 rate", "k/s", 1e-3, "fan-100 cpu"),
    Figure("Requests of one client", "rtt-1 rate", "k/s", 1e-3, "rtt-1 cpu"),
    Figure("Connecting and disconnecting", "churn rate", "k/s", 1e-3, "churn cpu"),
    Figure("JetStream publishes, 4,000 in flight", "js-pub-4000 rate", "k/s", 1e-3, "js-pub-4000 cpu"),
    Figure("JetStream publishes, 64 in flight", "js-pub-64 rate", "k/s", 1e-3, "js-pub-64 cpu"),
    Figure("JetStream publishes of 4 KiB on a warm server", "warm bytes 4096 mb_per_s", "MB/s", 1, "warm bytes 4096 cpu_s"),
    Figure("JetStream publishes of 4 KiB on a new server", "new bytes 4096 mb_per_s", "MB/s", 1, "new bytes 4096 cpu_s"),
    Figure("JetStream publishes of 64 KiB on a warm server", "warm bytes 65536 mb_per_s", "MB/s", 1, "warm bytes 65536 cpu_s"),
    Figure("JetStream publishes of 64 KiB on a new server", "new bytes 65536 mb_per_s", "MB/s", 1, "new bytes 65536 cpu_s"),
    Figure("One JetStream publish at a time", "serial publish call_us", "µs", 1, "serial publish cpu_us"),
    Figure("One at a time, when both call fsync", "synced publish call_us", "µs", 1, "synced publish cpu_us"),
    Figure("The same after only 5 s of warm-up", "young publish call_us", "µs", 1, "young publish cpu_us"),
    Figure("The same with three replicas, after 15 s", "young replicas publish call_us", "µs", 1, "young replicas publish cpu_us"),
    Figure("p99 of a publish under a steady load, when both call fsync", "steady publish p99_us", "ms", 1e-3, "steady servers cores"),
    Figure("p99 of a request under that load", "steady request p99_us", "ms", 1e-3),
    Figure("A work queue with 100 workers", "js-workers-100 rate", "k/s", 1e-3, "js-workers-100 cpu"),
    Figure("Publishes to three replicas, 4,000 in flight", "1x4000 messages/s", "k/s", 1e-3, "1x4000 us/message"),
    Figure("Publishes of 4 kB to three new servers, 2 ms apart", "near flood mb_per_s", "MB/s"),
    Figure("Copying 400 MB to two new replicas on such servers", "near catchup s", "s"),
    Figure("From killing the leader to the next PubAck", "failover s", "s"),
    Figure("MQTT with QoS 1 and a persistent session", "qos1-stored deliveries_per_s", "k/s", 1e-3, "qos1-stored cpu_ns_per_delivery"),
    Figure("Storing an object of 1 GB on a warm server", "uploads second_ms", "s", 1e-3, "uploads second_cpu_ms"),
    Figure("Storing an object of 1 GB on a new server", "uploads first_ms", "s", 1e-3, "uploads first_cpu_ms"),
    Figure("Filling a bucket with a million keys on a new server", "keys fill_ms", "s", 1e-3, "keys fill_cpu_ms"),
    Figure("Restarting with those keys", "keys restart_ms", "s", 1e-3, "keys restart_cpu_ms"),
    Figure("Resident memory with those keys", "keys fill_rss_mb", "MB"),
    Figure("Start, without JetStream", "startup ready_ms", "ms"),
    Figure("Resident memory of that idle server", "startup idle_rss_mb", "MiB"),
    Figure("Slow disk: JetStream publishes, 4,000 in flight", "slow js-pub-4000 rate", "k/s", 1e-3, "slow js-pub-4000 cpu"),
    Figure("Slow disk: one publish at a time", "slow serial publish call_us", "ms", 1e-3),
    Figure("Slow disk: one at a time, when neither calls fsync", "slow unsynced publish call_us", "µs"),
    Figure("Slow disk: p99 of a publish under a steady load", "slow steady publish p99_us", "ms", 1e-3),
    Figure("Slow disk: p99 of a request under that load", "slow steady request p99_us", "ms", 1e-3),
    Figure("Long link: publishes of 4 kB to three replicas", "long flood mb_per_s", "MB/s"),
    Figure("Long link: copying 100 MB to two new replicas", "long catchup s", "s"),
    Figure("Long link: sourcing 50 MB from a leaf node", "long leaf s", "s"),
    Figure("Thin link: publishes of 4 kB to three replicas", "thin flood mb_per_s", "MB/s"),
    Figure("Thin link: storing an object of 20 MB on three replicas", "thin upload s", "s"),
    Figure("Thin link: sourcing 20 MB from a leaf node", "thin leaf s", "s"),
]


class Measurements:
    """The values of all rounds, by figure and server."""

    def __init__(self, reference: Path, natrium: Path, rounds: int, slowness: int) -> None:
        self.programs = dict(zip(SERVERS, (reference, natrium), strict=True))
        self.labelled = [f"{server}={program}" for server, program in self.programs.items()]
        self.rounds, self.slowness = rounds, slowness
        self.values: dict[tuple[str, str], list[float]] = defaultdict(list)

    def warm(self, seconds: float) -> str:
        """The length of a warm-up, in which the JVM has to compile the same code on any machine."""
        return f"{seconds * self.slowness:g}"

    def medians(self, name: str) -> tuple[float, float]:
        reference, natrium = (statistics.median(self.values[name, server]) for server in SERVERS)
        return reference, natrium

    def bench(self, command: str, name: str = "", wrapper: Sequence[str] = ()) -> list[str]:
        """Runs bench.sh, and returns the modes that it has measured."""
        servers = [word for server, program in self.programs.items() for word in (f"--{server}", str(program))]
        with tempfile.NamedTemporaryFile("r") as out:
            run([*wrapper, "./bench.sh", *command.split(), *servers, "--out", out.name])
            results = [json.loads(line) for line in out]
        for result in results:
            per = "conn" if "conn_rate" in result else "del" if result.get("del_rate") else "pub"
            result.update(rate=result.get(f"{per}_rate"), cpu=result.get(f"us_per_{per}"))
            numbers = [(key, value) for key, value in result.items() if isinstance(value, int | float)]
            self.add(f"{name} {result['mode']}".lstrip(), result["label"], numbers)
        return sorted({result["mode"] for result in results})

    def core(self) -> None:
        modes = self.bench(f"compare --rounds {self.rounds} --warm {self.warm(0.8)} --time 0.7 --modes {CORE_MODES}")
        if len(modes) != CORE_COUNT:
            raise SystemExit(f"figures.py: expected {CORE_COUNT} core workloads, but ran {modes}")
        for key in ("rate", "cpu"):
            for server, medians in zip(SERVERS, zip(*(self.medians(f"{mode} {key}") for mode in modes), strict=True), strict=True):
                self.add("core", server, [(key, statistics.geometric_mean(medians))])

    def everyday(self, name: str, arguments: str, wrapper: Sequence[str] = ()) -> None:
        for line in run([*wrapper, "go", "run", ".", "-rounds", str(self.rounds), *arguments.split(), *self.labelled], "everyday"):
            if pairs := re.findall(r"(\w+)=([\d.]+)", line):
                server, operation = line.split()[:2]
                self.add(f"{name} {operation}", server, pairs)
                if float(dict(pairs).get("failed", 0)):
                    raise SystemExit(f"figures.py: calls have failed: {line}")

    def replication(self) -> None:
        for line in run(["./replication.py", "--rounds", str(self.rounds), "--warmup", self.warm(12), "--time", "1.5", "1x4000,failover", *self.labelled]):
            mode, server = line.split()[:2]
            self.add(mode, server, [(unit, value.replace(",", "")) for value, unit in re.findall(r"([\d,.]+) (\S+) \(", line)])

    def large_messages(self, name: str, passes: int) -> None:
        for line in run(["store/bytes.py", "--rounds", str(self.rounds), "--warm", str(passes), *self.labelled]):
            server, size = line.split()[:2]
            self.add(f"{name} bytes {size}", server, re.findall(r"(\w+)=([\d.]+)", line))

    def distance(self, link: str, arguments: str) -> None:
        for line in run(["go", "run", ".", *arguments.split(), *self.labelled * self.rounds], "distance"):
            server, scenario = line.split()[:2]
            self.add(f"{link} {scenario}", server, re.findall(r"(\w+)=([\d.]+)", line))
            if "done=false" in line:
                raise SystemExit(f"figures.py: a transfer has failed: {line}")

    def slow_disk(self) -> None:
        """Go programs bypass the preloaded library, so nats-server must not wait for fsync here. strace would reach it, but slows all its system calls."""
        with tempfile.TemporaryDirectory() as folder:
            library = f"{folder}/slow_fsync.so"
            run(["cc", "-O2", "-shared", "-fPIC", "-o", library, str(SLOW_FSYNC)])
            slow = ("env", "FSYNC_US=5000", f"LD_PRELOAD={library}")
            self.bench(f"compare --rounds {self.rounds} --warm {self.warm(5)} --time 1 --modes js-pub-4000", "slow", slow)
            self.everyday("slow serial", f"-warm {self.warm(10)}s -time 1s -only ^publish$ serial", slow)
            self.everyday("slow unsynced", f"-sync 2m -warm {self.warm(10)}s -time 1s -only ^publish$ serial", slow)
            self.everyday("slow steady", f"-warm {self.warm(25)}s -time 15s steady", slow)

    def links(self) -> None:
        self.distance("long", "-rtt 60ms -size 4000 -time 20s flood")
        self.distance("long", "-rtt 60ms -size 100000 -mb 100 catchup")
        self.distance("long", "-rtt 60ms -mb 50 leaf")
        self.distance("thin", "-rtt 60ms -mbit 20 -size 4000 -time 15s flood")
        self.distance("thin", "-rtt 60ms -mbit 20 -mb 20 upload")
        self.distance("thin", "-rtt 60ms -mbit 20 -mb 20 leaf")

    def scale(self, scenario: str, size: int, reference_options: str = "") -> None:
        for server in SERVERS * self.rounds:
            options = reference_options if server == "reference" else ""
            for line in run(["go", "run", ".", "-size", str(size), "-options", options, scenario, f"{server}={self.programs[server]}"], "scale"):
                self.add(scenario, server, re.findall(r"(\w+)=([\d.]+)", line))

    def add(self, workload: str, server: str, pairs: Iterable[tuple[str, float | str]]) -> None:
        for key, value in pairs:
            self.values[f"{workload} {key}", server].append(float(value))


def run(command: list[str], folder: str = ".") -> list[str]:
    print("$", *command, file=sys.stderr, flush=True)
    result = subprocess.run(command, cwd=HERE / folder, check=False, stdout=subprocess.PIPE, text=True)
    print(result.stdout, file=sys.stderr, flush=True)
    result.check_returncode()
    return result.stdout.splitlines()


def rounded(value: float) -> str:
    """Two significant digits, since runs differ by more than the third."""
    decimals = 1 - math.floor(math.log10(value))
    return f"{round(value, decimals):,.{max(0, decimals)}f}"


def table(measured: Measurements) -> str:
    rows = ["| Workload | nats-server | Natrium | Natrium's advantage | Its CPU time |", "|---|--:|--:|--:|--:|"]
    for figure in FIGURES:
        medians = measured.medians(figure.name)
        advantage = figure.advantage(*medians)
        cells = [f"{rounded(value * figure.factor)} {figure.unit}" for value in medians]
        cells.append(f"{rounded(advantage)}×" if advantage >= 1 else f"**{rounded(advantage)}×**")
        reference_cpu, natrium_cpu = measured.medians(figure.cpu) if figure.cpu else (0, 0)
        cells.append(f"{natrium_cpu / reference_cpu:.0%}" if figure.cpu else "")
        rows.append(f"| {figure.title} | {' | '.join(cells)} |")
    return "\n".join(rows)


def chart(measured: Measurements) -> str:
    """One bar for each advantage, on a logarithmic scale around 1."""
    advantages = [figure.advantage(*measured.medians(figure.name)) for figure in FIGURES]
    left, width, row, top = 440, 880, 22, 34
    low, high = math.log2(min(*advantages, 0.5)), math.log2(max(*advantages, 2))
    step = (width - left - 60) / (high - low)
    middle, height = left - low * step, top + row * len(FIGURES) + 10
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" font-family="sans-serif" font-size="13">',
             f'<rect width="{width}" height="{height}" fill="white"/>',
             f'<text x="{middle - 8:.0f}" y="20" text-anchor="end" fill="{WORSE}">nats-server is better</text>',
             f'<text x="{middle + 8:.0f}" y="20" fill="{BETTER}">Natrium is better</text>']
    for index, (figure, advantage) in enumerate(zip(FIGURES, advantages, strict=True)):
        y, end = top + row * index, middle + math.log2(advantage) * step
        color, label, anchor = (BETTER, end + 5, "start") if advantage >= 1 else (WORSE, end - 5, "end")
        parts += [f'<text x="10" y="{y + 13}">{html.escape(figure.title)}</text>',
                  f'<rect x="{min(middle, end):.0f}" y="{y}" width="{abs(end - middle):.0f}" height="{row - 6}" fill="{color}"/>',
                  f'<text x="{label:.0f}" y="{y + 13}" text-anchor="{anchor}">{rounded(advantage)}×</text>']
    return "\n".join([*parts, f'<path d="M{middle:.0f} 8V{height - 8}" stroke="#555"/>', "</svg>\n"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("reference", type=Path, help="nats-server")
    parser.add_argument("natrium", type=Path, help="bin/nats-server of the full build")
    parser.add_argument("--rounds", type=int, default=3, help="interleaved rounds, whose medians count")
    parser.add_argument("--slowness", type=int, default=1, help="multiplies the warm-ups for a slow machine, except those that a row names")
    arguments = parser.parse_args()
    rounds, natrium = arguments.rounds, arguments.natrium.absolute()
    measured = Measurements(arguments.reference.absolute(), natrium, rounds, arguments.slowness)
    run([str(natrium.with_name("natrium")), "cache"])
    measured.bench(f"startup --runs {2 * rounds + 1} --busy 0 --settle 0.5")
    measured.core()
    measured.bench(f"compare --rounds {rounds} --warm {measured.warm(3)} --time 1 --modes js-(pub-64|pub-4000|workers-100)")
    measured.everyday("serial", f"-warm {measured.warm(10)}s -time 1s -only ^publish$ serial")
    measured.everyday("synced", f"-sync always -warm {measured.warm(10)}s -time 1s -only ^publish$ serial")
    measured.everyday("young", "-sync always -warm 5s -time 1s -only ^publish$ serial")
    measured.everyday("young replicas", "-servers 3 -sync always -warm 15s -time 1s -only ^publish$ serial")
    measured.large_messages("new", 1)
    measured.large_messages("warm", 4)
    measured.distance("near", "-rtt 2ms -size 4000 -time 45s flood")
    measured.distance("near", "-rtt 2ms -size 100000 -mb 400 catchup")
    measured.everyday("steady", f"-sync always -warm {measured.warm(25)}s -time 15s steady")
    measured.replication()
    measured.bench(f"mqtt --rounds {rounds} --warm {measured.warm(5)} --time 1 --modes qos1-stored")
    measured.scale("uploads", 1, "max_buffered_size: 1GB")  # else nats-server refuses chunks when its disk falls behind
    measured.scale("keys", 2)
    measured.slow_disk()
    measured.links()
    page = DOCS / "reference/performance.md"
    before, rest = page.read_text().split("<!-- figures -->\n")
    after = rest.split("\n\n", 1)[1]
    page.write_text(f"{before}<!-- figures -->\n{table(measured)}\n\n{after}")
    (DOCS / "images/performance.svg").write_text(chart(measured))
    print(table(measured))


if __name__ == "__main__":
    main()
