"""One server with 128 MB of heap outlives each way in which a client can make it hold memory."""
# case: gate=search seconds=377 cpu=126

import json
import os
import random
import socket
import time

from heap_lib import Flooder, single, survives
from peer import check, done, note

HOUR = 3600 * 10**9
LARGE = bytes(900_000)

cluster = single(128)
server = cluster.running["a"]
js = cluster.client()
js.stream("SMALL", subjects=["small"])


def flood(line, count, words=(), part=1000):
    client = Flooder(server, words)
    for start in range(0, count, part):
        if not client.send("".join(line(n) for n in range(start, min(count, start + part)))):
            break
    client.flush()
    return client


def with_headers(subject, headers):
    head = f"NATS/1.0\r\n{headers}\r\n\r\n"
    return f"HPUB {subject} {len(head)} {len(head)}\r\n{head}\r\n"


def deep_subscriptions():
    refusal = b"maximum subscriptions exceeded"
    client = flood(lambda n: f"SUB {n}.{'a.' * 1990}* {n}\r\n", 1000, [refusal], 10)
    check("deep subscriptions are refused", client.counts[refusal] > 0)
    return [client]


def many_subscriptions():
    return [flood(lambda n, k=k: f"SUB some.subject.{k}.{n} {n}\r\n", 150_000) for k in range(4)]


def long_subjects_with_many_receivers():
    subscriber = flood(lambda n: f"SUB wide.> q{n} {n}\r\n", 100)
    return [subscriber, flood(lambda n: f"PUB wide.{n}.{'x' * 3000} 0\r\n\r\n", 1500, part=10)]


def closed_connections():
    for _ in range(300):
        flood(lambda n: f"SUB {n}.{'x' * 1000} {n}\r\n", 1000).close()
    return []


def idle_connections():
    sockets = []
    for _ in range(min(15_000, os.sysconf("SC_OPEN_MAX") - 100)):
        sockets.append(socket.create_connection(("127.0.0.1", server.port)))
        sockets[-1].sendall(f'CONNECT {{"user":"app","pass":"p","name":"{"n" * 3000}"}}\r\nSUB a.b.* 1\r\n'.encode())
    note("connections", cluster.http("a", "/varz").get("connections"))
    for each in sockets:
        each.close()
    # The server refuses new connections until it has seen these close.
    end = time.time() + 60
    while cluster.http("a", "/varz").get("connections", len(sockets)) > 1 and time.time() < end:
        time.sleep(0.05)
    return []


def large_requests():
    body = json.dumps({"name": "X", "subjects": [f"x.{n}" for n in range(50_000)], "retention": "none"})
    flood(lambda n: f"PUB $JS.API.STREAM.CREATE.X {len(body)}\r\n{body}\r\n", 400, part=5).close()
    return []


def large_messages_in_many_streams():
    client = Flooder(server)
    client.send("SUB again.> 1\r\nSUB got 2\r\n")
    for n in range(150):
        js.stream(f"S{n}", subjects=[f"s{n}.>"], allow_direct=True, subject_transform={"src": f"s{n}.>", "dest": f"s{n}.t.>"},
                  republish={"src": ">", "dest": "again.>"})
    for _ in range(2):
        for n in range(150):
            client.send(f"PUB s{n}.a {len(LARGE)}\r\n".encode() + LARGE + b"\r\n")
    for n in range(150):
        client.send(f'PUB $JS.API.DIRECT.GET.S{n} got 9\r\n{{"seq":1}}\r\n')
        client.flush()
    flood(lambda n: "PUB $JS.API.STREAM.LIST got 0\r\n\r\n", 1000).close()
    return [client]


def filled(line, count, **config):
    js.stream("F", subjects=["f.>"], **config)
    client = flood(line, count)
    note("stored", js.state("F").get("messages"))
    return [client]


def long_subjects():
    return filled(lambda n: f"PUB f.{n}.{'x' * 3000} 0\r\n\r\n", 50_000)


def memory_stream():
    return filled(lambda n: f"PUB f.a 1000\r\n{'x' * 1000}\r\n", 200_000, storage="memory")


def overwritten_memory_keys():
    keys = random.Random(1)
    return filled(lambda n: f"PUB f.{keys.randrange(60_000)} 1000\r\n{'x' * 1000}\r\n", 400_000, storage="memory", max_msgs_per_subject=1)


def message_ids():
    return filled(lambda n: with_headers("f.a", f"Nats-Msg-Id: {n}"), 1_500_000, duplicate_window=HOUR)


def messages_that_never_expire():
    return filled(lambda n: with_headers("f.a", "Nats-TTL: never"), 2_000_000, allow_msg_ttl=True)


def schedules():
    return filled(lambda n: with_headers(f"f.{n}", "Nats-Schedule: @every 1h\r\nNats-Schedule-Target: f.t"), 600_000, allow_msg_schedules=True)


def unacknowledged_deliveries():
    clients = filled(lambda n: "PUB f.a 0\r\n\r\n", 600_000)
    clients.append(flood(lambda n: f"SUB push.{n} {n}\r\n", 12))
    for n in range(12):
        js.consumer("F", f"c{n}", deliver_subject=f"push.{n}", max_ack_pending=-1, ack_wait=HOUR)
    note("unacknowledged", [js.info_of("F", f"c{n}").get("num_ack_pending") for n in range(12)])
    return clients


def waiting_pulls():
    js.stream("F", subjects=["f.>"])
    js.consumer("F", "c", max_waiting=10**9)
    return [flood(lambda n: f"PUB $JS.API.CONSUMER.MSG.NEXT.F.c in.{n}.{'x' * 2000} 0\r\n\r\n" if n else "SUB in.> 1\r\n", 80_000)]


def watchers():
    clients = filled(lambda n: f"PUB f.{n} 0\r\n\r\n", 200_000, max_msgs_per_subject=5)
    for n in range(150):
        js.consumer("F", f"c{n}", filter_subject="f.>", deliver_policy="last_per_subject")
    note("watchers", js.state("F").get("consumer_count"))
    return clients


for way in (deep_subscriptions, many_subscriptions, long_subjects_with_many_receivers, closed_connections, idle_connections,
            large_requests, large_messages_in_many_streams, long_subjects, memory_stream, overwritten_memory_keys, message_ids,
            messages_that_never_expire, schedules, unacknowledged_deliveries, waiting_pulls, watchers):
    if way.__name__ not in os.environ.get("ONLY", way.__name__).split(","):
        continue
    try:
        connections = way()
    finally:
        survives(cluster, way.__name__.replace("_", " "))
    for connection in connections:
        connection.close()
    for stream in js.api("STREAM.NAMES").get("streams") or []:
        if stream != "SMALL":
            js.api("STREAM.DELETE." + stream)
done()
