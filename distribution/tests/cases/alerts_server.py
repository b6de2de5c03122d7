"""The alerts on a server's resources, clients and plugins fire alone, and clear. Needs unshare, for a small disk."""
# case: gate=search seconds=92 cpu=27 needs=idle,prometheus,unshare

import os
import shlex
import sys
import tempfile
from pathlib import Path

from alerts_lib import Prometheus, Single, must
from archive_lib import plugins
from peer import done

folder = plugins().parent
disk, wrapper = tempfile.mkdtemp(), Path(tempfile.mkdtemp(), "server")
wrapper.write_text(f"""#!/bin/sh
exec unshare --map-root-user --mount sh -c 'mount -t tmpfs -o size=256m tmpfs "$0" && exec "$@"' {shlex.join([disk, sys.argv[1]])} "$@"
""")
wrapper.chmod(0o755)
server = Single(f'jetstream {{ store_dir: "{disk}" }}\nmax_connections: 20\nmax_pending: 2MB\nauthorization {{ user: app, password: p }}',
                exe=str(wrapper), env={"NATRIUM_JAVA_OPTS": os.environ["NATRIUM_JAVA_OPTS"] + " -Xmx96m"})
js = server.client("app")
prometheus = Prometheus([server.http], minute=4, own_disk=True)

ballast = Path(f"/proc/{server.process.pid}/root{disk}/ballast")
with ballast.open("wb") as file:
    space = os.fstatvfs(file.fileno())
    os.posix_fallocate(file.fileno(), 0, space.f_bavail * space.f_frsize - (16 << 20))
prometheus.fires("another file fills the disk", "NatriumDiskFilling")
ballast.unlink()
prometheus.clear("it is deleted")

crowd = [server.client("app") for _ in range(18)]
prometheus.fires("19 of 20 connections are open", "NatriumConnectionsNearLimit")
for client in crowd:
    client.close()
prometheus.clear("they close")

deaf = server.client("app")
deaf.listen("flood")
deaf.flush()
for _ in range(60):
    js.pub("flood", bytes(500_000))
prometheus.fires("a subscriber does not read", "NatriumSlowConsumers")
deaf.close()
prometheus.clear("it is gone")

must(js.stream("KEYS", subjects=["key.*"]))
for batch in range(2000):
    for number in range(500):
        js.pub(f"key.{batch}-{number:0200}", reply="unread")  # a refusal without a reply subject is a drop, which has its own alert
    if "error" in js.ask(f"key.{batch}"):
        break
prometheus.fires("subjects fill the heap", "NatriumHeapFilling")
must(js.api("STREAM.DELETE.KEYS"))
prometheus.clear("their stream is deleted")

must(js.stream("FLEET"))
for number in range(900):
    must(js.consumer("FLEET", f"{number:0200}", description="€" * 256))
prometheus.fires("the metrics of consumers outgrow the heap", "NatriumMetricsIncomplete")
must(js.api("STREAM.DELETE.FLEET"))
prometheus.clear("their stream is deleted")

jar = next(folder.glob("*auth-basic*.jar"))
aside = jar.rename(wrapper.with_name(jar.name))
prometheus.fires("the authenticator is removed", "NatriumServerUnhealthy")
aside.rename(jar)
prometheus.clear("it is installed again")
done()
