"""nats-server leaves the ack floor below a message that has reached max_deliver. The consumer has nothing pending,
so it must get nothing after a migration."""
# case: gate=release seconds=24 cpu=5 needs=reference

from move_lib import Move
from parity_lib import SECOND
from peer import check, done

move = Move()
old, new = move.clients()
old.stream("MAILS")
old.fill_stream("MAILS", 20)
old.consumer("MAILS", "sender", max_deliver=1, ack_wait=3 * SECOND)
for message in old.fetch("MAILS", "sender", 20, 10)[1:]:
    old.ack(message)
old.fetch("MAILS", "sender", 1, 5)
info = old.info_of("MAILS", "sender")
check("nothing is pending at the origin", info["num_ack_pending"] == info["num_pending"] == 0)
code, said = move.run("switch")
check("the switch succeeds", code == 0, said)
check("no message is delivered again", not (again := new.fetch("MAILS", "sender", 50, 4)), len(again))
done()
