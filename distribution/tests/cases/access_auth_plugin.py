"""The first guide's authenticator guards a server that has a system user. Misplaced or missing, it stops the start, and a bundle has it. Natrium only."""
# case: gate=always seconds=12 cpu=16 needs=javac

import os
import shutil
import subprocess

from door_lib import ALICE, COPY, ENV, NATRIUM, SERVER, WORK, door, login
from peer import Server, check, done

SYSTEM_USER = "accounts { SYS { users: [{ user: admin, password: x }] } }\nsystem_account: SYS\n"


def says(what, status, text, *command):
    result = subprocess.run(command, cwd=WORK, env=os.environ | ENV, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=120, check=False)
    check(what, result.returncode == status and text in result.stdout, result.stdout[-300:])


jar = door()
(WORK / "demands.conf").write_text(SYSTEM_USER + "required_plugins: [door]\n")
says("-t misses a required plugin", 1, "is not installed", SERVER, "-t", "-c", "demands.conf")

shutil.copy(jar, COPY / "lib/door.jar")
says("the jar in lib stops the start", 1, "lib/door.jar is refused", SERVER, "-a", "127.0.0.1", "-p", "-1")
(COPY / "lib/door.jar").rename(COPY / "optional-plugins/door.jar")

shutil.copytree(jar.with_suffix(""), COPY / "plugins/door")
says("plugin list names a folder", 1, "not packed", NATRIUM, "plugin", "list")
says("bundle does not leave it behind", 1, "not packed", NATRIUM, "bundle", "--plugins", "tcp", "--output", "open")
shutil.rmtree(COPY / "plugins/door")

says("plugin verify lists the extension", 0, "com.example.door.Door (authenticator)", NATRIUM, "plugin", "verify", jar)
says("a bundle has the required plugin", 0, "auth-basic,door,tcp", NATRIUM, "bundle", "--for", "demands.conf", "--output", "slim")
slim = str(WORK / "slim/bin/nats-server")
says("-t shows the chain", 0, "door (order 100, required), then auth-basic", slim, "-t", "-c", "demands.conf")
with Server('listen: "127.0.0.1:@PORT@"\n' + SYSTEM_USER, exe=slim, env=ENV) as server:
    admitted = [login(server.port, shown) == "PONG" for shown in ({}, ALICE, {"user": "admin", "pass": "x"})]
    check("only alice and admin get in", admitted == [False, True, True], admitted)
done()
