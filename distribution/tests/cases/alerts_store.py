"""Losses in a store fire their alerts over a restart, and one command clears them while the server runs."""
# case: gate=release seconds=80 cpu=16 needs=prometheus

import signal
import subprocess
import sys
from pathlib import Path

from alerts_lib import Prometheus, Single, must
from peer import check, done

CONFIG = 'jetstream { store_dir: "@DIR@/store" }'

server = Single(CONFIG)
js = server.client()
must(js.stream("ORDERS"))
must(js.stream("BILLS", description="about bills"))
for text in ("first order", "second order"):
    must(js.ask("ORDERS", text))
store = Path(server.dir, "store")
prometheus = Prometheus([server.http], strict=False)

for text, alert, labels in (
        (b"second order", "NatriumMessagesLost", {"stream_name": "ORDERS"}),
        (b"about bills", "NatriumServerUnhealthy", {})):
    server.stop()
    for file in store.rglob("journal/0*"):
        file.write_bytes(file.read_bytes().replace(text, bytes(len(text))))
    Single(CONFIG, folder=server.dir).stop()
    server = Single(CONFIG, folder=server.dir)
    prometheus.configure([server.http])
    prometheus.process.send_signal(signal.SIGHUP)
    prometheus.await_targets()
    prometheus.fires(f"damage takes {text.decode()}", alert, **labels)
    subprocess.run([Path(sys.argv[1]).with_name("natrium"), "store", "accept-loss", store], check=True, timeout=60)
    prometheus.clear("the loss is accepted")
check("the lost sequence is not used again", server.client().ask("ORDERS", "third order").get("seq") == 3)
done()
