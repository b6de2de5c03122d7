"""In a pod with 128 MiB on a node with 64 cores, bursts overrun two subscribers. Those may be closed as slow consumers, but no publisher."""
# case: gate=release seconds=65 cpu=60 needs=nats

import contextlib
import subprocess
import time

from heap_lib import container, outliving
from http_lib import nats_command
from links_lib import background, hang_up
from peer import Client, check, done, note


def read_slowly(sock):
    with contextlib.suppress(OSError):
        while sock.recv(1 << 16):
            time.sleep(0.002)


container(128, 64)
with outliving('listen: "127.0.0.1:@PORT@"\n', "the server stays up") as server:
    end = time.monotonic() + 60
    for _ in range(25):
        readers = [Client(server.port, timeout=30) for _ in range(2)]
        for reader in readers:
            reader.sub("a", 1)
            reader.flush()
            background(read_slowly, reader.sock)
        subprocess.run(nats_command(server.port, *"bench pub a --clients 100 --msgs 20000 --size 4096 --no-progress".split()), capture_output=True, timeout=90)
        for reader in readers:
            hang_up(reader.sock)
        closed = [line for line in server.log().splitlines() if "Slow Consumer" in line and "NATS CLI" in line]
        if closed or time.monotonic() > end:
            break
    note("closed in all", server.log().count("Slow Consumer"))
    check("no publisher is closed", not closed, closed[0][-110:] if closed else "")
done()
