"""An ordinary PF4J plugin works as a jar and as a zip, also signed and bundled, and a broken one does not leave the server open. Needs a JDK."""
# case: gate=release seconds=10 cpu=8 needs=javac

import io
import os
import shutil
import subprocess
import tempfile
import zipfile
from pathlib import Path

from peer import Client, Server, check, done
from plugin_lib import HOME

WORK = Path(tempfile.mkdtemp())
PLUGINS = WORK / "home" / "plugins"
NATRIUM, SERVER = str(WORK / "home/bin/natrium"), str(WORK / "home/bin/nats-server")
ENV = {"NATRIUM_CACHE": "off"}
INDEX = "META-INF/extensions.idx"


def run(*words, status=0, **env):
    result = subprocess.run(words, cwd=WORK, env=os.environ | ENV | env, text=True, capture_output=True, timeout=120, check=False)
    check(f"{Path(words[0]).name} {words[1]} ends with {status}", result.returncode == status, result.stdout + result.stderr)
    return result.stdout + result.stderr


def zipped(files):
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, data in files.items():
            archive.writestr(name, data)
    return content.getvalue()


def gets_in(server, user):
    client = Client(server.port, connect=False)
    client.send('CONNECT {"verbose":false,"user":"%s","pass":"x"}\r\nPING\r\n' % user)
    return "PONG" in str(client.next())


def admits_only_alice(what, exe=SERVER):
    with Server('listen: "127.0.0.1:@PORT@"\n', exe=exe, env=ENV) as server:
        check(what + " admits only alice", gets_in(server, "alice") and not gets_in(server, "bob"), server.port)


shutil.copytree(HOME, WORK / "home", ignore=shutil.ignore_patterns("cache", "optional-plugins"))
for shipped in PLUGINS.iterdir():
    if "tcp" not in shipped.name:
        shipped.unlink()
source = Path(__file__).resolve().parent.parent / "churn" / "Door.java"
run("javac", "--release", "25", "-cp", f"{HOME}/lib/*", "-processor", "org.pf4j.processor.ExtensionAnnotationProcessor", "-d", ".", source)
door, index = (WORK / "Door.class").read_bytes(), (WORK / INDEX).read_bytes()

jar = {"META-INF/MANIFEST.MF": "Plugin-Id: door\nPlugin-Version: 1.0.0\n", "Door.class": door, "users": "alice"}
(PLUGINS / "door.jar").write_bytes(zipped(jar | {INDEX: index}))
admits_only_alice("a jar with one extension")
(PLUGINS / "door.jar").write_bytes(zipped(jar))
admits_only_alice("one without extensions.idx")
(PLUGINS / "door.jar").unlink()

layout = {"plugin.properties": "plugin.id=door\nplugin.version=1.0.0\n", "classes/Door.class": door, "classes/" + INDEX: index}
(WORK / "door.zip").write_bytes(zipped(layout | {"lib/users.jar": zipped({"users": "alice"})}))
run(NATRIUM, "plugin", "install", "door.zip")
admits_only_alice("an installed zip")
run(NATRIUM, "bundle", "--plugins", "tcp,door", "--output", "bundled")
admits_only_alice("a bundle with it", str(WORK / "bundled/bin/nats-server"))

(WORK / "empty.conf").write_text("port: -1\n")
(PLUGINS / "door.zip").write_bytes(zipped(layout)[:500])
check("-t names half a zip", "door.zip" in run(SERVER, "-t", "-c", "empty.conf", status=1))
(PLUGINS / "door.zip").write_bytes(zipped(layout))
(PLUGINS / "door.zip").chmod(0o666)
check("and one that all may write", "chmod" in run(SERVER, "-t", "-c", "empty.conf", status=1))

store = ("-keystore", "keys", "-storepass", "secret")
run("keytool", "-genkeypair", *store, "-alias", "k", "-keyalg", "EC", "-dname", "CN=door")
run("keytool", "-exportcert", *store, "-alias", "k", "-rfc", "-file", "signers.pem")
run("jarsigner", *store, "door.zip", "k")
signers = f"-Dnatrium.plugins.signers={WORK}/signers.pem"
check("a signed zip is taken", "door 1.0.0" in run(NATRIUM, "plugin", "verify", "door.zip", JAVA_TOOL_OPTIONS=signers))
with zipfile.ZipFile(WORK / "door.zip", "a") as signed:
    signed.writestr("lib/more.jar", zipped({"users": "bob"}))
check("but not with another library", "lib/more.jar" in run(NATRIUM, "plugin", "verify", "door.zip", status=1, JAVA_TOOL_OPTIONS=signers))
shutil.rmtree(WORK)
done()
