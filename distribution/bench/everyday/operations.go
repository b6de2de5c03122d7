package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

var payload = make([]byte, 512)

// An operation is one call of an application. Its rate is for the steady scenario, in calls a second.
type operation struct {
	name string
	rate float64
	call func(n int) error
	// calls counts them, so that no message ID is used twice.
	calls int
}

func failure[T any](_ T, err error) error { return err }

func operations(s *system) []*operation {
	nc, _ := s.connect()
	_, js := s.connect()
	bucket := must(js.KeyValue(ctx, "B"))
	return []*operation{
		{name: "request", rate: 500, call: func(int) error { return failure(nc.Request("echo", payload, 5*time.Second)) }},
		{name: "publish", rate: 500, call: func(n int) error {
			return failure(js.Publish(ctx, fmt.Sprint("orders.", n%1000), payload, jetstream.WithMsgID(fmt.Sprint(n))))
		}},
		{name: "kv-put", rate: 100, call: func(n int) error { return failure(bucket.Put(ctx, fmt.Sprint("user.", n*7919%100000), payload)) }},
		{name: "kv-get", rate: 200, call: func(int) error { return failure(bucket.Get(ctx, "settings")) }},
		{name: "kv-watch", rate: 5, call: func(int) error {
			watcher, err := bucket.Watch(ctx, "settings")
			if err != nil {
				return err
			}
			if <-watcher.Updates() == nil {
				return errors.New("the watch has no value")
			}
			return watcher.Stop()
		}},
		{name: "connect", rate: 10, call: func(int) error {
			other, err := nats.Connect(s.url)
			other.Close()
			return err
		}},
	}
}

// fill publishes count messages on prefix0, prefix1 and so on.
func fill(js jetstream.JetStream, prefix string, count int) {
	for first := 0; first < count; first += 2000 {
		var answers []jetstream.PubAckFuture
		for n := first; n < min(first+2000, count); n++ {
			answers = append(answers, must(js.PublishAsync(fmt.Sprint(prefix, n), payload[:64])))
		}
		for _, answer := range answers {
			select {
			case <-answer.Ok():
			case err := <-answer.Err():
				check(err)
			}
		}
	}
}
