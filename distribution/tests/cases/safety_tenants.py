"""No peer writes through monitoring, floods the log, guesses at full speed, or fails probes and scrapes. Linux only."""
# case: gate=release seconds=93 cpu=22

import re
import socket
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPConnection

from parity_lib import SINGLE, Js, until
from peer import Client, Server, check, done, free_port

HTTP = free_port("127.0.0.2")
MONITORED = f'{SINGLE}http: "127.0.0.2:{HTTP}"\npid_file: "@DIR@/pid"\n'
USERS = "authorization { timeout: 10, users: [{user: a, password: right, permissions: {publish: allowed}}] }\n"
ROUTES = free_port()
CLUSTER = f'cluster {{ name: c, listen: "127.0.0.1:{ROUTES}", authorization {{ user: r, password: right, timeout: 10 }} }}\n'
CORE = MONITORED.replace(SINGLE, 'listen: "127.0.0.1:@PORT@"\n') + USERS + CLUSTER


def get(path: str) -> tuple[int, str]:
    connection = HTTPConnection("127.0.0.2", HTTP, timeout=60)
    connection.request("GET", path, headers={"Origin": f"http://127.0.0.2:{HTTP}"})
    answer = connection.getresponse()
    return answer.status, answer.read().decode()


def gauge(page: str, name: str) -> float:
    found = re.search(rf"^natrium_metrics_{name}{{.*}} (.*)$", page, re.MULTILINE)
    return float(found[1]) if found else -1


def logs_in(port: int, password: str) -> bool:
    with socket.create_connection(("127.0.0.1", port), timeout=20) as peer, peer.makefile("rb") as lines:
        lines.readline()
        peer.sendall(f'CONNECT {{"verbose":false,"user":"a","pass":"{password}"}}\r\nPING\r\n'.encode())
        return lines.readline() == b"PONG\r\n"


with Server(CORE) as server:
    check("the dashboard takes no client where the client port is not", get("/dashboard/client")[0] == 403)
    server.write("server.conf", CORE + "monitoring { clients: true }")
    check("unless it is told to", server.reload() and get("/dashboard/client")[0] == 426)

    with ThreadPoolExecutor(16) as pool:
        began = time.time()
        guesses = [pool.submit(logs_in, server.port, f"guess{n}") for n in range(240)]
        guesses[100].result()
        check("a good client gets in among guessers", logs_in(server.port, "right"))
        check("no guess does", not any(guess.result() for guess in guesses))
    check("guessing is slowed down", time.time() - began > 4, time.time() - began)

    client = Client(server.port, {"user": "a", "pass": "right"}, timeout=30)
    client.send("PUB denied 0\r\n\r\n" * 5000)
    check("each refused publish is answered", len(client.flush()) == 5000)
    check("the log counts them", server.wait_for("lines like this one: 127.0.0.1"))
    check("and has few lines", server.log().count("Publish Violation") < 200, server.log().count("Publish Violation"))

    began = time.time()
    for n in range(70):
        with socket.create_connection(("127.0.0.1", ROUTES), timeout=20) as route, route.makefile("rb") as answer:
            route.sendall(f'CONNECT {{"user":"r","pass":"guess{n}","name":"N{n}","cluster":"c"}}\r\n'.encode())
            refused = b"Authorization Violation" in answer.read()
    check("guessing at the route port is slowed down", refused and time.time() - began > 1.5, time.time() - began)

    subprocess.run([sys.argv[1], f"-sl=ldm={server.dir}/pid"], env={"NATRIUM_JAVA": "/none"}, check=False)
    check("the preStop hook needs no JVM", server.wait_for("Entering lame duck mode"))

with Server(MONITORED.replace("store_dir:", "max_mem: 1GB, store_dir:"), env={"NATRIUM_JAVA_OPTS": "-Xmx128m"}) as server:
    check("a memory limit beyond the heap is warned of", "max_memory_store is 1024 MB" in server.log())
    js = Js(server)
    js.stream("DEAD", subjects=["dead"], max_msgs=1, discard="new")
    js.stream("S", subjects=["s"])
    js.consumer("S", "C", metadata={"natrium.dead_letter": "DEAD"})
    js.ask("dead", "full")
    js.ask("s", "bad")
    js.pub(js.take(js.pull("S", "C", batch=1))[0]["reply"], "+TERM")
    check("a blocked consumer shows for its account", until(lambda: get("/healthz?account=$G")[0], 503, 30) == 503)
    check("and on request", get("/healthz?consumers=true")[0] == 503)
    check("but fails no probe", (get("/healthz")[0], get("/readyz")[0]) == (200, 200))

    js.stream("LARGE", subjects=["large"])
    for n in range(45):
        js.consumer("LARGE", f"L{n}", metadata={"text": "x" * 100_000}, description="d" * 4000)
    status, page = get("/metrics?jsz=all")
    check("large consumers are all shown", status == 200 and 'consumer_name="L44"' in page, status)
    check("in a small page", len(page) < 1_000_000 and gauge(page, "incomplete") == 0, len(page))

    for stream in range(8):
        js.stream(f"M{stream}", subjects=[f"m{stream}"], storage="memory")
        for batch in range(10):
            for n in range(batch * 100, batch * 100 + 100):
                body = {"stream_name": f"M{stream}", "config": {"durable_name": f"C{n}", "ack_policy": "explicit"}}
                last = js.post(f"$JS.API.CONSUMER.CREATE.M{stream}.C{n}", body)
            js.take(last, 1, 30)
    status, page = get("/metrics?jsz=all")
    check("many consumers leave the small streams' in", status == 200 and 'consumer_name="L44"' in page, status)
    check("and gauges tell", (gauge(page, "incomplete"), gauge(page, "omitted_consumers")) == (1, 8000))
done()
