"""A standby reports its own age, its alert fires when `migrate follow` has died, and a takeover clears it."""
# case: gate=search seconds=80 cpu=12 needs=idle,prometheus

import atexit
import json
import subprocess
import sys
from pathlib import Path

from alerts_lib import PATIENCE, Prometheus, Single, must
from cluster_lib import until
from peer import check, done
from rig import http_get

# The closed consumer and the closed mirror must raise no alerts of their own.
CONFIG = """jetstream {
  store_dir: "@DIR@/store"
  streams: [{name: ORDERS, consumers: [{name: ship}]}, {name: MIRROR, mirror: {name: ORDERS}}]
}"""
MIGRATE = [str(Path(sys.argv[1]).with_name("natrium")), "migrate"]

origin, standby = Single(CONFIG), Single(CONFIG)
to = ["--to", f"127.0.0.1:{standby.port}"]
must(origin.client().put("ORDERS"))
prometheus = Prometheus([standby.http])
follow = subprocess.Popen([*MIGRATE, "follow", "--from", f"127.0.0.1:{origin.port}", *to])
atexit.register(follow.kill)

CURRENT = "natrium_standby_age_seconds < 30 and natrium_standby_incomplete_streams == 0"
check("the metrics show the age", until(lambda: len(prometheus.query(CURRENT)), 1, PATIENCE))
follow.kill()
prometheus.fires("follow has died", "NatriumStandbyStale", account="$G")

page = json.loads(http_get(standby.http, "/streamz?sort=attention", PATIENCE)[1])
check("the dashboard is told", [each["standby"].get("stale") for each in page["streams"] + page["standbys"]] == [True, True])
declared = json.loads(http_get(standby.http, "/varz", PATIENCE)[1])["declarations"]
check("the copies are as declared", not declared.get("problems"), declared)
check("status fails", subprocess.run([*MIGRATE, "status", "--max-lag", "30s", *to]).returncode == 1)
check("open succeeds", subprocess.run([*MIGRATE, "open", *to]).returncode == 0)
standby.client().drain("ORDERS", "ship")
prometheus.clear("the standby is open, and has a worker")
done()
