"""From three nats-servers to three servers, a stream keeps the identity by which sources know it, on every replica."""
# case: gate=release seconds=83 cpu=29 needs=reference

import subprocess
from typing import Any

from cluster_lib import LOGINS, Cluster, Worker
from move_lib import NATRIUM, REFERENCE
from peer import Server, check, done


class Origin(Cluster):
    def spawn(self, place: Any, config: str) -> Server:
        return Server(config, folder=place["dir"], port=place["port"], ready=False, exe=REFERENCE)


def identity(js: Worker) -> str:
    """The error for a source that expects another stream, which ends with this one's identity."""
    config = {"name": "probe", "deliver_subject": "nobody", "ack_policy": "none", "direct": True, "sourcing": True}
    answer = js.insist("$JS.API.CONSUMER.CREATE.S.probe", {"stream_name": "S", "config": config}, {"Nats-Stream-Identity": "other"})
    return str(answer["error"]["description"])


origin, target = Origin(), Cluster()
old = origin.client()
old.stream("S", num_replicas=3)
old.put("S")
wanted = identity(old)
check("the origin names its identity", "identity" in wanted, wanted)
urls = ["nats://{user}:{pass}@127.0.0.1:".format(**LOGINS["app"]) + str(side.running["a"].port) for side in (origin, target)]
for step in ("copy", "abort", "switch"):
    run = subprocess.run([NATRIUM, "migrate", step, "--from", urls[0], "--to", urls[1]], capture_output=True, text=True, check=False)
    check(f"{step} succeeds", run.returncode == 0, run.stderr)
new = target.client()
new.scale("S", 1)
new.scale("S", 3)
for name in "abc":
    new.lead(name, "S")
    check(f"{name} has the identity", new.leader("S") == name and identity(new) == wanted, identity(new))
done()
