#!/usr/bin/env bash
# A source acknowledges the jobs of a work queue that was created anew, and does not store them.
#
# Seen with nats-server 2.15.3 and nats 0.5.1: ALL sources the work queue JOBS through a consumer that the user has made. JOBS and
# its consumer are deleted and created again, and get as many jobs as before. ALL ignores them, since it knows their sequences.
# The count in the next heartbeat is the one that it expects, so it answers flow control, and JOBS deletes the jobs.
#
# What it means: acknowledged messages are in neither stream, and nothing reports it. Give the new consumer another name.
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
    ./nats stream info "$1" --json | sed -n 's/.*"messages": \([0-9]*\).*/\1/p'
}
api() {
    ./nats request "\$JS.API.$1" "$2" &>/dev/null
}

for _ in 1 2; do
    api STREAM.DELETE.JOBS '{}'
    api STREAM.CREATE.JOBS '{"name":"JOBS","retention":"workqueue"}'
    api CONSUMER.CREATE.JOBS.C '{"stream_name":"JOBS","config":{"durable_name":"C","deliver_subject":"to","ack_policy":"flow_control"}}'
    api STREAM.CREATE.ALL '{"name":"ALL","sources":[{"name":"JOBS","consumer":{"name":"C","deliver_subject":"to"}}]}'
    ./nats request JOBS job --count 3 &>/dev/null
    sleep 15
done
echo "of 6 jobs, ALL has $(count ALL) and JOBS has $(count JOBS)"

# Seen: of 6 jobs, ALL has 3 and JOBS has 0
[[ $(count ALL) == 3 && $(count JOBS) == 0 ]]
