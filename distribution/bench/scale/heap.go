// Scenarios about the indexes: their memory, their searches, and restarts.

package main

import (
	"fmt"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// key gives each user ten keys.
func key(i int) string   { return fmt.Sprintf("user.%08d.field%d", i/10, i%10) }
func put(i int) nats.Msg { return message(100, "$KV.B.%s", key(i)) }

func keys(r *run) {
	r.start()
	bucket := must(r.js.CreateKeyValue(r.ctx, jetstream.KeyValueConfig{Bucket: "B"}))
	n := r.fill("KV_B", scaled(500_000), put)
	user := func(i int) int { return n / 10 / 20 * i }
	r.beside("watch20", func() {
		for i := range 20 {
			watcher := must(bucket.Watch(r.ctx, fmt.Sprintf("user.%08d.*", user(i))))
			seen := 0
			for <-watcher.Updates() != nil {
				seen++
			}
			expect("watched keys", seen, 10)
			check(watcher.Stop())
		}
	})
	r.beside("guarded20", func() { // puts that expect the last sequence of a wildcard
		var err error
		for i := 0; i < 20 && err == nil; i++ {
			m, all := put(user(i)*10), fmt.Sprintf("$KV.B.user.%08d.*", user(i))
			_, err = r.js.PublishMsg(r.ctx, &m, jetstream.WithExpectLastSequenceForSubject(uint64(user(i)*10+10), all))
		}
		r.fail("overwrite_refused", err)
	})
	r.beside("list", func() {
		seen := 0
		for range must(bucket.ListKeys(r.ctx)).Keys() {
			seen++
		}
		expect("listed keys", seen, n)
	})
	r.fail("delete_refused", bucket.Delete(r.ctx, key(0)))
	r.restart("restart", syscall.SIGTERM, "KV_B")
	r.beside("subjects", func() { r.subjectsPage("KV_B", n, 1) })
	if *memory > 0 {
		r.beside("subjects3", func() { r.subjectsPage("KV_B", n, 3) })
	}
}

func history(r *run) {
	const depth, updated = 3, 10_000
	r.start()
	must(r.js.CreateKeyValue(r.ctx, jetstream.KeyValueConfig{Bucket: "B", History: depth}))
	n := scaled(100_000)
	r.fill("KV_B", depth*n, func(i int) nats.Msg { return put(i % n) })
	// The second put of a key is the steady state: its oldest value has to be searched for.
	for _, name := range []string{"first_puts", "second_puts"} {
		r.beside(name, func() { check(r.publish(updated, func(i int) nats.Msg { return put(i * n / updated) })) })
	}
	expect("messages", r.count("KV_B"), depth*n)
	r.restart("restart", syscall.SIGTERM, "KV_B")
}

func ids(r *run) {
	r.start()
	r.create(jetstream.StreamConfig{Name: "S", Duplicates: time.Hour})
	identified := func(i int) nats.Msg {
		m := message(200, "S.order")
		m.Header = nats.Header{jetstream.MsgIDHeader: {fmt.Sprintf("order-%016d", i)}}
		return m
	}
	written := r.bytesWritten()
	n := r.fill("S", scaled(2_000_000), identified)
	r.noteRatio("written_per_payload", r.bytesWritten()-written, n*200)
	repeat := func(name string) { // from the oldest id on, evenly spread
		before := r.count("S")
		r.fail(name+"_refused", r.publish(1000, func(i int) nats.Msg { return identified(i * n / 1000) }))
		twice := r.count("S") - before
		r.note(name+"_stored_twice_of_1000", twice)
		r.failed = r.failed || twice > 0
	}
	repeat("running")
	r.restart("restart", syscall.SIGTERM, "S")
	repeat("restarted")
}

func messages(r *run) {
	r.start()
	r.create(jetstream.StreamConfig{Name: "S"})
	r.fill("S", scaled(3_000_000), func(i int) nats.Msg { return message(50, "S.%d", i%100) })
	r.noteMB("disk", r.disk())
	r.restart("killed", syscall.SIGKILL, "S")
	r.restart("restart", syscall.SIGTERM, "S")
	r.beside("delete", func() { check(r.js.DeleteStream(r.ctx, "S")) })
}

// streams fills many streams in turns, so that every write has messages of many of them.
func streams(r *run) {
	const each = 200
	r.start()
	n := scaled(5000)
	r.beside("create", func() {
		for i := range n {
			r.create(jetstream.StreamConfig{Name: fmt.Sprint("S", i)})
		}
	})
	r.noteRSS("create")
	full := func() (count int) {
		list := r.js.ListStreams(r.ctx)
		for info := range list.Info() {
			if info.Config.Name != "SMALL" && info.State.Msgs == each {
				count++
			}
		}
		check(list.Err())
		return count
	}
	r.beside("fill", func() {
		check(r.publish(n*each, func(i int) nats.Msg { return message(200, "S%d.event", i%n) }))
		for i := range n { // an acknowledgement says nothing about other streams, which may lag
			r.until(func() bool { return r.count(fmt.Sprint("S", i)) == each })
		}
	})
	r.noteRSS("fill")
	r.noteMB("disk", r.disk())
	r.restart("killed", syscall.SIGKILL, fmt.Sprint("S", n-1))
	r.beside("list", func() { expect("streams with all their messages", full(), n) })
	r.beside("replay", func() { r.replay(fmt.Sprint("S", n/2), each) })
}

func memoryStream(r *run) {
	n := scaled(1_000_000)
	r.options = fmt.Sprintf("max_mem: %d", n*1100)
	r.start()
	r.create(jetstream.StreamConfig{Name: "S", Storage: jetstream.MemoryStorage, MaxMsgs: int64(n), MaxBytes: int64(n * 1050)})
	each := func(i int) nats.Msg { return message(1000, "S.%d", i%100) }
	if r.fill("S", n, each) == n {
		r.beside("turnover", func() { check(r.publish(3*n, each)) })
		r.timed("replay", func() { r.replay("S", n) })
	}
}
