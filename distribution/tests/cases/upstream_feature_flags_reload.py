"""A reload may change feature_flags, and consumers that exist follow js_ack_fc_v2 at once."""
# case: gate=release seconds=10 cpu=8

from edge_lib import complaints
from parity_lib import SINGLE, Js, single
from peer import check, done

with single("feature_flags { js_ack_fc_v2: true }") as server:
    js = Js(server)
    js.stream("S")
    js.consumer("S", "c")
    js.ask("S", "1")
    js.ask("S", "2")
    first = js.take(js.pull("S", "c", batch=1))[0]["reply"]
    server.write("server.conf", SINGLE + "feature_flags { js_ack_fc_v2: false }")
    reloaded = server.reload()
    if check("the reload is accepted", reloaded, "" if reloaded else "".join(complaints(server)[-1:])):
        second = js.take(js.pull("S", "c", batch=1))[0]["reply"]
        check("the consumer changes the form of its reply subjects", (len(first.split(".")), len(second.split("."))) == (11, 9), second)
        js.ask(first, "+ACK")
        js.ask(second, "+ACK")
        check("both forms acknowledge", js.api("CONSUMER.INFO.S.c")["num_ack_pending"] == 0)
done()
