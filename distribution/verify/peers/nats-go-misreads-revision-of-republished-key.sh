#!/usr/bin/env bash
# Go programs cannot update a key that a stream republishes into a key/value bucket; other clients can.
#
# Seen with nats-server 2.15.3, nats.go 1.56.0 and nats-py 2.17.0: a stream republishes its messages to $KV.latest.>, so that
# a bucket holds the newest reading of each device. For such a key Get() of nats.go returns the sequence in the stream
# instead of the revision in the bucket, and Update() with it is refused as a conflict, however often it is repeated.
# nats-py returns the right revision and updates the key; so do jnats 2.26.2 and @nats-io/kv 3.4.0 (tried by hand).
# A republished message carries Nats-Stream, Nats-Subject and Nats-Sequence of its stream. A direct get appends the same
# headers for the bucket, so each is there twice: nats.go takes the first, nats-py the last.
#
# What it means: "read, change, update, repeat on conflict" never ends on these keys, although nobody else writes, and
# `nats kv get` shows the wrong revision too. History() and watchers tell the right one.
#
# Needs bash, Go and Python 3 with pip. Exit status 0: still so.
set -euo pipefail

dir=$(mktemp -d)
server=
trap '[[ -z $server ]] || { kill "$server"; wait "$server" || true; }; rm -rf "$dir"' EXIT
cd "$dir"

GOBIN=$dir go install github.com/nats-io/nats-server/v2@v2.15.3
python3 -m pip install --quiet --target python nats-py==2.17.0

cat >latest.go <<'GO'
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	ctx := context.Background()
	js := must(jetstream.New(must(nats.Connect(os.Args[1]))))
	bucket := must(js.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: "latest"}))
	must(js.CreateStream(ctx, jetstream.StreamConfig{
		Name:      "READINGS",
		Subjects:  []string{"readings.>"},
		RePublish: &jetstream.RePublish{Source: "readings.>", Destination: "$KV.latest.>"},
	}))
	for _, room := range []string{"hall", "attic", "cellar"} {
		must(bucket.PutString(ctx, room, "unknown"))
	}
	must(js.Publish(ctx, "readings.boiler", []byte("20")))
	entry, err := bucket.Get(ctx, "boiler")
	for errors.Is(err, jetstream.ErrKeyNotFound) {
		time.Sleep(10 * time.Millisecond)
		entry, err = bucket.Get(ctx, "boiler")
	}
	revision := must(entry, err).Revision()
	history := must(bucket.History(ctx, "boiler"))[0].Revision()
	update := "accepted"
	if _, err := bucket.Update(ctx, "boiler", []byte("21"), revision); err != nil {
		update = "refused"
	}
	fmt.Printf("get %d, history %d, update %s\n", revision, history, update)
}
GO

cat >latest.py <<'PYTHON'
import asyncio, sys
import nats

async def main():
    connection = await nats.connect(sys.argv[1])
    bucket = await connection.jetstream().key_value("latest")
    revision = (await bucket.get("boiler")).revision
    history = (await bucket.history("boiler"))[0].revision
    try:
        await bucket.update("boiler", b"21", last=revision)
        update = "accepted"
    except nats.js.errors.KeyWrongLastSequenceError:
        update = "refused"
    print(f"get {revision}, history {history}, update {update}")
    await connection.close()

asyncio.run(main())
PYTHON

{
    go mod init latest
    go get github.com/nats-io/nats.go@v1.56.0
    go build -o latest latest.go
} 2>build.log || { cat build.log >&2; exit 2; }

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

go=$(./latest "$url")
python=$(PYTHONPATH=python python3 latest.py "$url")
echo "nats.go: $go"
echo "nats-py: $python"

# Seen, the same key read by both:
# nats.go: get 1, history 4, update refused
# nats-py: get 4, history 4, update accepted
[[ $go == "get 1, history 4, update refused" && $python == "get 4, history 4, update accepted" ]]
