"""Runs workers against consumers that keep the order of each key. order.sh starts it; see README.md."""

import argparse
import atexit
import collections
import os
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, NamedTuple

from cluster_lib import Cluster, Worker, problem  # type: ignore[import-not-found]
from parity_lib import SECOND, single, until  # type: ignore[import-not-found]
from peer import check, done, note  # type: ignore[import-not-found]

HERE = Path(__file__).parent
TOOLS = Path(os.environ["NATRIUM_ORDER_TOOLS"])
KEYS = 10_000
WORKERS = {"go": 12, "java": 10, "python": 10}
VICTIMS = ["leader", "go", "leader", "all", "leader"]


class Delivery(NamedTuple):
    start: int
    end: int
    nth: int
    accepted: bool


def client(servers: str, command: str, **flags: object) -> list[str]:
    return [str(TOOLS / "client"), f"-servers={servers}", *(f"-{name}={value}" for name, value in flags.items()), command]


def urls(cluster: Any) -> str:
    return ",".join(f"nats://app:p@127.0.0.1:{place['port']}" for place in cluster.places.values())


def require(answer: dict[str, Any]) -> None:
    if problem(answer):
        sys.exit(problem(answer))


def fill(js: Any, servers: str, messages: int, bursts: bool) -> None:
    had = js.state("JOBS")["messages"]
    subprocess.run(client(servers, "fill", keys=KEYS, messages=messages, first=had // KEYS, bursts=bursts), check=True, timeout=300)
    if js.state("JOBS")["messages"] != had + messages:
        sys.exit("the stream has not stored all messages")


def judge(logs: list[Path], per_key: int) -> tuple[int, int, int]:
    """Returns the messages that no worker accepted, the keys out of order, and the messages accepted again."""
    by_key: dict[str, list[Delivery]] = collections.defaultdict(list)
    for log in logs:
        for line in log.read_text().splitlines():
            subject, index, start, end, verdict = line.split()
            by_key[subject].append(Delivery(int(start), int(end), int(index), verdict == "ack"))
    lost = disordered = repeated = 0
    for key in range(KEYS):
        deliveries = sorted(by_key[f"jobs.{key}"])
        accepted = [each.nth for each in deliveries if each.accepted]
        lost += len(set(range(per_key)) - set(accepted))
        repeated += len(accepted) - len(set(accepted))
        current, may_advance, busy_until = -1, True, 0
        for each in deliveries:
            if each.start < busy_until or not (each.nth == current or may_advance and each.nth == current + 1):
                disordered += 1
                break
            may_advance = each.accepted or may_advance and each.nth == current
            current, busy_until = each.nth, each.end
    return lost, disordered, repeated


def kills(options: argparse.Namespace) -> None:
    cluster, folder, total = Cluster(), Path(tempfile.mkdtemp()), KEYS * options.per_key * len(VICTIMS)
    servers, js = urls(cluster), cluster.client()
    require(js.stream("JOBS", subjects=["jobs.*"], num_replicas=3))
    require(js.consumer("JOBS", "C", ack_wait=10 * SECOND, metadata={} if options.plain else {"natrium.order_by": options.order_by}))
    logs = {name: folder / name for name in WORKERS}
    arguments = {name: [servers, "C", str(count), str(logs[name])] for name, count in WORKERS.items()}
    commands = {
        "go": client(servers, "work", consumer="C", workers=WORKERS["go"], log=logs["go"]),
        "java": ["java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", f"{TOOLS}:{TOOLS / 'jnats.jar'}", "Worker", *arguments["java"]],
        "python": [sys.executable, str(HERE / "worker.py"), *arguments["python"]],
    }

    def start(name: str) -> "subprocess.Popen[bytes]":
        logs[name].touch()
        process = subprocess.Popen(commands[name], env={**os.environ, "PYTHONPATH": str(TOOLS / "python")}, stderr=subprocess.DEVNULL)
        atexit.register(process.kill)
        return process

    def lines(name: str) -> int:
        return logs[name].read_bytes().count(b"\n")

    running = {name: start(name) for name in WORKERS}
    for victim in VICTIMS:
        # New messages for each kill, so that it meets busy workers however long a restart takes.
        js = cluster.client()
        js.whole("JOBS")
        fill(js, servers, KEYS * options.per_key, True)
        enough = sum(map(lines, WORKERS)) + 2000
        until(lambda enough=enough: sum(map(lines, WORKERS)) >= enough, True, 60)
        info = js.info_of("JOBS", "C")
        busy = info["num_pending"], info["num_ack_pending"]
        check(f"SIGKILL of {victim} while there is work (num_pending, num_ack_pending)", min(busy) > 0, busy)
        if victim in running:
            running[victim].kill()
            running[victim].wait()
            running[victim] = start(victim)
        else:
            names = list(cluster.running) if victim == "all" else [info["cluster"]["leader"]]
            cluster.kill(*names)
            cluster.start(*names)
    js = cluster.client()
    left = until(lambda: [js.info_of("JOBS", "C").get(each) for each in ("num_pending", "num_ack_pending")], [0, 0], 180)
    check("the consumer is empty (num_pending, num_ack_pending)", left == [0, 0], left)
    check("the ack floor is at the end", js.info_of("JOBS", "C")["ack_floor"]["stream_seq"] == total)
    check("all workers still run", all(each.poll() is None for each in running.values()))
    check("each client has had deliveries", all(map(lines, WORKERS)), {name: lines(name) for name in WORKERS})
    lost, disordered, repeated = judge(list(logs.values()), total // KEYS)
    note("NAKs", sum(log.read_bytes().count(b"nak") for log in logs.values()))
    note("messages accepted again", repeated)
    check(f"none of {total} messages is lost", lost == 0, lost)
    if options.plain:
        check("the checker finds keys out of order", disordered > 0, disordered)
    else:
        check(f"none of {KEYS} keys is out of order", disordered == 0, disordered)


def cpu_seconds(pids: list[int]) -> float:
    fields = [Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split() for pid in pids]
    return sum(int(each[11]) + int(each[12]) for each in fields) / os.sysconf("SC_CLK_TCK")


def speed(options: argparse.Namespace) -> None:
    if options.replicas > 1:
        cluster = Cluster()
        servers, js, pids = urls(cluster), cluster.client(), [each.process.pid for each in cluster.running.values()]
    else:
        server = single()
        atexit.register(server.stop)
        servers, js, pids = f"nats://127.0.0.1:{server.port}", Worker(server, None), [server.process.pid]
    require(js.stream("JOBS", subjects=["jobs.*"], num_replicas=options.replicas))
    fill(js, servers, options.messages, False)
    ordered = {"metadata": {"natrium.order_by": options.order_by}}

    def measure(config: dict[str, Any], **flags: Any) -> tuple[float, float]:
        """Messages a second, and the servers' CPU time for each in microseconds."""
        require(js.consumer("JOBS", "C", **config))
        before = cpu_seconds(pids)
        rate = subprocess.run(client(servers, "drain", consumer="C", **flags), check=True, stdout=subprocess.PIPE, timeout=300).stdout
        spent = cpu_seconds(pids) - before
        require(js.api("CONSUMER.DELETE.JOBS.C"))
        time.sleep(0.2)
        return float(rate), spent * 1e6 / flags["messages"]

    def compare(what: str, least: float, rounds: int, sides: list[tuple[dict[str, Any], dict[str, Any]]]) -> None:
        runs = [[measure(config, **flags) for config, flags in sides] for _ in range(rounds + 1)][1:]  # the first warms up
        for index, name in enumerate((what, "ordered")):
            rates, costs = zip(*(run[index] for run in runs))
            note(name, f"{statistics.median(rates):.0f} messages/s ({min(rates):.0f} to {max(rates):.0f}), {statistics.median(costs):.1f} µs server CPU each")
        ratio = statistics.median(run[1][0] / run[0][0] for run in runs)
        check(f"the median ratio of ordered to {what} is at least {least}", ratio >= least, f"{ratio:.2f}, load average {os.getloadavg()[0]:.1f}")

    fast, slow = {"workers": 8, "messages": options.messages}, {"workers": 64, "sleep": "5ms", "prefetch": options.prefetch}
    compare("plain", 0.8, options.rounds, [({}, fast), (ordered, fast)])
    if options.replicas == 1:
        compare("max_ack_pending 1", 40, 3, [({"max_ack_pending": 1}, {**slow, "messages": 300}), (ordered, {**slow, "messages": 20_000})])


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("server")
parser.add_argument("command", choices=["kills", "speed"])
parser.add_argument("--order-by", default="subject", help="also token:2 or header:Key")
parser.add_argument("--plain", action="store_true", help="kills: use a plain consumer")
parser.add_argument("--per-key", type=int, default=3, help="kills: messages of each key before each kill")
parser.add_argument("--replicas", type=int, default=1, choices=[1, 3], help="speed")
parser.add_argument("--messages", type=int, default=300_000, help="speed")
parser.add_argument("--prefetch", type=int, default=10, help="speed: messages that a sleeping worker asks for in advance")
parser.add_argument("--rounds", type=int, default=5, help="speed")
chosen = parser.parse_args()
{"kills": kills, "speed": speed}[chosen.command](chosen)
done()
