"""A message that is due by its TTL and by max_age at once takes no other message of its subject with it."""
# case: gate=always seconds=26 cpu=24

from functools import partial

from cluster_lib import Worker
from load_lib import setups
from parity_lib import SECOND, until
from peer import check, done

KEYS = 40


def state(js: Worker) -> tuple[int, int]:
    found = js.state("S")
    return found["messages"], found["last_seq"]


for setup in setups():
    js = setup.client()
    setup.create("S", subjects=["key.*"], max_age=2 * SECOND, allow_msg_ttl=True, subject_delete_marker_ttl=2 * SECOND)
    lasting = []
    for key in range(KEYS):
        js.pub(f"key.{key}", "short-lived", headers={"Nats-TTL": "2s"})
        lasting.append(js.ask(f"key.{key}", "lasting", {"Nats-TTL": "never"})["seq"])
    check("half expire, without a marker", (seen := until(partial(state, js), (KEYS, 2 * KEYS))) == (KEYS, 2 * KEYS), seen)
    gone = [seq for seq in lasting if "message" not in js.api("STREAM.MSG.GET.S", {"seq": seq})]
    check("the messages that never expire are there", not gone, gone)
done()
