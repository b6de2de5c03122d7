"""An object of 1 GB goes in and out with a heap of 256 MB, beside readers that have stalled. Needs curl and nats."""
# case: gate=search seconds=270 cpu=99 needs=curl,nats

import hashlib
import random
import socket
import subprocess

from http_lib import API, JETSTREAM, curl_command, nats
from peer import Server, check, done

with Server(JETSTREAM + API, env={"NATRIUM_JAVA_OPTS": "-Xmx256m"}) as server:
    nats(server.port, "object", "add", "o")
    sent, received, source = hashlib.sha256(), hashlib.sha256(), random.Random(1)
    upload = subprocess.Popen(curl_command(server.ws, "objects/o/big", "-T", "-"), stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    for _ in range(1024):
        sent.update(block := source.randbytes(1 << 20))
        upload.stdin.write(block)
    answer = upload.communicate()[0]
    check("it is stored", b'"size":1073741824' in answer, answer)
    stalled = [socket.create_connection(("127.0.0.1", server.ws)) for _ in range(100)]
    for each in stalled:
        each.sendall(b"GET /v1/objects/o/big HTTP/1.1\r\nHost: localhost\r\n\r\n")
    download = subprocess.Popen(curl_command(server.ws, "objects/o/big"), stdout=subprocess.PIPE)
    while block := download.stdout.read(1 << 20):
        received.update(block)
    check("it comes back whole", download.wait() == 0 and received.digest() == sent.digest())
    check("no error is logged", "[ERR]" not in server.log(), "".join(line for line in server.log().splitlines(True) if "[ERR]" in line)[:500])
done()
