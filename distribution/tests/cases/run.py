#!/usr/bin/env python3
"""Runs the cases of this folder against a server executable. README.md tells how a case declares itself."""

import argparse
import contextlib
import fnmatch
import functools
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path

HERE = Path(__file__).resolve().parent
GATES = ("always", "release", "search")
OWN_NETWORK = ["unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "case"]
CORES = os.cpu_count() or 1
# The cases that run together may use this many cores on average. The rest is for their peaks.
MAX_LOAD = 0.7 * CORES
# The machine's slowness is measured as if cases had already used so many seconds of CPU time as declared.
CPU_TAKEN_ON_TRUST = 30.0


class Missing(Exception):
    """The machine lacks something that a case needs."""


class Case:
    def __init__(self, script: Path, *, gate: str, seconds: str, cpu: str, needs: str = "", part: str = "", args: str = "") -> None:
        if gate not in GATES:
            raise ValueError(f"the gate must be one of {', '.join(GATES)}")
        self.script, self.gate, self.args = script, gate, args.split()
        self.name = script.stem + (f":{part}" if part else "")
        self.needs = needs.split(",") if needs else []
        self.seconds = max(1, int(seconds))
        self.cpu = int(cpu)

    def load(self, slowness: float) -> float:
        """The cores that it uses on a machine that needs so many times its declared CPU time. Its waits stay as long."""
        if "idle" in self.needs:
            return float("inf")
        return slowness * self.cpu / (self.seconds + (slowness - 1) * min(self.cpu, self.seconds))

    def matches(self, pattern: str) -> bool:
        return pattern == self.gate or any(fnmatch.fnmatch(name, pattern) for name in (self.name, self.script.stem))


def discover() -> list[Case]:
    """All cases, the longest first."""
    cases = []
    for script in sorted(set(HERE.glob("*.py")) - {HERE / "run.py", HERE / "peer.py", *HERE.glob("*_lib.py")}):
        for line in re.findall(r"^# case: (.*)", script.read_text(encoding="utf-8"), re.MULTILINE) or [""]:
            try:
                cases.append(Case(script, **dict(word.split("=", 1) for word in shlex.split(line))))
            except (TypeError, ValueError) as error:
                sys.exit(f"FAILED {script.name} needs a line like '# case: gate=release seconds=20 cpu=8': {error}")
    return sorted(cases, key=lambda case: -case.seconds)


def output_of(script: str, *arguments: str) -> str:
    return subprocess.check_output([HERE.parent / script, *arguments], text=True).strip()


@functools.cache
def provide(need: str) -> dict[str, str]:
    """The variables that give a case what it needs. Raises Missing."""
    if need == "reference":
        if not os.environ.get("NATS_REFERENCE"):
            provide("go")
        try:
            return {"NATS_REFERENCE": output_of("rig/reference.sh")}
        except subprocess.CalledProcessError as error:
            raise Missing("nats-server, which could not be installed") from error
    if need.startswith("natrium-"):
        provide("git")
        if subprocess.run(["git", "-C", HERE, "rev-parse", "--is-shallow-repository"], capture_output=True).stdout != b"false\n":
            raise Missing(f"the git history, to build {need}")
        return {"NATRIUM_OLD": output_of("compatibility/build-release.sh", need.removeprefix("natrium-")) + "/home/bin/nats-server"}
    if need == "root":
        is_present = os.geteuid() == 0
    else:
        is_present = need in ("idle", "network") or bool(os.environ.get(need) if need.isupper() else shutil.which(need))
    if not is_present:
        raise Missing(need)
    return {}


@functools.cache
def can_isolate() -> bool:
    return bool(shutil.which("unshare")) and subprocess.run([*OWN_NETWORK, "true"], capture_output=True).returncode == 0


class Run:
    """A running case. It has its own process group and, where possible, its own ports."""

    def __init__(self, case: Case, server: str, variables: dict[str, str]) -> None:
        self.case, self.start, self.cpu = case, time.monotonic(), 0.0
        self.output = tempfile.TemporaryFile("w+", errors="replace")
        limit = os.environ.get("CASE_SECONDS", str(max(300, 4 * case.seconds)))
        wrapper = OWN_NETWORK if "network" not in case.needs and can_isolate() else []
        arguments = [variables.get(word, word) for word in case.args]
        self.state = tempfile.TemporaryDirectory()  # for servers without store_dir
        variables = {**variables, "XDG_STATE_HOME": self.state.name}
        self.process = subprocess.Popen(
            [*wrapper, "timeout", "--verbose", "--kill-after=10", limit, sys.executable, "-Bu", case.script, server, *arguments],
            stdin=subprocess.DEVNULL, stdout=self.output, stderr=self.output, env={**os.environ, **variables}, start_new_session=True)

    def has_ended(self) -> bool:
        pid, status, usage = os.wait4(self.process.pid, os.WNOHANG)
        if pid:
            self.process.returncode, self.cpu = os.waitstatus_to_exitcode(status), usage.ru_utime + usage.ru_stime
            self.signal(signal.SIGKILL)  # whatever it has left behind
            self.state.cleanup()
        return bool(pid)

    def signal(self, how: int) -> None:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, how)

    def report(self) -> str:
        outcome = "FAILED" if self.process.returncode else "ok"
        print(f"{outcome:7} {self.case.name} seconds={time.monotonic() - self.start:.0f} cpu={self.cpu:.0f}", flush=True)
        with self.output:
            if self.process.returncode:
                self.output.seek(0)
                print(self.output.read(), flush=True)
        return outcome


def run_all(cases: list[Case], server: str, jobs: int) -> Counter[str]:
    outcomes: Counter[str] = Counter()
    waiting = {}
    for case in cases:
        try:
            waiting[case] = {name: value for need in case.needs for name, value in provide(need).items()}
        except Missing as missing:
            print(f"not tried {case.name}: needs {missing}", flush=True)
            outcomes["skipped"] += 1
    running: list[Run] = []
    used_cpu = declared_cpu = CPU_TAKEN_ON_TRUST
    try:
        while waiting or running:
            slowness = max(1, used_cpu / declared_cpu)
            for case in list(waiting):
                load = case.load(slowness) + sum(run.case.load(slowness) for run in running)
                if not running or (len(running) < jobs and load <= MAX_LOAD):
                    running.append(Run(case, server, waiting.pop(case)))
            time.sleep(0.1)
            for run in [run for run in running if run.has_ended()]:
                running.remove(run)
                used_cpu, declared_cpu = used_cpu + run.cpu, declared_cpu + run.case.cpu
                outcomes[run.report()] += 1
    finally:
        for run in running:
            run.signal(signal.SIGTERM)
    return outcomes


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", type=os.path.abspath)
    parser.add_argument("patterns", nargs="*", default=["*"], help="names of cases, with wildcards, or of gates (default: all)")
    parser.add_argument("--share", nargs=2, type=int, default=(0, 1), metavar=("TURN", "SHARES"), help="only one of so many shares of similar length")
    parser.add_argument("--jobs", type=int, help="the most cases at a time (default: one more than cores, or 1 without network namespaces)")
    parser.add_argument("--list", action="store_true", help="print the names, and run nothing")
    parser.add_argument("--needs", action="store_true", help="print what the cases need, and run nothing")
    options = parser.parse_intermixed_args()
    known, (turn, shares) = discover(), options.share
    if shares < 1:
        parser.error("SHARES must be positive")
    for pattern in options.patterns:
        if not any(case.matches(pattern) for case in known):
            parser.error(f"no case matches {pattern}")
    cases = [case for case in known if any(map(case.matches, options.patterns))][turn % shares::shares]
    if options.list:
        print(*(case.name for case in cases), sep="\n")
        return 0
    if options.needs:
        print(*sorted({need for case in cases for need in case.needs}))
        return 0
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    outcomes = run_all(cases, options.server, options.jobs or (CORES + 1 if can_isolate() else 1))
    print(f"{outcomes['ok']} passed, {outcomes['FAILED']} failed, {outcomes['skipped']} skipped")
    return 1 if outcomes["FAILED"] or not cases else 0


if __name__ == "__main__":
    sys.exit(main())
