// Alice's keys through both APIs of the Go client. Argument: URL.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const key = "alice.go"

func must[T any](value T, err error) T {
	same(nil, err)
	return value
}

func same(wanted, seen any) {
	if wanted != seen {
		panic(fmt.Sprint(seen, " is not ", wanted))
	}
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	connection := must(nats.Connect(os.Args[1], nats.CustomInboxPrefix("_INBOX_alice")))
	defer connection.Close()
	js := must(jetstream.New(connection))
	bucket := must(js.KeyValue(ctx, "profiles"))
	revision := must(bucket.Update(ctx, key, []byte("Oslo"), must(bucket.Create(ctx, key, nil))))
	same("Oslo", string(must(bucket.Get(ctx, key)).Value()))
	same("Oslo", string(must(bucket.GetRevision(ctx, key, revision)).Value()))
	same(1, len(must(bucket.History(ctx, key))))
	same(key, <-must(bucket.ListKeysFiltered(ctx, "alice.>")).Keys())
	same(key, (<-must(bucket.Watch(ctx, "alice.>")).Updates()).Key())
	consumer := must(js.CreateConsumer(ctx, "KV_profiles", jetstream.ConsumerConfig{FilterSubject: "$KV.profiles." + key}))
	same(nil, must(consumer.Next()).DoubleAck(ctx))
	_, err := bucket.Get(ctx, "bob.city")
	same(true, err != nil)
	fmt.Println("Go:", err)
	_, err = bucket.Keys(ctx)
	same(true, err != nil)

	legacy := must(connection.JetStream())
	same(1, len(must(must(legacy.KeyValue("profiles")).History(key))))
	same(nil, must(must(legacy.PullSubscribe("$KV.profiles."+key, "go")).Fetch(1))[0].AckSync())
	same(nil, bucket.Delete(ctx, key))
	same(nil, bucket.Purge(ctx, key))
}
