"""After a switch a worker gets only what the origin would give it."""
# case: gate=always seconds=25 cpu=6 needs=reference

import time

from move_lib import Move
from parity_lib import SECOND
from peer import check, done

move = Move()
old, new = move.clients()
old.stream("ORDERS", subjects=["orders"])
old.stream("JOBS", subjects=["jobs"], retention="workqueue")
old.fill_stream("orders", 900)
old.fill_stream("jobs", 50)
old.consumer("ORDERS", "billing", ack_wait=3600 * SECOND)
old.consumer("JOBS", "reminders")
for order in old.fetch("ORDERS", "billing", 900, 10):
    if order["seq"] != 3:
        old.ack(order)
for job in old.fetch("JOBS", "reminders", 50, 10):
    old.ack(job, '-NAK {"delay": %d}' % (86400 * SECOND))
time.sleep(1)
check("the origin delivers nothing now", not old.fetch("ORDERS", "billing") and not old.fetch("JOBS", "reminders"))
code, said = move.run("switch")
check("switch succeeds", code == 0, said)
again, early = len(new.drain("ORDERS", "billing")), len(new.drain("JOBS", "reminders"))
check("one open order does not repeat the acknowledged ones", again <= 1, f"{again} delivered")
check("jobs that were put off for a day do not run now", early == 0, f"{early} delivered")
done()
