"""Clients of another server than the leader's, also behind a service import, are treated as those of the leader's server are."""
# case: gate=release seconds=30 cpu=25

import json
import time

from cluster_lib import SECOND, Cluster, problem, sequences, until
from peer import check, done

ACCOUNTS = """accounts {
  APP { jetstream: enabled, users: [{user: app, password: p}],
        exports: [{service: "$JS.API.>", response_type: stream}, {service: "rows", response_type: stream}] }
  GUEST { users: [{user: guest, password: p}],
          imports: [{service: {account: APP, subject: "$JS.API.>"}, to: "js.>"}, {service: {account: APP, subject: "rows"}}] }
  SYS { users: [{user: sys, password: p}] }
}
system_account: SYS
"""
cluster = Cluster(ACCOUNTS, logins={name: {"user": name, "pass": "p"} for name in ("app", "guest", "sys")})
js, guest = cluster.client("a"), cluster.client("a", "guest")
js.stream("ROWS", subjects=["rows"], num_replicas=3, allow_batched=True, allow_atomic=True)
js.consumer("ROWS", "once", max_deliver=1, max_ack_pending=80)
js.lead("c", "ROWS")
js.lead("c", "ROWS", "once")

sid = guest.listen("gone")
guest.flush()
time.sleep(0.5)
guest.pub("js.CONSUMER.MSG.NEXT.ROWS.once", json.dumps({"batch": 1, "expires": 60 * SECOND}), "gone")
check("the pull of the guest waits", until(lambda: js.info_of("ROWS", "once")["num_waiting"], 1) == 1)
guest.send(f"UNSUB {sid}\r\n")
guest.flush()
time.sleep(0.5)
check("a publish through the import is stored", guest.ask("rows", "row").get("seq") == 1)
check("the message is kept for the next worker", (got := sequences(js.fetch("ROWS", "once", 1))) == [1], got)
check("it has no headers", "hdrs" not in js.api("STREAM.MSG.GET.ROWS", {"seq": 1})["message"])

sid = guest.listen("answers.>")
for sequence, operation in ((1, 0), (2, 1), (3, 2)):
    guest.pub("rows", "row", f"answers.fast.10.fail.{sequence}.{operation}.$FI")
answers = [json.loads(message["data"]) for message in guest.take(sid, 2, 5)]
check("a fast batch is committed", any((each.get("batch"), each.get("count")) == ("fast", 3) for each in answers), answers)
guest.ask("rows", "row", {"Nats-Batch-Id": "atomic", "Nats-Batch-Sequence": 1})
answer = guest.ask("rows", "row", {"Nats-Batch-Id": "atomic", "Nats-Batch-Sequence": 2, "Nats-Batch-Commit": 1})
check("an atomic batch is committed", (answer.get("batch"), answer.get("count")) == ("atomic", 2), answer)

onlooker = cluster.client("a")
onlooker.listen("out.>")
onlooker.flush()
js.consumer("ROWS", "push", deliver_subject="out.push", ack_policy="none")
js.lead("c", "ROWS", "push")
time.sleep(1)
check("a wildcard gets no push consumer going", js.info_of("ROWS", "push")["num_pending"] == 6)
check("a worker beside it on the same server does", len(js.take(js.listen("out.push"), 6)) == 6)

refused = problem(js.edit("ROWS", consumer_limits={"max_ack_pending": 20}))
check("consumer_limits below a consumer are rejected", refused == "10069 change to limits violates consumers: once", refused)
check("those above it are taken", not problem(js.edit("ROWS", consumer_limits={"max_ack_pending": 80})))
done()
