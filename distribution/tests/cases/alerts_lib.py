"""What the cases alerts_* share: a Prometheus on 127.0.0.1 with the rules of the distribution under test. Not a case."""

import atexit
import json
import re
import shutil
import sys
import tempfile
import time
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

import peer
from cluster_lib import Worker, port, problem, until
from peer import check, done
from rig import http_get

SHIPPED = Path(sys.argv[1]).resolve().parent.parent / "monitoring"
PATIENCE = 90


def tool(name: str) -> str:
    return shutil.which(name) or sys.exit(f"this case needs {name} in PATH")


def must(answer: dict[str, Any]) -> None:
    if problem(answer):
        raise RuntimeError(problem(answer))


def hastened(rules: str, minute: int, election: int) -> str:
    """The rules with waits of at most `minute` seconds and short windows. Thresholds stay as they are."""
    rules = re.sub(r"for: (\d+)s", lambda found: f"for: {int(found[1]) * minute * 1000 // 60}ms", rules)
    rules = rules.replace("time() - 3600", "time() - 30")
    rules = re.sub(r"(unclean_election.*time\(\)) - 30", rf"\1 - {election}", rules)
    # A consumer counts as at risk for a minute after a loss, and this window must still outlast that.
    rules = re.sub(r"(missed_messages.*)\[\d+m]", r"\1[70s]", rules)
    return re.sub(r"\[\d+m]", "[8s]", re.sub(r"for: \d+m\b", f"for: {minute}s", rules))


class Single(peer.Server):
    """A server with monitoring, which ends with the case."""

    def __init__(self, config: str, **options: Any) -> None:
        self.http = port()
        self.listeners = f'listen: "127.0.0.1:@PORT@"\nhttp: "127.0.0.1:{self.http}"\n'
        super().__init__(self.listeners + config, port=port(), ready=False, **options)
        atexit.register(self.kill)
        self.await_start(PATIENCE)

    def client(self, user: str | None = None) -> Worker:
        return Worker(self, {"user": user, "pass": "p"} if user else None)


class Prometheus(peer.ServerProcess):
    """Scrapes monitoring ports as the job nats.

    election: the seconds for which an unclean election is an alert.
    strict: no other alert may fire even for a moment, which with shortened waits needs a machine that does not stall.
    own_disk: the stores are not on the machine's disk, whose free space is not the business of a case.
    """

    def __init__(self, ports: Iterable[int], *, minute: int = 2, election: int = 30, strict: bool = True, own_disk: bool = False) -> None:
        self.folder, self.port = Path(tempfile.mkdtemp(prefix="prometheus-")), port()
        self.strict, self.ignored = strict, "" if own_disk else "NatriumDiskFilling"
        self.expected: list[str] = []
        super().__init__(str(self.folder / "log"))
        self.write_rules(minute, election)
        self.configure(ports)
        self.launch([tool("prometheus"), f"--config.file={self.folder}/prometheus.yml", f"--storage.tsdb.path={self.folder}/data",
                     f"--web.listen-address=127.0.0.1:{self.port}"])
        atexit.register(self.kill)
        self.await_start(PATIENCE)
        self.await_targets()
        self.clear("at the start")

    def write_rules(self, minute: int, election: int) -> None:
        (self.folder / "alerts.yml").write_text(hastened((SHIPPED / "alerts.yml").read_text(), minute, election))

    def configure(self, ports: Iterable[int]) -> None:
        self.targets = [f"127.0.0.1:{each}" for each in ports]
        (self.folder / "prometheus.yml").write_text(json.dumps({
            # The interval is also the time that a scrape may take.
            "global": {"scrape_interval": "1s" if self.strict else "3s", "evaluation_interval": "500ms"},
            "rule_files": ["alerts.yml"],
            "scrape_configs": [{"job_name": "nats", "static_configs": [{"targets": self.targets}]}]}))

    def await_targets(self) -> None:
        # A cold server can miss its first scrapes, and the alert on that lasts until the next evaluation.
        scraped = 'instance:natrium_server:info and on (instance) up == 1 unless on (instance) ALERTS{alertname="NatriumServerDown"}'
        if not until(lambda: len(self.query(scraped)) == len(self.targets), True, PATIENCE):
            raise RuntimeError(f"not all servers are scraped: {self.get('targets')}")

    def get(self, path: str, parameters: Mapping[str, object] | None = None) -> Any:
        answer = json.loads(http_get(self.port, f"/api/v1/{path}?{urlencode(parameters or {})}", PATIENCE)[1])
        if answer["status"] != "success":
            raise RuntimeError(f"{parameters}: {answer}")
        return answer["data"]

    def query(self, expression: str) -> list[dict[str, Any]]:
        return self.get("query", {"query": expression})["result"]

    def fires(self, cause: str, name: str, **labels: str) -> None:
        """Waits until this alert fires once, and no other fires or is pending."""
        self._await(cause, [{"alertname": name, **labels}])

    def clear(self, remedy: str) -> None:
        self._await(remedy, [])

    def _await(self, what: str, wanted: list[dict[str, str]]) -> None:
        before, self.expected = self.expected, [each["alertname"] for each in wanted]
        fired, end = set(), time.monotonic() + PATIENCE
        while True:
            alerts = [each for each in self.get("alerts")["alerts"] if each["labels"]["alertname"] != self.ignored]
            firing = [each["labels"] for each in alerts if each["state"] == "firing"]
            fired.update(each["alertname"] for each in firing)
            is_reached = len(alerts) == len(firing) == len(wanted) and all(one.items() <= seen.items() for one, seen in zip(wanted, firing, strict=True))
            if is_reached or time.monotonic() > end:
                break
            time.sleep(0.2)
        if not check(f"{what}: {''.join(self.expected) or 'no alert'}", is_reached, "; ".join(each["annotations"]["summary"] for each in alerts)):
            done()
        if self.strict and (others := fired.difference(before, self.expected)):
            check("no other alert fired meanwhile", False, others)
        if errors := [rule["lastError"] for group in self.get("rules")["groups"] for rule in group["rules"] if rule.get("lastError")]:
            check("all rules evaluate", False, errors)
