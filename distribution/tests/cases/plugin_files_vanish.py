"""A server keeps serving when its installation, cache and temporary files are deleted.

Further arguments choose the forms: archive, file, and cached (an archive with a class cache, which takes a minute to make).
"""
# case: gate=release seconds=10 cpu=8 needs=javac

import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from parity_lib import Js
from peer import Client, Server, check, done
from plugin_lib import CONFIG, HOME, SABOTEUR, USER, build, fail, page

PAGES = ("/", "/dashboard/preact.js", "/varz", "/metrics", "/jsz", "/connz", "/stacksz", "/pluginz", "/healthz")
ENCRYPTED = CONFIG.replace("jetstream {", 'jetstream { key: "a key of the test",')


def install(form, root):
    """The executable, and its environment."""
    (root / "tmp").mkdir()
    env = {"TMPDIR": str(root / "tmp"), "NATRIUM_CACHE_DIR": str(root / "cache"), "NATRIUM_CACHE": "" if form == "cached" else "off"}
    if form == "file":
        subprocess.run([HOME / "bin/natrium", "bundle", "--format", "file", "--output", root / "natrium"], check=True, capture_output=True)
        return root / "natrium", env
    shutil.copytree(HOME, root / "home", symlinks=True, ignore=shutil.ignore_patterns("cache"))
    if form == "cached":
        subprocess.run(["env", *map("=".join, env.items()), root / "home/bin/natrium", "cache"], check=True)
    return root / "home/bin/nats-server", env


def check_service(form, server, stream):
    js = Js(server, USER)
    js.stream(stream, subjects=[stream, stream + ".*"], allow_msg_schedules=True, compression="s2")
    schedule = {"Nats-Schedule": "0 0 5 * * *", "Nats-Schedule-Time-Zone": "Europe/Berlin", "Nats-Schedule-Target": stream}
    answer = js.ask(stream + ".daily", "x", schedule, 30)
    check(f"{form}: it stores a schedule with a time zone", answer.get("seq") == 1, answer)
    check(f"{form}: it refuses a wrong password", "Authorization Violation" in Client(server.port, {**USER, "pass": "x"}).next()["line"])
    broken = [path for path in PAGES if page(server, path)[0] != 200]
    check(f"{form}: it serves its pages", not broken, broken)


plugins = Path(tempfile.mkdtemp())
build(plugins, "Saboteur", SABOTEUR)
for form in sys.argv[2:] or ("archive", "file"):
    root = Path(tempfile.mkdtemp())
    exe, env = install(form, root)
    with Server(ENCRYPTED, exe=str(exe), env=env, args=["--plugins_dir", str(plugins)], ready=False) as server:
        assert server.wait_for("Server is ready", 120), server.log()
        for jar in sorted(root.glob("**/plugins/*.jar")):
            jar.unlink()
            time.sleep(0.2)
        shutil.rmtree(root)
        check(f"{form}: it reports the loss", server.wait_for("run on without their jars", 40))
        check_service(form, server, "FIRST")
        for plugin in ("auth-basic", "store-chronicle", "jetstream", "monitoring", "tcp"):
            admin = fail(server, plugin)
            check(f"{form}: {plugin} restarts", server.wait_for(f"Plugin {plugin} restarted", 30))
        (plugins / "Saboteur.jar").rename(plugins / "aside")
        check(f"{form}: a removed jar is unloaded", server.wait_for("Plugin saboteur unloaded", 30))
        (plugins / "aside").rename(plugins / "Saboteur.jar")
        check(f"{form}: a new jar is loaded", server.wait_for("Plugin saboteur loaded", 30))
        check_service(form, server, "SECOND")
        errors = [line for line in server.log().splitlines() if "Exception" in line or "Error" in line]
        check(f"{form}: it misses no file", not [line for line in errors if "used where they are" not in line], errors)
done()
