"""A copy of the installation, and builds of the authenticator of the first guide. Not a case."""

import atexit
import json
import shutil
import socket
import subprocess
import tempfile
from pathlib import Path

from plugin_lib import HOME

GUIDE = Path(__file__).resolve().parents[2] / "authoring/examples/door-auth/src/main/java/com/example/door/Door.java"
ALICE = {"user": "alice", "pass": "wonder"}
ENV = {"NATRIUM_CACHE": "off"}

WORK = Path(tempfile.mkdtemp())
atexit.register(shutil.rmtree, WORK)
COPY = shutil.copytree(HOME, WORK / "home", ignore=shutil.ignore_patterns("cache", "docs"))
SERVER, NATRIUM = str(COPY / "bin/nats-server"), str(COPY / "bin/natrium")


def door(*, lacks_class: bool = False) -> Path:
    """Returns a jar. Its unpacked content is in the folder of the same name without the suffix."""
    folder = Path(tempfile.mkdtemp(dir=WORK))
    source = GUIDE.read_text()
    if lacks_class:
        source = source.replace("String user =", "new Library(); String user =") + "class Library {}"
    (WORK / "Door.java").write_text(source)
    # An older --release than the server's own must compile against its jars.
    subprocess.run(["javac", "--release", "17", "-proc:none", "-cp", f"{HOME}/lib/*", "-d", folder, WORK / "Door.java"], check=True, timeout=120)
    (folder / "com/example/door/Library.class").unlink(missing_ok=True)
    (folder / "plugin.properties").write_text("plugin.id=door\nplugin.version=1.0.0\n")
    return Path(shutil.make_archive(str(folder), "zip", folder)).rename(folder.with_suffix(".jar"))


def login(port: int, shown: dict[str, str]) -> str:
    """PONG, the error, or nothing if the server closes the connection without one."""
    with socket.create_connection(("127.0.0.1", port), timeout=60) as connection:
        connection.sendall(f"CONNECT {json.dumps(shown)}\r\nPING\r\n".encode())
        return next((line.strip() for line in connection.makefile() if line.startswith(("PONG", "-ERR"))), "")
