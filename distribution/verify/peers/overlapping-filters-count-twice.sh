#!/usr/bin/env bash
# A consumer counts a message twice if two of its filters match it.
#
# Seen with nats-server 2.15.3 and nats-py 2.17.0: the server accepts the filters orders.eu.* and orders.*.paid, because neither
# covers the other. It delivers a new message on orders.eu.paid once, but the delivery says that one more is pending.
#
# What it means: with such filters, do not take num_pending of a delivery for the number of messages that will follow.
#
# Needs bash, Go and Python 3 with pip. Exit status 0: still so.
set -euo pipefail

dir=$(mktemp -d)
server=
trap '[[ -z $server ]] || { kill "$server"; wait "$server" || true; }; rm -rf "$dir"' EXIT
cd "$dir"

GOBIN=$dir go install github.com/nats-io/nats-server/v2@v2.15.3
python3 -m pip install --quiet --target python nats-py==2.17.0

cat >count.py <<'PYTHON'
import asyncio, sys
import nats

async def main():
    connection = await nats.connect(sys.argv[1])
    js = connection.jetstream()
    await js.add_stream(name="orders", subjects=["orders.>"])
    await js.add_consumer("orders", durable_name="worker", filter_subjects=["orders.eu.*", "orders.*.paid"])
    for subject in "orders.eu.paid", "orders.us.new":
        await js.publish(subject, b"order")
    await asyncio.sleep(0.5)
    worker = await js.pull_subscribe_bind("worker", "orders")
    messages = await worker.fetch(5, timeout=1)
    print(f"{len(messages)} delivered, {messages[-1].metadata.num_pending} pending")
    await connection.close()

asyncio.run(main())
PYTHON

cat >server.conf <<CONF
listen: "127.0.0.1:-1"
ports_file_dir: "$dir"
jetstream { store_dir: "$dir/store" }
CONF
./nats-server -c server.conf -l server.log &
server=$!
for _ in {1..100}; do
    compgen -G "*.ports" >/dev/null && break
    sleep 0.1
done
url=$(python3 -c 'import json, sys; print(json.load(open(sys.argv[1]))["nats"][0])' ./*.ports)

seen=$(PYTHONPATH=python python3 count.py "$url")
echo "$seen"
[[ $seen == "1 delivered, 1 pending" ]]
