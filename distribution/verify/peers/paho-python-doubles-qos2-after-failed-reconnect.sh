#!/usr/bin/env bash
# Paho for Python publishes a QoS 2 message twice when one attempt to reconnect fails.
#
# Seen with paho-mqtt 2.2.0 and mosquitto 2.0.11 (Debian 12): a client with a stored session sends PUBREL and loses its
# connection before it reads PUBCOMP. If its next attempt succeeds, it repeats PUBREL, and the subscriber has one copy.
# If an attempt fails first, the client forgets that it has released the message and sends PUBLISH again. The broker has
# to take that for a new message, and the subscriber has two copies.
#
# What it means: after a restart of a broker the first attempts nearly always fail, so "exactly once" breaks just then,
# and it looks like a fault of the broker's store.
#
# Needs bash, Python 3 with pip, and mosquitto (apt install mosquitto). Exit status 0: still so.
set -euo pipefail
PATH=$PATH:/usr/sbin

dir=$(mktemp -d)
broker=
trap '[[ -z $broker ]] || { kill "$broker"; wait "$broker" || true; }; rm -rf "$dir"' EXIT
cd "$dir"

python3 -m pip install -q --target . paho-mqtt==2.2.0
port=$(python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])')
mosquitto -p "$port" 2>broker.log &
broker=$!
until grep -q running broker.log; do kill -0 "$broker"; sleep 0.1; done

timeout 60 python3 - "$port" <<'PYTHON'
import contextlib, socket, sys
import paho.mqtt.client as mqtt

port = int(sys.argv[1])
closed = socket.socket()
closed.bind(("127.0.0.1", 0))

def client(name):
    made = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, name, clean_session=False)
    made.connect("127.0.0.1", port)
    run(made, made.is_connected)
    return made

def run(who, until):
    while not until():
        who.loop(0.05)

def copies(topic, failed_attempts):
    got, log = [], []
    subscriber, publisher = client("to-" + topic), client("from-" + topic)
    subscriber.on_message = lambda _, __, message: got.append(message.payload)
    subscriber.on_log = publisher.on_log = lambda *line: log.append(line[-1])
    subscriber.subscribe(topic, 2)
    run(subscriber, lambda: "Received SUBACK" in str(log))
    sent = publisher.publish(topic, "once", 2)
    run(publisher, lambda: "Sending PUBREL" in str(log))
    run(subscriber, lambda: got)
    for _ in range(failed_attempts):
        with contextlib.suppress(ConnectionRefusedError):
            publisher.connect(*closed.getsockname())
    publisher.connect("127.0.0.1", port)
    run(publisher, sent.is_published)
    run(publisher, publisher.publish(topic, "end", 2).is_published)
    run(subscriber, lambda: b"end" in got)
    return got.count(b"once")

seen = copies("direct", 0), copies("refused", 1)
print("copies: %d after a direct reconnect, %d after one refused attempt" % seen)
sys.exit(seen != (1, 2))
PYTHON
