"""Each further client, link, account, stream or consumer that has been used holds at most 2 KiB that the memory budget does not count. Natrium only."""
# case: gate=always seconds=170 cpu=110 needs=jcmd part=short args="short"
# case: gate=release seconds=600 cpu=300 needs=jcmd,openssl part=2-clients args="clients tls accounts"
# case: gate=release seconds=600 cpu=300 needs=jcmd part=2-links args="mqtt leaves routes"
# case: gate=release seconds=700 cpu=350 needs=jcmd part=2-streams args="streams consumers replicas"
# case: gate=release seconds=1100 cpu=300 needs=jcmd,openssl part=64-clients args="clients tls accounts --processors 64"
# case: gate=release seconds=1100 cpu=300 needs=jcmd part=64-links args="mqtt leaves routes --processors 64"
# case: gate=release seconds=1100 cpu=300 needs=jcmd part=64-streams args="streams consumers replicas --processors 64"

import argparse
import copy
import traceback

from edge_lib import complaints
from heap_lib import many_sockets
from heap_scenarios_lib import SCENARIOS, SITES, Site
from heap_slope_lib import UPKEEP, Slope
from peer import check, done, note

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("server")
parser.add_argument("names", nargs="*", help=f"sites ({', '.join(SITES)}) or scenarios ({', '.join(each.name for each in SCENARIOS)})")
parser.add_argument("--processors", type=int, default=2, help="how many the JVM announces")
parser.add_argument("--instances", type=int, default=64, help="how many are added each time; at least as many as processors, to reach each loop")
parser.add_argument("--patience", type=float, default=3 * UPKEEP + 1, help="seconds in which the server may give back idle memory")
given = parser.parse_intermixed_args()
if unknown := set(given.names) - {*SITES, *(each.name for each in SCENARIOS)}:
    parser.error(f"unknown: {', '.join(unknown)}")
many_sockets()

for name in SITES:
    chosen = [each for each in SCENARIOS if name in each.sites and (name in given.names or name == each.sites[0] and each.name in (given.names or [each.name]))]
    if chosen:
        with Site(name, given.processors) as site:
            try:
                Slope(site, max(given.instances, given.processors), given.patience).run([copy.copy(each).begin(site) for each in chosen])
            except (AssertionError, EOFError, OSError):
                check(f"{name}: the server serves every instance", False, traceback.format_exc())
                note("its log", complaints(site.server)[-5:])
done()
