#!/usr/bin/env bash
# A stream with interest retention drops acknowledged messages after the filter of its consumer is removed.
#
# Seen with nats-server 2.15.3 and nats-py 2.17.0: a consumer has the filter orders.eu, and an update removes the filter so that
# it gets all orders. The server accepts the update and acknowledges each later publish, but the stream keeps none of them, not
# even those on orders.eu. An update to the filter orders.> keeps them all.
#
# What it means: widen a filter to a wildcard; do not remove it.
#
# Needs bash, Go and Python 3 with pip. Exit status 0: still so.
set -euo pipefail

dir=$(mktemp -d)
server=
trap '[[ -z $server ]] || { kill "$server"; wait "$server" || true; }; rm -rf "$dir"' EXIT
cd "$dir"

GOBIN=$dir go install github.com/nats-io/nats-server/v2@v2.15.3
python3 -m pip install --quiet --target python nats-py==2.17.0

cat >widen.py <<'PYTHON'
import asyncio, sys
import nats

async def main():
    connection = await nats.connect(sys.argv[1])
    js = connection.jetstream()
    for name, wider in ("wildcard", "orders.>"), ("removed", None):
        await js.add_stream(name=name, subjects=["orders.>"], retention="interest")
        await js.add_consumer(name, durable_name="worker", filter_subject="orders.eu")
        await js.add_consumer(name, durable_name="worker", filter_subject=wider)
        for subject in "orders.eu", "orders.us":
            await js.publish(subject, b"order")
        print(f"{name}: {(await js.stream_info(name)).state.messages} of 2 kept")
        await js.delete_stream(name)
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

seen=$(PYTHONPATH=python python3 widen.py "$url")
echo "$seen"
[[ $seen == $'wildcard: 2 of 2 kept\nremoved: 0 of 2 kept' ]]
