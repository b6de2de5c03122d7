"""While a bucket does not answer, a request for an archived message waits. Requests that need only local messages go on."""
# case: gate=release seconds=21 cpu=7

import threading
import time

from archive_mock_lib import EVERYTHING, Bucket, Single, archived, direct, fill
from cluster_lib import problem
from peer import check, done
from s3_mock_lib import Request

answering = threading.Event()


def hang(_: Request) -> None:
    answering.wait(120)


bucket = Bucket()
one = Single(bucket.archive())
js = one.js
js.stream("KV", subjects=["kv.*"], allow_direct=True, max_msgs_per_subject=1, metadata=EVERYTHING)
js.stream("COUNT", subjects=["count.*"], allow_msg_counter=True, metadata=EVERYTHING)
fill(js, "kv.old", 1)
js.ask("count.old", "", {"Nats-Incr": "+1"})
check("the old key and the old counter are archived", archived(js, "KV") and archived(js, "COUNT"))
for name in ("KV", "COUNT"):
    js.edit(name, metadata={"natrium.archive": "cold", "natrium.local_age": "24h"})
one.stop()
one.start()
js, other = one.js, one.client()
fill(js, "kv.new", 1)

bucket.before = hang
check("a get of the old key waits", (seen := direct(js, "KV", "kv.old", 1)) != "ok", seen)
check("another client gets the new key", (seen := direct(other, "KV", "kv.new", 10)) == "ok", seen)
check("the same client gets the new key", (seen := direct(js, "KV", "kv.new", 10)) == "ok", seen)
js.post("count.old", "", {"Nats-Incr": "+1"})
time.sleep(1)
check("another client increments a new counter", not (seen := problem(other.ask("count.new", "", {"Nats-Incr": "+1"}, 10))), seen)
answering.set()
done()
