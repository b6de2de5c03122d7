#!/usr/bin/env bash
# The backup of a key/value bucket lacks the keys that are written while it runs.
#
# Seen with nats-server 2.15.3 and nats 0.5.1: a bucket has 50 MB of values, and one key that a client writes again and again. The
# backup reads up to the last sequence of its beginning. When it comes there, a later value has replaced that of the busy key.
#
# What it means: the restored bucket has neither the old value nor a new one, although the key was never deleted, and both commands
# report success. Stop the writers for a backup.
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

./nats kv add B >/dev/null
./nats bench kv put --bucket B --msgs 1000 --size 50KB --no-progress &>/dev/null
./nats pub '$KV.B.busy' value --count 1000000 --sleep 1ms &>/dev/null &
writer=$!
sleep 1
before=$(./nats kv ls B | wc -l)
./nats stream backup KV_B backup --no-progress &>/dev/null
kill $writer
./nats kv del B --force
./nats stream restore backup --no-progress &>/dev/null
after=$(./nats kv ls B | wc -l)
echo "the bucket has $before keys before the backup and $after after the restore"

# Seen: the bucket has 1001 keys before the backup and 1000 after the restore
[[ $before == 1001 && $after == 1000 ]]
