"""What the cases platform_* share: a server that is configured as by the Helm chart, and its limits. Not a case."""

import atexit
import os
import re
import subprocess
import sys
import tempfile
import threading
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

import peer
from cluster_lib import port
from rig import http_get


class Pod(peer.Server):
    """The chart's single server with JetStream. It may have refused to start: see is_up."""

    def __init__(self, volume: str, jetstream: str = "", size: str = "10Gi", until: str = "Server is ready", **options: Any) -> None:
        self.http = port()
        super().__init__(f'server_name: "nats-0"\nlisten: "127.0.0.1:@PORT@"\nhttp: "127.0.0.1:{self.http}"\n'
                         f'jetstream {{ store_dir: "{volume}", max_file_store: {size}, max_memory_store: 0\n{jetstream}\n}}\n', ready=False, **options)
        atexit.register(self.kill)
        self.is_up = self.wait_for(until, 60)

    def page(self, path: str) -> tuple[int, str]:
        return http_get(self.http, path, 30)


def unshare(*kinds: str, own_users: bool = True) -> None:
    """Runs the case again in namespaces of its own. With "net", it can reach nothing but its own servers."""
    if "CASE_IS_UNSHARED" not in os.environ:
        users = ["--map-root-user"] if own_users else []  # this needs no root, but cannot mount a block device
        command = ["unshare", *users, *("--" + kind for kind in kinds), sys.executable, "-B", *sys.argv]
        sys.exit(subprocess.call(command, env={**os.environ, "CASE_IS_UNSHARED": "1"}))
    if "net" in kinds:
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)


class Limit:
    """Tells later servers of a container's memory limit, and follows the memory that the kernel could not reclaim."""

    def __init__(self, mib: int) -> None:
        self.mib, self.peak = mib, 0
        os.environ["NATRIUM_CGROUP_ROOT"] = folder = tempfile.mkdtemp()
        Path(folder, "memory.max").write_text(f"{mib << 20}\n")

    def watch(self, server: Any) -> None:
        def follow() -> None:
            with suppress(OSError):  # the server has ended
                while found := re.search(r"RssAnon:\s+(\d+)", Path(f"/proc/{server.process.pid}/status").read_text()):
                    self.peak = max(self.peak, int(found[1]) >> 10)
                    time.sleep(0.02)

        threading.Thread(target=follow, daemon=True).start()

    def is_warned_of(self, server: peer.Server) -> bool:
        return f"this container has {self.mib} MiB" in server.log()
