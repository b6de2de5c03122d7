#!/usr/bin/env bash
# A bcrypt hash as route password leaves holes in a cluster that is joined through one seed.
#
# Seen with nats-server 2.15.3 and nats-py 2.17.0: three servers, B and C have a route to the seed A only. With the route
# password in plain text, B and C find each other through A. With its bcrypt hash in the same place (routes to A still
# carry the plain password), A accepts both, but B and C refuse each other for ever: to a server that it learns of from
# another one, a server sends the password of its own `cluster { authorization {} }` block, which is the hash.
#
# What it means: every configured route is up, clients connect everywhere, and a message published on B never reaches a
# subscriber on C. List all servers in `routes` of each one, or keep the route password in plain text and protect the file.
#
# Needs bash, Go and Python 3 with pip. Exit status 0: still so.
set -euo pipefail

dir=$(mktemp -d)
servers=()
stop() {
    if ((${#servers[@]})); then
        kill "${servers[@]}" 2>/dev/null || true
        wait "${servers[@]}" 2>/dev/null || true
        servers=()
    fi
}
trap 'stop; rm -rf "$dir"' EXIT

GOBIN=$dir go install github.com/nats-io/nats-server/v2@v2.15.3
python3 -m pip install --quiet --target "$dir/python" nats-py==2.17.0

password=ride-the-long-train-home
hash='$2a$08$Y7nPUeqUcKrieBsKZWJmaubsQ3eowdx2HAFEHct0T93WaSBzmEIDO' # of that password, by `nats server passwd`

# start NAME ROUTE-PASSWORD [SEED]: starts a server on free ports and waits until it has written them down.
start() {
    mkdir -p "$dir/$1"
    cat >"$dir/$1.conf" <<CONF
server_name: $1
listen: "127.0.0.1:-1"
http: "127.0.0.1:-1"
ports_file_dir: "$dir/$1"
log_file: "$dir/$1.log"
cluster {
  name: demo
  listen: "127.0.0.1:-1"
  authorization { user: route, password: "$2" }
  routes: [${3:+"nats://route:$password@$3"}]
}
CONF
    rm -f "$dir/$1"/*.ports "$dir/$1.log"
    "$dir/nats-server" -c "$dir/$1.conf" &
    servers+=($!)
    for _ in {1..100}; do
        compgen -G "$dir/$1/*.ports" >/dev/null && return
        sleep 0.1
    done
    echo "server $1 did not start" >&2
    exit 2
}

# address NAME KIND: host and port of a server, KIND is nats or cluster.
address() {
    python3 -c 'import json, sys; print(json.load(open(sys.argv[1]))[sys.argv[2]][0].split("//")[1])' "$dir/$1"/*.ports "$2"
}

cat >"$dir/cross.py" <<'PYTHON'
"""Publishes on each server for ten seconds; prints which other servers' subscribers get something."""
import asyncio, sys
import nats

async def main():
    servers = dict(zip("ABC", [await nats.connect(address) for address in sys.argv[1:]]))
    seen = set()
    for name, connection in servers.items():
        async def note(message, to=name):
            seen.add(message.data.decode() + to)
        await connection.subscribe("news", cb=note)
    for _ in range(100):
        for name, connection in servers.items():
            await connection.publish("news", name.encode())
        await asyncio.sleep(0.1)
    print(*(a + "->" + b for a in "ABC" for b in "ABC" if a != b and a + b in seen))
    for connection in servers.values():
        await connection.close()

asyncio.run(main())
PYTHON

# delivered ROUTE-PASSWORD: the pairs of servers between which messages pass.
delivered() {
    start A "$1"
    local seed
    seed=$(address A cluster)
    start B "$1" "$seed"
    start C "$1" "$seed"
    PYTHONPATH=$dir/python python3 "$dir/cross.py" "$(address A nats)" "$(address B nats)" "$(address C nats)" >"$dir/pairs"
    stop
}

delivered "$password"
plain=$(<"$dir/pairs")
delivered "$hash"
hashed=$(<"$dir/pairs")
echo "plain password: $plain"
echo "bcrypt hash:    $hashed"
grep -h -m 1 -i "authorization\|authentication" "$dir/B.log" "$dir/C.log" | cut -d ' ' -f 4- || true

# Seen:
# plain password: A->B A->C B->A B->C C->A C->B
# bcrypt hash:    A->B A->C B->A C->A
[[ $plain == "A->B A->C B->A B->C C->A C->B" && $hashed == "A->B A->C B->A C->A" ]]
