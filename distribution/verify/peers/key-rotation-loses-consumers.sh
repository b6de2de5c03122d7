#!/usr/bin/env bash
# Changing the key of an encrypted store with prev_key keeps the streams, and the server starts without their consumers.
#
# Seen with nats-server 2.15.3 and nats 0.5.1: a stream has three messages and a durable consumer. The server is stopped, and
# started with a new key and the former one as prev_key. It converts the stream, warns "Error adding consumer" with "message
# authentication failed", and becomes ready.
#
# What it means: an application that creates its consumer anew gets the messages again that it has acknowledged. Back the streams
# up with their consumers before a change of the key.
#
# Needs bash and Go. Exit status 0: still so.
set -euo pipefail

dir=$(mktemp -d)
server=
stop() { [[ -z $server ]] || { kill "$server"; wait "$server" || true; }; }
trap 'stop; rm -rf "$dir"' EXIT
GOBIN=$dir go install github.com/nats-io/nats-server/v2@v2.15.3
GOBIN=$dir go install github.com/nats-io/natscli/nats@v0.5.1
cd "$dir"

restart() {
    stop
    rm -f log
    echo "jetstream { store_dir: store, $1 }" >conf
    ./nats-server -c conf -a 127.0.0.1 -p -1 -l log &
    server=$!
    for _ in {1..100}; do
        grep -qs 'Server is ready' log && break
        sleep 0.1
    done
    NATS_URL=$(sed -n 's/.*Listening for client connections on //p' log)
    export NATS_URL
}

state() {
    ./nats stream info ORDERS --json | grep -oE '"(messages|consumer_count)": [0-9]+' | xargs
}

restart 'key: first'
./nats stream add ORDERS --subjects orders --defaults >/dev/null
./nats consumer add ORDERS SHIPPING --pull --defaults >/dev/null
./nats request orders order --count 3 &>/dev/null
./nats consumer next ORDERS SHIPPING >/dev/null
restart 'key: first'
same=$(state)
restart 'key: second, prev_key: first'
changed=$(state)
echo "same key: $same; new key: $changed"
grep -o 'Error adding consumer.*' log

# Seen: same key: messages: 3 consumer_count: 1; new key: messages: 3 consumer_count: 0
[[ $same == 'messages: 3 consumer_count: 1' && $changed == 'messages: 3 consumer_count: 0' ]]
