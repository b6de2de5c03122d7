"""Any later message on a schedule's subject ends the schedule, also one that another schedule delivers."""
# case: gate=rotation seconds=10 cpu=8

import time

from parity_lib import Js, single, until
from peer import check, done

with single() as server:
    js = Js(server)
    js.stream("PLAN", subjects=["plan.>"], allow_msg_schedules=True)

    def stored(subject: str) -> bool:
        return "message" in js.api("STREAM.MSG.GET.PLAN", {"last_by_subj": subject})

    plans = (("plan.late", 6, "plan.out"), ("plan.early", 2, "plan.late"), ("plan.plain", 6, "plan.other"), ("plan.kept", 7, "plan.done"))
    for subject, delay, target in plans:
        due = time.strftime("@at %Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + delay))
        assert "error" not in js.ask(subject, "x", {"Nats-Schedule": due, "Nats-Schedule-Target": target})
    js.ask("plan.plain", "x")
    assert until(lambda: stored("plan.done"), True, 15)
    time.sleep(1)
    check("a plain message on its subject ends a schedule", not stored("plan.other"))
    check("a message that another schedule delivers to its subject ends a schedule", not stored("plan.out"))
done()
