"""An interest stream keeps no message that no consumer wants, also if the interest ends during publishes."""
# case: gate=release seconds=30 cpu=25

from functools import partial

from cluster_lib import Worker, problem
from load_lib import flood, setups
from parity_lib import until
from peer import check, done


def messages(js: Worker) -> object:
    return js.state("S").get("messages")


for setup in setups():
    js = setup.client()
    for change in ["deletion", "filter", "retention"] * 3:
        setup.create("S", subjects=["s.*"], retention="limits" if change == "retention" else "interest")
        js.consumer("S", "c", filter_subject="s.other" if change == "retention" else "s.a")
        with flood(setup, "PUB s.a 1\r\nx\r\n"):
            if change == "deletion":
                answer = js.api("CONSUMER.DELETE.S.c")
            elif change == "filter":
                answer = js.consumer("S", "c", filter_subject="s.other")
            else:
                answer = js.edit("S", retention="interest")
        assert not problem(answer), answer
        check(f"no message is left after the {change}", (left := until(partial(messages, js), 0)) == 0, left)
        js.api("STREAM.DELETE.S")
done()
