"""Deleting a stream or its mirror during publishes leaves the PubAcks and the info of other streams alone."""
# case: gate=release seconds=30 cpu=25

from load_lib import flood, setups
from peer import check, done

for setup in setups():
    js = setup.client()
    for storage in "file", "memory":
        setup.create(storage, storage=storage)
        for attempt in range(1, 4):
            setup.create("DOOMED", storage=storage)
            setup.create("MIRROR", storage=storage, mirror={"name": "DOOMED"})
            with flood(setup, "PUB DOOMED _INBOX.nobody 1\r\nx\r\n"):
                for name in "MIRROR", "DOOMED":
                    deletion = js.post("$JS.API.STREAM.DELETE." + name)
                    infos = [js.post("$JS.API.STREAM.INFO." + name) for _ in range(10)]
                    check(f"{name} is deleted", b'"success":true' in (seen := js.take(deletion)[0]["data"]), seen)
                    check("each info is answered", all(js.take(each) for each in infos))
            check("another stream acknowledges", (seen := js.put(storage)).get("seq") == attempt, seen)
            check("and answers", (seen := js.state(storage)).get("messages") == attempt, seen)
done()
