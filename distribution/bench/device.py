#!/usr/bin/env python3
"""Measures what a small bundle with tcp, jetstream and leafnode costs a device, beside nats-server. Linux only."""
import argparse
import contextlib
import os
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "tests" / "rig"))
from rig import Connection, Delivery, ServerProcess, free_port, wait_until

MIB = 1 << 20
MESSAGES = 30_000
READING = b"x" * 128
SETTLE_SECONDS = 5
SECONDS_PER_DAY = 86_400


class Device:
    """A server with a stream, a consumer and a leaf connection."""

    def __init__(self, program: Path, folder: Path, hub_port: int, jetstream: str) -> None:
        self.port, self.server = free_port(), ServerProcess(str(folder / "log"))
        (folder / "site.conf").write_text(
            f'listen: "127.0.0.1:{self.port}"\njetstream {{ domain: site, store_dir: "{folder}/store", {jetstream} }}\n'
            f'leafnodes {{ remotes: [{{url: "nats://127.0.0.1:{hub_port}"}}] }}\n')
        self.scratch = program.with_name(program.name + ".scratch") if program.parent.name != "bin" else folder / "scratch"
        self.scratch.mkdir(exist_ok=True)
        begin = time.monotonic()
        self.server.launch([str(program), "-c", str(folder / "site.conf")], env={"TMPDIR": str(self.scratch), "NATRIUM_CACHE_DIR": str(self.scratch)})
        self.server.await_start()
        self.start_seconds = time.monotonic() - begin

    def prepare(self) -> None:
        self.nats("stream add READINGS --subjects readings --defaults")
        self.nats("consumer add READINGS reader --pull --ack explicit --defaults")
        wait_until(lambda: "Leafnode connection created" in self.server.log(), "the leaf connection")
        time.sleep(SETTLE_SECONDS)

    def nats(self, words: str) -> None:
        subprocess.run([os.environ.get("NATS_CLI", "nats"), "--no-context", "-s", f"127.0.0.1:{self.port}", *words.split()], check=True, capture_output=True)

    def field(self, file: str, name: str) -> int:
        assert self.server.process
        lines = Path(f"/proc/{self.server.process.pid}/{file}").read_text().splitlines()
        return next(int(line.split()[1]) for line in lines if line.startswith(name + ":"))


@contextlib.contextmanager
def running(program: Path, work: Path, hub_port: int, jetstream: str = "") -> Iterator[Device]:
    with tempfile.TemporaryDirectory(dir=work) as folder:
        device = Device(program, Path(folder), hub_port, jetstream)
        try:
            device.prepare()
            yield device
        finally:
            device.server.stop()


def disk_mib(*paths: Path) -> float:
    return int(subprocess.check_output(["du", "-sck", *map(str, paths)], text=True).split()[-2]) / 1024


def footprint(device: Device, installed: Path) -> dict[str, float]:
    idle_threads = device.field("status", "Threads")
    counts, is_over = [idle_threads], threading.Event()

    def count_threads() -> None:
        while not is_over.wait(0.02):
            counts.append(device.field("status", "Threads"))

    threading.Thread(target=count_threads, daemon=True).start()
    device.nats(f"bench js pub async readings --stream READINGS --msgs {MESSAGES} --size {len(READING)} --no-progress")
    device.nats(f"bench js consume --stream READINGS --consumer reader --msgs {MESSAGES} --no-progress")
    is_over.set()
    return {
        "Disk once it has run, without the store, MiB": disk_mib(installed, device.scratch),
        f"Peak resident memory for {MESSAGES:,} messages, MiB": device.field("status", "VmHWM") / 1024,
        "Threads, idle": idle_threads,
        "Threads, most under that load": max(counts),
        "Time until ready, ms": 1000 * device.start_seconds,
        "CPU time of it all, ms": 1000 * device.server.cpu_seconds(),
    }


def flash(devices: dict[str, Device], seconds: int) -> None:
    """Bytes that the servers have sent to the disk, which leaves out the file system's own journal."""
    def written() -> dict[str, int]:
        return {name: device.field("io", "write_bytes") for name, device in devices.items()}

    clients = [Connection(device.port, timeout=30) for device in devices.values()]
    for client in clients:
        client.hello({"verbose": False})
        client.sub("acks", 1)

    def store_reading() -> None:
        for client in clients:
            client.pub("readings", READING, "acks")
            while not isinstance(client.receive(), Delivery):
                pass

    store_reading()
    time.sleep(SETTLE_SECONDS)
    os.sync()  # a page that is dirty already would not count again
    before = written()
    time.sleep(seconds)
    idle = written()
    for _ in range(seconds):
        store_reading()
        time.sleep(1)
    for name, total in written().items():
        per_day = (total - idle[name]) * SECONDS_PER_DAY / seconds / MIB
        print(f"{name}: {idle[name] - before[name]} bytes in {seconds} idle seconds; {per_day:.0f} MiB per day at one reading a second")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("reference", type=Path, help="nats-server")
    parser.add_argument("natrium", type=Path, help="bin/natrium of the full or the edge build")
    parser.add_argument("--rounds", type=int, default=5, help="interleaved rounds, whose medians are printed")
    parser.add_argument("--flash", type=int, metavar="SECONDS", help="measure writes for so long instead: idle, and then with readings")
    parser.add_argument("--dir", help="a folder on a real disk for bundles and stores")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory(dir=arguments.dir) as folder, contextlib.ExitStack() as stack:
        work, hub_port = Path(folder), free_port()
        (work / "nats-server").write_bytes(arguments.reference.read_bytes())
        (work / "nats-server").chmod(0o755)
        builds = {"nats-server": (work / "nats-server", work / "nats-server")}
        for form in ["directory"] if arguments.flash else ["directory", "file"]:
            options = ["--small", "--plugins", "tcp,jetstream,leafnode", "--format", form, "--output", str(work / form)]
            subprocess.run([str(arguments.natrium), "bundle", *options], check=True)
            builds["--small, as a " + form] = (work / form / "bin/nats-server" if form == "directory" else work / form, work / form)
        (work / "hub.conf").write_text(f'listen: "127.0.0.1:-1"\nleafnodes {{ listen: "127.0.0.1:{hub_port}" }}\n')
        hub = ServerProcess(str(work / "hub.log"))
        hub.launch([str(arguments.reference), "-c", str(work / "hub.conf")])
        stack.callback(hub.stop)
        hub.await_start()
        if arguments.flash:
            flash({f"{name}, sync_interval {interval}": stack.enter_context(running(program, work, hub_port, f'sync_interval: "{interval}"'))
                   for name, (program, _) in builds.items() for interval in ("always", "2m")}, arguments.flash)
            return
        rounds: dict[str, list[dict[str, float]]] = {name: [] for name in builds}
        for _ in range(arguments.rounds):
            for name, (program, installed) in builds.items():
                with running(program, work, hub_port) as device:
                    rounds[name].append(footprint(device, installed))
    print("| | " + " | ".join(rounds) + " |\n|---" + "|---" * len(rounds) + "|")
    for figure in rounds["nats-server"][0]:
        print(f"| {figure} | " + " | ".join(f"{statistics.median(each[figure] for each in results):,.0f}" for results in rounds.values()) + " |")


if __name__ == "__main__":
    main()
