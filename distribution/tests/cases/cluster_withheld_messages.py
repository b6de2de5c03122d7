"""Consumers pass over the messages that their user may not read, with one replica and with three, and their info names no hidden key. Natrium only."""
# case: gate=release seconds=77 cpu=24

import json

from cluster_lib import Cluster, sequences, until
from peer import check, done
from reads_lib import ACCOUNTS, OPTION, User, allowed, same

cluster = Cluster((ACCOUNTS % OPTION).replace('"own.>"', '"own.>", "_PULL.>"'))
admin = User(cluster.running["a"], "app")
for replicas in (1, 3):
    stream = f"R{replicas}"
    allowed("the stream", admin.stream(stream, subjects=["users.>"], num_replicas=replicas))
    for name in ("bob", "bob", "bob", "alice", "alice"):
        admin.put(f"users.{name}.x", "of " + name)
    allowed("it now listens to a readable subject", admin.edit(stream, subjects=["shared." + stream]))
    leader = admin.leader(stream)
    for at in (leader, cluster.other(leader)):
        where, alice = f"{stream}, at {'the leader' if at == leader else 'another server'}", User(cluster.running[at], "alice")
        for acks in ("explicit", "none"):
            alice.consumer(stream, acks + at, ack_policy=acks, max_ack_pending=2 if acks == "explicit" else 0)
            same(f"{where}: pulls of one, {acks}", [sequences(alice.fetch(stream, acks + at, 1, 5)) for _ in range(2)], [[4], [5]])
            same("nothing is left", alice.info_of(stream, acks + at)["num_pending"], 0)
        sid = alice.listen(f"own.{stream}.{at}")
        alice.consumer(stream, "push" + at, deliver_subject=f"own.{stream}.{at}")
        same(f"{where}: a push consumer", [each["data"] for each in alice.take(sid, 2)], [b"of alice"] * 2)
        alice.consumer(stream, "keys" + at, metadata={"natrium.order_by": "subject"})
        same(f"{where}: in the order of keys", sequences(alice.fetch(stream, "keys" + at, 2)), [4])
        alice.pull(stream, "keys" + at, batch=1)
        same("the administrator sees Bob's key twice", until(lambda s=stream, c="keys" + at: json.dumps(admin.info_of(s, c)).count("users.bob.x"), 2), 2)
        shown = json.dumps([alice.info_of(stream, "keys" + at), alice.api("CONSUMER.LIST." + stream)])
        check("Alice sees only her own", "users.alice.x" in shown and "users.bob" not in shown)
done()
