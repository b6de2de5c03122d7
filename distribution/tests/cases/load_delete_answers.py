"""Each request around a deletion gets one answer, also if it is on its way to the leader's server when the stream unsubscribes."""
# case: gate=release seconds=30 cpu=25

import time
from collections import Counter

from load_lib import setups
from peer import check, done

REQUESTS = {"S": "x", "$JS.API.DIRECT.GET.S.S": "", "$JS.API.CONSUMER.MSG.NEXT.S.c": '{"no_wait":true,"batch":1}'}

for setup in setups():
    js, admin = setup.client(), setup.client()
    for _ in range(4):
        setup.create("S", subjects=["S", "unused"], allow_direct=True)
        assert setup.replicas == 1 or js.lead("b", "S")
        js.consumer("S", "c", filter_subject="unused")
        js.put("S")
        deletion, sent = admin.post("$JS.API.STREAM.DELETE.S"), []
        end = time.time() + 20
        while not admin.take(deletion, 1, 0.0003) and time.time() < end:
            sent += [(subject, js.post(subject, body)) for subject, body in REQUESTS.items()]
        end = time.time() + 8
        missing = Counter(subject for subject, inbox in sent if not js.take(inbox, 1, end - time.time()))
        check(f"all {len(sent)} requests are answered", not missing, missing)
        js.state("S")
        check("none twice", not any(js.held[inbox] for _, inbox in sent))
done()
