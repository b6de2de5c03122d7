package main

import (
	"fmt"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func registerEncryption() {
	for _, cipher := range []string{"aes", "chachapoly"} {
		register(operation{"encrypted-" + cipher, 5000, linear, func(t *trial, n int) {
			t.open(setup{settings: `jetstream { store_dir: "@DIR@", key: "a key for this test", cipher: ` + cipher + " }"})
			t.writeAndRead(t.stream(streamConfig{}), n)
		}})
	}
}

func registerArchives() {
	register(
		operation{"archive-upload", 3000, linear, func(t *trial, n int) {
			s := t.archived()
			t.timed(func() { t.upload(s, n) })
		}},
		operation{"archive-consume", 3000, linear, func(t *trial, n int) {
			s := t.archived()
			t.upload(s, n)
			t.timed(func() { t.readAll(s, n) })
		}},
		// 200 gets of single messages, from anywhere among N.
		operation{"archive-get", 3000, flat, func(t *trial, n int) {
			s, order := t.archived(), shuffled(n)
			t.upload(s, n)
			t.timed(func() {
				parallel(200, func(i int) { equal(string(must(s.GetMsg(t, uint64(order[i]+1))).Data), string(document(order[i]))) })
			})
		}},
	)
}

// archived creates a stream whose messages move to a directory at once.
func (t *trial) archived() jetstream.Stream {
	t.natriumOnly()
	t.open(setup{settings: withJetStream +
		`plugins { store-s3 { archives { cold { directory: "@DIR@/archive", accounts: "*", upload_delay: "10ms" } } } }`})
	return t.stream(streamConfig{Metadata: map[string]string{"natrium.archive": "cold", "natrium.local_age": "1ms"}})
}

// upload publishes n documents, and waits until none is local.
func (t *trial) upload(s jetstream.Stream, n int) {
	t.write(n)
	t.until(func() bool {
		archive, _ := t.api("STREAM.INFO.S", nil)["state"].(object)["archive"].(object)
		return archive["local_bytes"] == 0.0
	})
	t.untilHolds(s, n)
}

// The times of these operations are the sums of three servers.
func registerReplicas() {
	register(
		operation{"replicated-publish", 5000, linear, func(t *trial, n int) {
			s := t.replicated()
			t.timed(func() { t.publish(n, func(i int) *nats.Msg { return message(fmt.Sprint("s.", i%100)) }) })
			t.untilHolds(s, n)
		}},
		operation{"replicated-consume", 5000, linear, func(t *trial, n int) {
			s := t.replicated()
			t.write(n)
			c := must(s.CreateConsumer(t, consumerConfig{Durable: "C"}))
			t.timed(func() {
				t.consume(c, n, ack)
				t.until(func() bool { return must(c.Info(t)).AckFloor.Stream == uint64(n) })
			})
		}},
		// 200 watches of one key each, in a bucket of N keys.
		operation{"replicated-watch", 2000, flat, func(t *trial, n int) {
			t.cluster()
			t.watch(t.bucket(n, 1))
		}},
		operation{"replicated-put", 300, linear, func(t *trial, n int) {
			t.waitsForEachFsync()
			t.cluster()
			kv := t.bucket(0, 1)
			t.timed(func() { parallel(n, func(i int) { must(kv.Put(t, fmt.Sprint("key", i%100), payload)) }) })
		}},
	)
}

func (t *trial) cluster() {
	t.replicas = replicas
	t.open(setup{settings: withJetStream, clustered: true})
}

func (t *trial) replicated() jetstream.Stream {
	t.cluster()
	return t.stream(streamConfig{})
}

// write publishes n documents.
func (t *trial) write(n int) {
	t.publish(n, func(i int) *nats.Msg { return &nats.Msg{Subject: "s.a", Data: document(i)} })
}

func (t *trial) readAll(s jetstream.Stream, n int) {
	t.consume(must(s.CreateConsumer(t, consumerConfig{AckPolicy: jetstream.AckNonePolicy})), n, ignore)
}

func (t *trial) writeAndRead(s jetstream.Stream, n int) {
	t.timed(func() {
		t.write(n)
		t.readAll(s, n)
	})
}
