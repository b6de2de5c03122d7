"""What the cases plugin_* share: building and failing a plugin, and reading monitoring pages. Not a case."""

import subprocess
import sys
import tempfile
from pathlib import Path

from peer import Client
from rig import http_get

HOME = Path(sys.argv[1]).resolve().parent.parent
SABOTEUR = (Path(__file__).resolve().parent.parent / "churn" / "Saboteur.java").read_text()
CONFIG = """listen: "127.0.0.1:@PORT@", http: "127.0.0.1:@WS@", jetstream { store_dir: "@DIR@/store" }
accounts { A { jetstream: enabled, users: [{user: a, password: a}] }, SYS { users: [{user: sys, password: sys}] } }
system_account: SYS
"""
USER, ADMIN = {"user": "a", "pass": "a"}, {"user": "sys", "pass": "sys"}


def build(plugins, name, source):
    work = Path(tempfile.mkdtemp())
    (work / f"{name}.java").write_text(source)
    (work / "manifest").write_text(f"Plugin-Id: {name.lower()}\nPlugin-Version: 1.0.0\nPlugin-Class: {name}\n")
    subprocess.run(["javac", "-proc:none", "--release", "25", "-cp", f"{HOME}/lib/*", "-d", "classes", f"{name}.java"], cwd=work, check=True)
    subprocess.run(["jar", "cfm", f"{plugins}/{name}.jar", "manifest", "-C", "classes", "."], cwd=work, check=True)


def fail(server, plugin):
    """Needs the saboteur. Keep the returned client open until the plugin has failed."""
    admin = Client(server.port, ADMIN, timeout=30)
    admin.send(f"PUB fail.{admin.info['server_id']}.{plugin} 0\r\n\r\n")
    return admin


def page(server, path):
    """The status and the text; 0 if there is no answer."""
    try:
        return http_get(server.ws, path, 30)
    except OSError as error:
        return 0, str(error)
