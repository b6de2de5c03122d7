"""Two accounts feed each other by imports and a source. An undone, a killed and a finished switch of both miss nothing."""
# case: gate=release seconds=210 cpu=62 needs=reference

import signal

from move_lib import Move, interrupt, is_fenced, payloads, publishing
from parity_lib import until
from peer import check, done

move = Move("""accounts {
  SHOP { jetstream: enabled, users: [{user: shop, password: p}]
    exports: [{stream: orders}, {service: "$JS.API.>", response_type: stream}, {service: "$JS.FC.>"}, {stream: "to.>"}]
    imports: [{stream: {account: BANK, subject: payments}, prefix: bank}, {stream: {account: BANK, subject: echo}, prefix: bank}] }
  BANK { jetstream: enabled, users: [{user: bank, password: p}], exports: [{stream: payments}, {stream: echo}]
    imports: [{stream: {account: SHOP, subject: orders}}, {service: {account: SHOP, subject: "$JS.API.>"}, to: "shop.API.>"},
      {service: {account: SHOP, subject: "$JS.FC.>"}}, {stream: {account: SHOP, subject: "to.>"}}] }
}""")
(old_shop, new_shop), (old_bank, new_bank) = move.clients("shop"), move.clients("bank")
old_shop.stream("ORDERS", subjects=["orders"], retention="interest")
old_shop.consumer("ORDERS", "idle")
old_shop.stream("TRAIL", subjects=["bank.payments"])
old_bank.stream("PAYMENTS", subjects=["payments"])
old_bank.stream("TRAIL", subjects=["orders"])
old_bank.stream("RELAY", subjects=["notes"], republish={"src": "notes", "dest": "echo"})
old_shop.stream("ECHO", subjects=["bank.echo"])
old_bank.stream("SOURCED", sources=[{"name": "ORDERS", "external": {"api": "shop.API", "deliver": "to"}}])
code, said = move.run("switch", user="bank")
check("alone, the source of an interest stream is refused", code == 1 and "SOURCED: misses" in said, said)
both = ["--importers", "TRAIL,ECHO", "--and", *move.sides("bank"), "--importers", "TRAIL,RELAY"]
with publishing(move.clients("shop")[0], "orders"), publishing(move.clients("bank")[0], "payments"):
    said = interrupt(move.begin("switch", *both, user="shop"), lambda: is_fenced(old_bank, "TRAIL"))
    if "Switched" not in said:  # or the signal came too late
        check("a signal undoes the fence of both", not is_fenced(old_shop, "ORDERS") and not is_fenced(old_bank, "TRAIL"), said)
        interrupt(move.begin("switch", *both, user="shop"), lambda: is_fenced(old_bank, "PAYMENTS"), signal.SIGKILL)
        code, said = move.run("abort", user="bank")
        check("one account cannot abort alone", code == 1 and "SHOP, BANK" in said, said)
    with publishing(move.clients("shop")[1], "orders"), publishing(move.clients("bank")[0], "notes"):
        code, said = move.run("switch", *both, user="shop")
check("the switch succeeds", code == 0, said)
for sender, stream, receiver in ((new_shop, "ORDERS", new_bank), (new_bank, "PAYMENTS", new_shop)):
    sent, trail = payloads(sender, stream), iter(payloads(receiver, "TRAIL"))
    check(f"the importer has all of {stream}, in order", sent and all(each in trail for each in sent), len(sent))
check("an importer that republishes closes before the others", payloads(new_shop, "ECHO") == payloads(new_bank, "RELAY") != [], said)
check("the source has each order once", until(lambda: payloads(new_bank, "SOURCED") == payloads(new_shop, "ORDERS"), True, 30))
done()
