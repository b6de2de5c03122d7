"""A hub sources and mirrors a busy device. Each reading arrives once through an undo, a kill after the decision, and a revert."""
# case: gate=release seconds=231 cpu=74 needs=reference

import signal

from cluster_lib import Worker
from move_lib import HUB, REFERENCE, Move, interrupt, is_fenced, leaf, payloads, publishing
from parity_lib import until
from peer import check, done

HISTORY = 2000
move = Move(base=HUB)
old, new = move.clients()
site = leaf(move.origin, exe=REFERENCE)
Worker(site, None).stream("READINGS", subjects=["readings"])
Worker(site, None).fill_stream("readings", HISTORY)
old.insist("$JS.site.API.INFO")
old.stream("BILLS", sources=[{"name": "RELAY"}])
# Without consumers it keeps no message, and so no header that has its position.
old.stream("ALL", subjects=["local"], retention="interest", sources=[{"name": "READINGS", "external": {"api": "$JS.site.API"}}])
old.stream("RELAY", subjects=["relay"], sources=[{"name": "READINGS", "external": {"api": "$JS.site.API"}}])
old.stream("MIRROR", mirror={"name": "READINGS", "external": {"api": "$JS.site.API"}})
old.stream("SECOND", mirror={"name": "MIRROR"})
old.stream("LAST", sources=[{"name": "SECOND"}])
with publishing(Worker(site, None), "readings"):
    interrupt(move.begin("switch"), lambda: is_fenced(old, "RELAY"))
    interrupt(move.begin("switch"), lambda: "sources" not in old.api("STREAM.INFO.RELAY")["config"], signal.SIGKILL)
    code, said = move.run("switch")
check("the switch succeeds", code == 0, said)
readings = payloads(Worker(site, None), "READINGS")


def compare(side: str, js: Worker) -> None:
    until(lambda: all(js.state(name)["last_seq"] >= len(readings) for name in ("ALL", "BILLS", "LAST")), True, 90)
    for name in ("RELAY", "BILLS", "LAST"):
        check(f"{name} has each reading once at the {side}", payloads(js, name) == readings, f"{js.state(name)['messages']} of {len(readings)}")
    check("ALL skips none, and does not start over", len(readings) <= (last := js.state("ALL")["last_seq"]) < len(readings) + HISTORY, last)


site = leaf(move.target, site, exe=REFERENCE)
compare("target", new)
leaf(move.origin, site, exe=REFERENCE)
old.insist("$JS.site.API.INFO")
code, said = move.run("revert", "--accept-loss", "*")
check("revert succeeds", code == 0, said)
compare("origin", old)
done()
