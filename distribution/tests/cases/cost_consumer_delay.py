"""Prints the CPU time of a server with 5,000 consumers, each with its own filter and a backlog. It takes 210 s, on Linux."""
# case: gate=search seconds=210 cpu=80 needs=idle

import time
import urllib.request

from parity_lib import Js, single
from peer import check, done, note

STREAMS, CONSUMERS, SECONDS = 10, 500, 30


def measure(path: str = "") -> float:
    """Percent of a core, while a path is read every three seconds."""
    start, before = time.monotonic(), server.cpu_seconds()
    for _ in range(SECONDS // 3):
        if path:
            read(path)
        time.sleep(3)
    return round(100 * (server.cpu_seconds() - before) / (time.monotonic() - start), 2)


def read(path: str) -> None:
    with urllib.request.urlopen(f"http://127.0.0.1:{server.ws}{path}", timeout=60) as answer:
        answer.read()


with single('http: "127.0.0.1:@WS@"\n') as server:
    js = Js(server)
    for stream in (f"S{number}" for number in range(STREAMS)):
        js.stream(stream, subjects=[stream + ".>"], max_msgs=1_000_000)
        for number in range(CONSUMERS):
            config = {"durable_name": f"c{number}", "ack_policy": "explicit", "filter_subject": f"{stream}.{number}.*"}
            last = js.post(f"$JS.API.CONSUMER.CREATE.{stream}.c{number}", {"stream_name": stream, "config": config})
        js.take(last, 1, 60)
        for number in range(20 * CONSUMERS):
            js.pub(f"{stream}.{number % CONSUMERS}.new", "x")
    time.sleep(3 * SECONDS)  # until all are late, and the heap keeper has collected the garbage of the set-up
    check("all consumers exist", js.api("INFO")["consumers"] == STREAMS * CONSUMERS)
    share = max(measure(), measure())
    check(f"the whole server takes {share} % of a core, which is under 1", share < 1)
    ATTENTION = "/streamz?sort=attention&causes=true&limit=12"
    for _ in range(200):
        read(ATTENTION)
    time.sleep(5)
    note("with the requests of an open overview", f"{measure(ATTENTION)} %")
done()
