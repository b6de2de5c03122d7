package main

import (
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

func registerAdministration() {
	register(
		// 100 streams are created, updated and deleted beside N others.
		operation{"stream-lifecycle", 150, flat, func(t *trial, n int) {
			t.waitsForEachFsync()
			t.streams(n)
			t.timed(func() {
				parallel(100, func(i int) {
					config := streamConfig{Name: fmt.Sprint("NEW", i), Subjects: []string{fmt.Sprintf("new.%d.>", i)}}
					t.stream(config)
					config.MaxMsgs = 1000
					must(t.js.UpdateStream(t, config))
					check(t.js.DeleteStream(t, config.Name))
				})
			})
		}},
		// 1,000 account infos, which many clients ask for when they open a bucket.
		operation{"account-info", 100, flat, func(t *trial, n int) {
			t.streams(n)
			t.timed(func() { parallel(1000, func(int) { equal(must(t.js.AccountInfo(t)).Streams, n) }) })
		}},
		operation{"streams-list", 100, linear, func(t *trial, n int) {
			t.streams(n)
			t.timed(func() {
				for range 10 {
					equal(count(t.js.ListStreams(t).Info()), n)
				}
			})
		}},
		// 200 durable consumers are created and deleted beside N others.
		operation{"consumer-lifecycle", 90, flat, func(t *trial, n int) {
			t.waitsForEachFsync()
			s := t.events(streamConfig{}, 1000)
			t.consumers(s, n)
			t.timed(func() {
				parallel(200, func(i int) {
					name := fmt.Sprint("NEW", i)
					must(s.CreateConsumer(t, consumerConfig{Durable: name, FilterSubject: fmt.Sprintf("s.%d.k1", i)}))
					check(s.DeleteConsumer(t, name))
				})
			})
		}},
		operation{"consumers-list", 90, linear, func(t *trial, n int) {
			s := t.events(streamConfig{}, 1000)
			t.consumers(s, n)
			t.timed(func() {
				for range 10 {
					equal(count(s.ListConsumers(t).Info()), n)
				}
			})
		}},
		// 1,000 infos of a stream with N messages.
		operation{"stream-info", 10000, flat, func(t *trial, n int) {
			t.events(streamConfig{}, n)
			t.timed(func() {
				parallel(1000, func(int) { equal(must(t.js.Stream(t, "S")).CachedInfo().State.Msgs, uint64(n)) })
			})
		}},
		// 200 consumers start at the time of a message near the end of N.
		operation{"consumer-start-time", 10000, flat, func(t *trial, n int) {
			s := t.events(streamConfig{}, n)
			start := must(s.GetMsg(t, uint64(n-100))).Time
			config := consumerConfig{DeliverPolicy: jetstream.DeliverByStartTimePolicy, OptStartTime: &start, InactiveThreshold: time.Minute}
			t.timed(func() {
				parallel(200, func(int) {
					pending := must(s.CreateConsumer(t, config)).CachedInfo().NumPending
					expect(pending > 100 && pending < uint64(n), "%d are pending", pending)
				})
			})
		}},
		operation{"mirror-copy", 10000, linear, func(t *trial, n int) {
			t.events(streamConfig{}, n)
			t.timed(func() { t.untilHolds(t.stream(streamConfig{Name: "M", Mirror: &jetstream.StreamSource{Name: "S"}}), n) })
		}},
		// 500 of N keys are purged, each with a rollup.
		operation{"kv-purge", 5000, flat, func(t *trial, n int) {
			t.waitsForEachFsync()
			kv := t.bucket(n, 3)
			t.timed(func() { parallel(500, func(i int) { check(kv.Purge(t, fmt.Sprintf("device.%d.state", i*7))) }) })
		}},
	)
}

// registerClusterAdministration has the same calls on three replicas.
func registerClusterAdministration() {
	for _, op := range operations {
		if n, chosen := map[string]int{"stream-lifecycle": 20, "account-info": 20, "streams-list": 20, "consumer-lifecycle": 10}[op.name]; chosen {
			register(operation{"replicated-" + op.name, n, op.growth, func(t *trial, n int) {
				t.syncAlways = !t.server.natrium && strings.HasSuffix(op.name, "lifecycle")
				t.cluster()
				op.run(t, n)
			}})
		}
	}
}

func count[T any](items <-chan T) (n int) {
	for range items {
		n++
	}
	return n
}
