"""A restore succeeds while an application and a source ask for the stream, which does not exist for them until the end."""
# case: gate=release seconds=30 cpu=25

import time

from cluster_lib import problem, sequences
from load_lib import restoring, setups
from peer import check, done

for setup in setups():
    js, application = setup.client(), setup.client()
    setup.create("ORDERS", retention="interest")
    js.consumer("ORDERS", "billing")
    js.fill_stream("ORDERS", 3)
    backup = js.backup("ORDERS")
    js.api("STREAM.DELETE.ORDERS")
    check("a damaged backup is refused", "10062" in (seen := problem(js.restore((backup[0], [b"no backup"])))), seen)
    with restoring(js, backup):
        setup.create("COPY", sources=[{"name": "ORDERS"}])
        time.sleep(0.5)
        for what, code, answer in (
            ("a new consumer", "10059", application.consumer("ORDERS", "billing")),
            ("an update", "10059", application.api("STREAM.UPDATE.ORDERS", backup[0]["config"])),
            ("an info", "10059", application.api("STREAM.INFO.ORDERS")),
            ("a deletion", "10059", application.api("STREAM.DELETE.ORDERS")),
            ("a creation", "10058", application.api("STREAM.CREATE.ORDERS", backup[0]["config"])),
            ("a second restore", "10130", application.restore(backup)),
            ("a publish", "503", application.ask("ORDERS", "x")),
        ):
            check(f"{what} gets {code}", code in problem(answer), answer)
        check("the list lacks it", (seen := application.api("STREAM.NAMES")["streams"]) == ["COPY"], seen)
    check("the consumer delivers", (seen := sequences(js.fetch("ORDERS", "billing", 3, 10))) == [1, 2, 3], seen)
    js.consumer("COPY", "reader")
    check("the source copies", (seen := sequences(js.fetch("COPY", "reader", 3, 20))) == [1, 2, 3], seen)
done()
