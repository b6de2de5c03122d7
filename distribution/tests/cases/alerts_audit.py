"""The alert on the audit trail fires after a crash, and clears."""
# case: gate=release seconds=45 cpu=12 needs=prometheus

from alerts_lib import PATIENCE, Prometheus, Single
from cluster_lib import until
from peer import check, done

ENV = {"NATRIUM_PLUGINS": "audit"}
server = Single("""server_name: a, jetstream { store_dir: "@DIR@/store" }
accounts { SECURITY { jetstream: enabled, users: [{user: auditor, password: p}] } }
plugins { audit { account: SECURITY } }""", env=ENV)
prometheus = Prometheus([server.http], strict=False)
check("the records are stored", until(lambda: len(prometheus.query("natrium_audit_pending_records == 0")), 1, PATIENCE) == 1)

server.kill()
server.launch([server.program, "-c", server.conf], env=ENV, keep_log=True)
server.await_start(PATIENCE)
prometheus.fires("the server is back after a crash", "NatriumAuditIncomplete")
prometheus.clear("the loss is long ago")
done()
