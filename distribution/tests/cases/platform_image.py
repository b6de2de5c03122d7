"""The image's entry point keeps a pod's fsGroup, and a read-only installation switches optional plugins on. Needs root, but no image."""
# case: gate=release seconds=13 cpu=5 needs=unshare,root

import os
import subprocess
import sys
import tempfile
from pathlib import Path

from cluster_lib import ACCOUNTS, LOGINS, Worker
from peer import Server, check, done

ENTRY_POINT = Path(__file__).resolve().parents[2] / "server/packages/entrypoint.sh"
HOME = Path(sys.argv[1]).resolve().parent.parent
FS_GROUP = 2000

volume = Path(tempfile.mkdtemp())
for name, group in (("plain", 0), ("shared", FS_GROUP)):
    (volume / name).touch()
    os.chown(volume / name, 0, group)
script = ENTRY_POINT.read_text().replace("in /data /tmp/nats;", f"in {volume};")
assert str(volume) in script, "the entry point would change this machine's files"
groups = subprocess.check_output(["sh", "-c", script, "entrypoint", "id", "-G"], extra_groups=[0, FS_GROUP], text=True).split()
check("the command has the fsGroup, and not root's group", groups == ["1000", str(FS_GROUP)], groups)
owners = [(path.stat().st_uid, path.stat().st_gid) for path in sorted(volume.iterdir())]
check("files change their owner, and keep the fsGroup", owners == [(1000, 1000), (1000, FS_GROUP)], owners)

read_only = volume / "server"
read_only.write_text(f"""#!/bin/sh\nexec unshare --mount sh -c 'mount -o bind,ro "$0" "$0" && exec "$0/bin/nats-server" "$@"' '{HOME}' "$@"\n""")
read_only.chmod(0o755)
CONFIG = 'listen: "127.0.0.1:@PORT@"\nplugins { store-s3 { archives { cold { directory: "@DIR@", accounts: "*" } } } }\n' + ACCOUNTS % "disabled"
with Server(CONFIG, exe=str(read_only), env={"NATRIUM_PLUGINS": "store-s3, quotas", "TMPDIR": str(HOME)}) as server:
    admin = Worker(server, LOGINS["sys"])
    subject = f"$SYS.REQ.SERVER.{admin.info['server_id']}."
    ids = {each["id"] for each in admin.ask(subject + "PLUGINZ")["data"]["plugins"]}
    check("only the named plugins are added", {"store-s3", "quotas"} <= ids and "auth-oidc" not in ids, ids)
    answer = admin.ask(subject + "PLUGIN.RELOAD", {"id": "store-s3"})
    check("such a plugin and the configuration reload", "error" not in answer and server.reload(), answer.get("error", ""))
with Server(CONFIG, env={"NATRIUM_PLUGINS": "s3"}, ready=False) as server:
    check("a wrong ID ends the start", server.process.wait(60) != 0 and "store-s3" in server.log(), server.log())
done()
