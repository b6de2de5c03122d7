"""With the sync_interval of nats-server, a replicated stream still writes a manifest about every upload_delay, as the manual promises of a restore."""
# case: gate=release seconds=62 cpu=19

import time

from archive_mock_lib import EVERYTHING, Bucket, archived, fill, section
from cluster_lib import ACCOUNTS, Cluster
from peer import check, done

bucket = Bucket()
cluster = Cluster(accounts=ACCOUNTS % "enabled" + section(bucket.archive(upload_delay="1s")), jetstream='sync_interval: "2m"')
js = cluster.client("a")
js.stream("S", subjects=["s"], metadata=EVERYTHING, num_replicas=3)
check("640 messages are archived, and no longer local", fill(js, "s", 640) == 640 and archived(js, "S"))
time.sleep(20)
listed = bucket.store("archived")[-1].split()
check("after 20 times upload_delay a restore would have them", listed[1] == "640", f"{listed[1]} messages")
done()
