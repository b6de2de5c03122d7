"""Account limits apply to a whole atomic batch, a trace-only message is missing from it, and a removal acknowledges nothing else."""
# case: gate=release seconds=19 cpu=3

from cluster_lib import Worker, problem, sequences
from parity_lib import single, until
from peer import check, done


def part(batch: str, number: int, last: bool = False) -> dict[str, str]:
    return {"Nats-Batch-Id": batch, "Nats-Batch-Sequence": str(number), **({"Nats-Batch-Commit": "1"} if last else {})}


with single("accounts { A { jetstream { max_file: 2000 }, users: [{user: a, password: p}] } }") as server:
    js = Worker(server, {"user": "a", "pass": "p"})
    js.stream("S", subjects=["s.*"], allow_atomic=True)
    said = [problem(js.ask("s.a", "x" * 700, part("large", number, number == 3))) for number in (1, 2, 3)][-1]
    check("a batch over the account's limit stores nothing", said.startswith("10002") and js.state("S")["messages"] == 0, said)
    js.ask("s.a", "x", part("traced", 1))
    js.pub("s.a", "x", None, {**part("traced", 2), "Nats-Trace-Dest": "trace", "Nats-Trace-Only": "true"})
    said = problem(js.ask("s.a", "x", part("traced", 3, True)))
    check("a batch with a trace-only message is incomplete", said.startswith("10176") and js.state("S")["messages"] == 0, said)

    js.consumer("S", "all", ack_policy="all")
    for key in "abcd":
        js.put("s." + key)
    first = js.fetch("S", "all", 4)[0]
    js.api("STREAM.MSG.DELETE.S", {"seq": 2})
    js.api("STREAM.PURGE.S", {"filter": "s.c"})
    check("removed messages alone stop being pending", until(lambda: js.info_of("S", "all")["num_ack_pending"], 2) == 2)
    js.ack(first, "-NAK")
    check("the earlier one is delivered again", sequences(js.fetch("S", "all", 1)) == [1])
done()
