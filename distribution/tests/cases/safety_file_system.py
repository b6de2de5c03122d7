"""A store without hard links falls back to plain files, and keeps what Chronicle Queue wrote. Linux with strace."""
# case: gate=release seconds=22 cpu=5 needs=strace

import os
import sys
import tempfile
from pathlib import Path

from parity_lib import SINGLE, Js, until
from peer import Server, check, done

folder = Path(tempfile.mkdtemp(prefix="case-"))
without_links = folder / "without-links"
# With -D the server keeps the process id, and so gets the signal that stops it.
without_links.write_text(
    "#!/bin/sh\nexec strace -D -f --seccomp-bpf -o /dev/null -e trace=linkat,?link -e inject=linkat,?link:error=EPERM"
    f' "{os.path.abspath(sys.argv[1])}" "$@"\n'
)
without_links.chmod(0o755)

with Server(SINGLE, folder=str(folder)) as server:
    js = Js(server)
    js.stream("S", subjects=["s"])
    js.ask("s", "first")
    js.stream("T", subjects=["t"])
    # The first batches after a start go to a plain segment, while the library loads.
    is_used = until(lambda: js.ask("t", "") and any(folder.rglob("*.cq4")), True, 60)
    check("Chronicle Queue is the default", is_used and "unsafe" not in server.log())

(folder / "log").unlink()
with Server(SINGLE, folder=str(folder), exe=str(without_links), ready=False) as server:
    check("the log says why it is not used", server.wait_for("no hard links", 90))
    server.wait_for("Server is ready", 90)
    js = Js(server)
    check("the stream goes on", js.ask("s", "second").get("seq") == 2)
    check("with its first message", js.api("STREAM.MSG.GET.S", {"seq": 1}).get("message", {}).get("data") == "Zmlyc3Q=")
    server.write("server.conf", SINGLE.replace("store_dir:", "journal: chronicle, store_dir:"))
    server.reload()
    check("a named journal is used with a warning", server.wait_for('it is used because "journal" names it'))
check("the probe leaves nothing", not any(folder.rglob(".natrium-probe*")))
done()
