"""What `natrium plugin` and /readyz say is what clients see, with the manual's own plugins. Needs javac and jar."""
# case: gate=release seconds=136 cpu=37 needs=javac

import contextlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import zipfile
from collections.abc import Callable
from pathlib import Path

import peer
from rig import http_get, http_text

GUIDES = Path(__file__).resolve().parents[2] / "docs/guides"
HOME = Path(sys.argv[1]).resolve().parent.parent
FOLDER = Path(tempfile.mkdtemp())
PLUGINS = FOLDER / "plugins"
ENV = {**os.environ, "NATRIUM": str(HOME), "NATRIUM_CACHE": "off", "NATRIUM_JAVA_OPTS": f"-Dnatrium.plugins={PLUGINS}"}
MONITOR = peer.free_port()
HTTP = f"127.0.0.1:{MONITOR}"
MORE = """
public final class More {
  public static final class Broken implements ServerPlugin {
    public void start(PluginContext context) { throw new IllegalStateException("no luck"); }
  }

  /** Takes 20 ms for each login, as a password hash does. */
  public static final class Costly implements ServerPlugin, Authenticator {
    private Executor pool;
    public void start(PluginContext context) { pool = context.executors().pool("hash", 1); context.auth().register(this); }
    public int order() { return 50; }
    public boolean required() { return true; }
    public CompletionStage<AuthDecision> decide(AuthRequest request) {
      return CompletableFuture.runAsync(() -> java.util.concurrent.locks.LockSupport.parkNanos(20_000_000), pool)
          .thenCompose(done -> new Guests().decide(request));
    }
  }
}
"""


def block(page: str, having: str) -> str:
    blocks: list[str] = re.findall(r"(?s)```\w+\n(.*?)```", (GUIDES / page).read_text())
    return next(text for text in blocks if having in text)


def build(version: str, entry: str = "Guests") -> str:
    path = FOLDER / f"door-{version}.jar"
    with zipfile.ZipFile(path, "w") as jar:
        jar.writestr("META-INF/MANIFEST.MF", f"Plugin-Id: door\nPlugin-Version: {version}\nPlugin-Class: {entry}\nPlugin-Dependencies: tcp\n")
        for compiled in FOLDER.glob("*.class"):
            jar.write(compiled, compiled.name)
    return str(path)


def command(status: int, says: str, *arguments: str, monitor: bool = True) -> None:
    words = [str(HOME / "bin/natrium"), "plugin", *arguments, *(["--monitor", HTTP] if monitor else [])]
    ended = subprocess.run(words, env=ENV, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False)
    peer.check(f"{arguments[0]} ends with {status}", ended.returncode == status and says in ended.stdout, ended.stdout.strip())


def ready() -> int:
    return http_get(MONITOR, "/readyz")[0]


def running() -> list[tuple[str, str]]:
    plugins = json.loads(http_text(MONITOR, "/pluginz"))["plugins"]
    return [(each["version"], Path(each["source"]).name) for each in plugins if each["id"] == "door" and each["state"] == "active"]


def eventually(what: str, condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 30
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.05)
    peer.check(what, condition())


def guest() -> peer.Client:
    return peer.Client(server.port, {"user": "guest", "pass": "welcome"})


def admitted() -> bool:
    with contextlib.suppress(EOFError, OSError), contextlib.closing(guest()) as client:
        return not client.flush()
    return False


def keep_connecting() -> None:
    while not finished.wait(0.1):
        outcomes.append(admitted())


PLUGINS.mkdir()
for name in ("tcp", "auth-basic", "monitoring"):
    shutil.copy(next(HOME.glob(f"plugins/*-{name}-*.jar")), PLUGINS)
imports = block("plugin-examples.md", "import static")
(FOLDER / "Guests.java").write_text(imports + block("plugin-examples.md", "class Guests"))
(FOLDER / "More.java").write_text(imports + MORE)
(FOLDER / "HelloPlugin.java").write_text("package com.example;" + imports + block("first-plugin.md", "class HelloPlugin"))
subprocess.run(["javac", "--release", "25", "-proc:none", "-cp", f"{HOME}/lib/*", "Guests.java", "More.java"], cwd=FOLDER, check=True)
subprocess.run(["sh", "-ec", block("first-plugin.md", "manifest.txt")], cwd=FOLDER, env=ENV, check=True)

CONFIG = f'listen: "127.0.0.1:@PORT@"\nhttp: "{HTTP}"\n'
finished = threading.Event()
outcomes: list[bool] = []
with peer.Server(CONFIG, env=ENV) as server:
    command(0, "door 1.0.0", "verify", build("1.0.0"), monitor=False)
    command(0, "as active", "install", build("1.0.0"))
    connected = guest()
    load = threading.Thread(target=keep_connecting, daemon=True)
    load.start()
    shutil.copy(build("2.0.0"), PLUGINS)
    command(1, "install the one to keep", "reload", "door")
    (PLUGINS / "door.jar").unlink()
    eventually("the duplicate takes over", lambda: running() == [("2.0.0", "door-2.0.0.jar")])
    (PLUGINS / "door-2.0.0.jar").rename(PLUGINS / "our door.jar")
    eventually("the server follows a rename", lambda: running() == [("2.0.0", "our door.jar")])
    command(1, "no luck", "install", build("3.0.0", "More$Broken"))
    peer.check("the former build runs", running() == [("2.0.0", "our door.jar")] and ready() == 200)
    peer.check("no login has failed so far", bool(outcomes) and all(outcomes), len(outcomes))

    shutil.copy(build("4.0.0"), PLUGINS)
    command(0, "no server was asked", "remove", "door", monitor=False)
    eventually("without its authenticator the server is not ready", lambda: not running() and ready() == 503)
    waiting = [guest() for _ in range(400)]
    peer.check("and admits nobody", not admitted())
    command(0, "as active", "install", build("5.0.0", "More$Costly"))
    peer.check("it is ready and admits at once, whatever came meanwhile", ready() == 200 and admitted())
    connected.send("SUB answer 1\r\nPUB hello answer 0\r\n\r\n")
    peer.check("a client stayed, and the first plugin answers it", "Hello from a plugin!" in str(connected.next()))
    command(0, "no client can log in", "remove", "door")
    peer.check("not ready by the time that the command ends", ready() == 503)
    finished.set()
    load.join()

shutil.copy(build("1.0.0"), PLUGINS)
shutil.copy(build("2.0.0"), PLUGINS)
command(0, "deleted as duplicates: door-2.0.0.jar", "install", build("6.0.0"), monitor=False)
with peer.Server(CONFIG, env=ENV) as server:
    peer.check("the next start has that build", running() == [("6.0.0", "door-1.0.0.jar")] and admitted())
peer.done()
