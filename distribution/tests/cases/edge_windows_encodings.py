"""A configuration or operator file with a byte order mark, or in UTF-16, is read."""
# case: gate=release seconds=31 cpu=12

import subprocess
import sys
import tempfile

import peer

operator, folder = peer.Key("O"), tempfile.mkdtemp()
for kind, text, outer in (("configuration", "# my server\nserver_name: one\n", None),
                          ("JSON", '{\n  "server_name": "one"\n}\n', None),
                          ("include", "NAME = one\n", "include saved\nserver_name: $NAME\n"),
                          ("operator", operator.issue("operator", operator, "op"), "operator: saved\nresolver: MEMORY\n")):
    with open(folder + "/outer", "w") as file:
        file.write(outer or "")
    for encoding in ("utf-8", "utf-8-sig", "utf-16"):
        with open(folder + "/saved", "w", encoding=encoding, newline="\r\n") as file:
            file.write(text)
        run = subprocess.run([sys.argv[1], "-t", "-c", "outer" if outer else "saved"], cwd=folder, capture_output=True, text=True, errors="replace", timeout=60)
        said = (run.stdout + run.stderr).strip()
        peer.check(f"{kind} in {encoding}", run.returncode == 0, ascii(said[:150]) if run.returncode else "")
peer.done()
