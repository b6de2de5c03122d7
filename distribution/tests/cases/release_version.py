"""The log, INFO, /varz and `natrium version` name the same build, and -v stays one line."""
# case: gate=release seconds=10 cpu=8

import json
import subprocess
import sys
from pathlib import Path

import peer
from rig import http_text

home = Path(sys.argv[1]).resolve().parent.parent
http = peer.free_port()
with peer.Server(f'listen: "127.0.0.1:@PORT@"\nhttp: "127.0.0.1:{http}"\n') as server:
    info = peer.Client(server.port, timeout=20).info
    version, commit = info["natrium"], info.get("git_commit")
    varz = json.loads(http_text(http, "/varz"))
    peer.check("the file names have the version of INFO", (home / "lib" / f"natrium-kernel-{version}.jar").exists(), version)
    peer.check("/varz agrees", (varz["natrium"], varz.get("git_commit")) == (version, commit))
    peer.check("the log agrees", f"Natrium:  {version}" in server.log() and f"[{commit or 'not set'}]" in server.log())

listed = {"-".join(line.split()) + ".jar" for line in (home / "lib/start/jars.txt").read_text().splitlines()}
unlisted = {jar.name for folder in ("lib", "plugins", "optional", "optional-plugins") for jar in (home / folder).glob("*.jar")} - listed
peer.check("the start script knows each jar of the release", not unlisted, unlisted)

tree = Path(__file__).resolve().parents[3]
if (tree / ".git").exists():
    peer.check("the commit is one of this tree", subprocess.run(["git", "-C", tree, "cat-file", "-e", f"{commit}^{{commit}}"]).returncode == 0, commit)

printed = subprocess.check_output([home / "bin/natrium", "version"], text=True)
peer.check("natrium version agrees", f"Natrium {version} (" + (f"commit {commit}" if commit else "nats-server") in printed, repr(printed))
for program, word in (("natrium", "-v"), ("nats-server", "-v"), ("nats-server", "version")):
    printed = subprocess.check_output([home / "bin" / program, word], text=True)
    peer.check(f"{program} {word} prints one line", printed == f"nats-server: v{info['version']}\n", repr(printed))
peer.done()
