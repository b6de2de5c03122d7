#!/usr/bin/env bash
# Restoring a stream together with the stream that it sources doubles every sourced message.
#
# Seen with nats-server 2.15.3 and nats 0.5.1: ALL sources ORDERS, and both have three messages. Both are backed up, deleted and
# restored. A restored stream has a new creation time, and so a new identity. ALL takes ORDERS for a stream that was created
# anew, and copies it again from its first message.
#
# What it means: after a disaster recovery, the consumers of an aggregate get its history twice. Restore only the origins, and
# create the aggregate anew.
#
# Needs bash and Go. Exit status 0: still so.
set -euo pipefail

dir=$(mktemp -d)
server=
trap '[[ -z $server ]] || { kill "$server"; wait "$server" || true; }; rm -rf "$dir"' EXIT
GOBIN=$dir go install github.com/nats-io/nats-server/v2@v2.15.3
GOBIN=$dir go install github.com/nats-io/natscli/nats@v0.5.1
cd "$dir"

./nats-server -js -sd store -a 127.0.0.1 -p -1 -l log &
server=$!
for _ in {1..100}; do
    grep -qs 'Server is ready' log && break
    sleep 0.1
done
NATS_URL=$(sed -n 's/.*Listening for client connections on //p' log)
export NATS_URL

count() {
    sleep 5
    ./nats stream info ALL --json | sed -n 's/.*"messages": \([0-9]*\).*/\1/p'
}

./nats stream add ORDERS --subjects orders --defaults >/dev/null
./nats request '$JS.API.STREAM.CREATE.ALL' '{"name":"ALL","sources":[{"name":"ORDERS"}]}' &>/dev/null
./nats request orders order --count 3 &>/dev/null
before=$(count)
for stream in ALL ORDERS; do
    ./nats stream backup $stream $stream --no-progress &>/dev/null
    ./nats stream rm $stream --force
done
for stream in ORDERS ALL; do
    ./nats stream restore $stream --no-progress &>/dev/null
done
after=$(count)
echo "ALL has $before messages before the backup and $after after the restore"

# Seen: ALL has 3 messages before the backup and 6 after the restore
[[ $before == 3 && $after == 6 ]]
