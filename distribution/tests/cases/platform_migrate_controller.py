"""NACK's control loop gives a fenced stream its subjects back, by the update that this case sends. The command warns before and after."""
# case: gate=release seconds=20 cpu=6 needs=reference

from cluster_lib import Worker
from move_lib import Move, warns
from peer import check, done

move = Move()
nack = Worker(move.origin, {"name": "jetstream-controller"})
nack.stream("ORDERS", subjects=["orders"])
nack.put("orders", "before")
code, said = move.run("switch")
check("the switch succeeds, and names the controller", code == 0 and warns(said, "NACK is connected"), said)
nack.edit("ORDERS", subjects=["orders"])
nack.put("orders", "from a client that has not moved yet")
code, said = move.run("status")
check("status reports the fence and the message", code == 1 and warns(said, "fence was lifted") and warns(said, "ORDERS: misses 1 message"), said)
done()
