"""Two domains have streams and consumers of the same names. Permissions and exports that name them hold. Natrium only."""
# case: gate=release seconds=30 cpu=25

from peer import check, done
from topology_lib import SECOND, Sites, count, inbox, pull, until

ACCOUNTS = """accounts {
  APP {
    jetstream: enabled
    exports: [{service: "$JS.ACK.JOBS.work.>"}]
    users: [
      {user: app, password: p}
      {user: worker, password: p, permissions: {publish: ["$JS.API.>", "$JS.ACK.JOBS.work.>", "$JS.FC.JOBS.push.*"]}}
      {user: reader, password: p, permissions: {publish: {deny: "$JS.ACK.JOBS.>"}}}
    ]
  }
  GUEST { users: [{user: guest, password: p}], imports: [{service: {account: APP, subject: "$JS.ACK.JOBS.work.>"}}] }
  SYS { users: [{user: sys, password: p}] }
}
system_account: SYS
"""
WEST = "$JS.west.API"
logins = {name: {"user": name, "pass": "p"} for name in ("app", "worker", "reader", "guest", "sys")}
sites = Sites({"east": "a", "west": "x"}, ACCOUNTS, logins, start=False, jetstream=lambda name: "domain: " + sites.site(name))
sites.start(*"ax")
east, west = sites.client("a"), sites.client("x")
worker, reader, guest = (sites.client("a", name) for name in ("worker", "reader", "guest"))

# A mirror has the sequences and the times of its origin, so all numbers in the subjects are equal.
west.stream("JOBS", subjects=["jobs"])
west.fill_stream("jobs", 200, 20_000)
east.stream("JOBS", mirror={"name": "JOBS", "external": {"api": WEST}})
check("the mirror is complete", until(lambda: count(east, "JOBS"), 200, 30) == 200)
for js in (east, west):
    js.stream("DEAD")
    js.consumer("JOBS", "work", ack_policy="all")
    js.consumer("JOBS", "picky", metadata={"natrium.dead_letter": "DEAD"})


def floors(consumer: str = "work") -> list[int]:
    """Those of east and west. Each request follows what the other side has sent through the gateway."""
    return [js.insist(f"{api}.CONSUMER.INFO.JOBS.{consumer}")["ack_floor"]["stream_seq"] for js, api in ((west, "$JS.east.API"), (east, WEST))]


check("nothing is acknowledged", floors() == [0, 0])
here, there = pull(worker, "JOBS", "work", 9), pull(east, "JOBS", "work", 9, WEST)
for what, client, job, wanted in (("a restricted worker, at home", worker, here[1], [2, 0]), ("a restricted worker, abroad", worker, there[3], [2, 4]),
                                  ("an importer, at home", guest, here[5], [6, 4]), ("an importer, abroad", guest, there[7], [6, 8])):
    answers = client.take(sent := client.post(job["reply"], "+ACK")) + client.take(sent, 1, 0.3)
    check(what + " gets one answer, from the job's consumer", (len(answers), floors()) == (1, wanted), (job["reply"], floors()))
reader.pub(here[8]["reply"], "+ACK")
check("a deny holds", "Permissions Violation" in str(reader.flush()) and floors() == [6, 8])

pull(west, "JOBS", "picky", 1)
east.ack(pull(east, "JOBS", "picky", 1)[0], "+TERM")
check("a dead letter settles only its own job", (seen := until(lambda: floors("picky"), [1, 0])) == [1, 0], seen)

for js, where in ((east, "at home"), (west, "abroad")):
    sid, received = worker.listen(to := inbox()), 0
    js.consumer("JOBS", "push", ack_policy="none", deliver_subject=to, flow_control=True, idle_heartbeat=60 * SECOND)
    while received < 200 and (got := worker.take(sid)):
        if got[0]["data"]:
            received += 1
        else:
            worker.pub(got[0]["reply"])
    check("a restricted worker answers flow control " + where, received == 200, received)
done()
