"""A name in --streams that matches nothing is reported before the clients are sent to the target."""
# case: gate=release seconds=9 cpu=3 needs=reference

from move_lib import Move
from peer import check, done

move = Move()
old, new = move.clients()
old.stream("ORDERS", subjects=["orders"])
old.stream("KV_settings", subjects=["$KV.settings.>"])
code, said = move.run("switch", "--streams", "ORDERS,settings")
check("the switch is refused with the right name", code == 1 and "write KV_settings" in said and not new.api("STREAM.NAMES")["streams"], said)
done()
