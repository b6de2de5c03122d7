package main

import (
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

// A tally is a bucket whose nth message has the key and value n, with a watcher and a consumer in memory.
// One goroutine writes each of its counters.
type tally struct {
	*scenario
	app            *client
	bucket, stream string
	consumers      []string

	// Each counts the messages up to the first gap.
	sent, stored, watched, settled atomic.Int64
	isStored                       map[int64]bool  // the receiver of answers owns it
	isSettled                      map[string]bool // by value; the worker owns it
	longestWait                    time.Duration   // the historyLock guards it
}

func newTally(c *scenario, s *server, storage string, replicas int) *tally {
	bucket := fmt.Sprint(storage, replicas)
	t := &tally{scenario: c, app: c.open(s, appAccount), bucket: bucket, stream: "KV_" + bucket, isStored: map[int64]bool{}, isSettled: map[string]bool{}}
	t.app.addStream(t.stream, object{"subjects": []string{t.key(">")}, "storage": storage, "num_replicas": replicas, "max_msgs_per_subject": 2})
	t.app.addConsumer(t.stream, "worker", object{"mem_storage": true})
	watcher := must(must(must(t.app.JetStream(nats.MaxWait(*patience))).KeyValue(bucket)).WatchAll(nats.UpdatesOnly()))
	go func() {
		for update := range watcher.Updates() {
			if next := t.watched.Add(1); update.Key() != fmt.Sprint(next) {
				t.fault("the watcher of %s gets %s in place of %d", t.stream, update.Key(), next)
			}
		}
	}()
	t.consumers = t.consumerNames()
	return t
}

func (t *tally) key(name any) string { return fmt.Sprint("$KV.", t.bucket, ".", name) }

func (t *tally) consumerNames() []string {
	var list struct{ Consumers []string }
	t.require("list the consumers", t.app.api("CONSUMER.NAMES."+t.stream, nil, &list))
	return list.Consumers
}

// publish does not wait. A message that is lost, overtaken or stored twice shifts the sequences.
func (t *tally) publish() {
	number, sent := int(t.sent.Add(1)), now()
	t.require("publish", t.app.send(&nats.Msg{Subject: t.key(number), Data: []byte(strconv.Itoa(number))}, func(answer *nats.Msg) {
		var ack pubAck
		if t.require("publish "+t.key(number), decode(answer, &ack)) {
			t.require("keep the order", unless(ack.Seq == number, "%s has the sequence %d", t.key(number), ack.Seq))
			t.record(func() { t.longestWait = max(t.longestWait, sent.age()) })
			for t.isStored[int64(number)] = true; t.isStored[t.stored.Load()+1]; {
				t.stored.Add(1)
			}
		}
	}))
}

func (t *tally) get() {
	if last := t.stored.Load(); last > 0 {
		answer, err := t.app.Request("$JS.API.DIRECT.GET."+t.stream+"."+t.key(last), nil, *patience)
		if err == nil {
			err = unless(string(answer.Data) == fmt.Sprint(last), "%v %q", answer.Header, answer.Data)
		}
		t.require("get "+t.key(last), err)
	}
}

func (t *tally) query() {
	if last := t.stored.Load(); last > 0 {
		t.require("ask the API", t.app.api("STREAM.MSG.GET."+t.stream, object{"seq": last}, nil))
	}
	t.require("ask the API", t.app.api("CONSUMER.INFO."+t.stream+".worker", nil, nil))
	t.require("ask the API", t.app.api("STREAM.PURGE."+t.stream, object{"filter": t.key("none")}, nil))
}

func (t *tally) work() {
	messages, end, err := t.app.fetch(apiRequest("CONSUMER.MSG.NEXT."+t.stream+".worker", object{"batch": pullBatch, "expires": pullExpiry}), pullBatch)
	if end != nil && statusOf(end) != "408" && statusOf(end) != "409" {
		err = decode(end, nil)
	}
	t.require("pull from "+t.stream, err)
	for _, message := range messages {
		t.require("keep an ack", unless(!t.isSettled[string(message.Data)], "%s is delivered again", message.Subject))
	}
	inParallel(messages, func(message *nats.Msg) {
		t.require("acknowledge", t.app.ask(&nats.Msg{Subject: message.Reply, Data: []byte("+ACK")}, toLeader, nil))
	})
	each(messages, func(message *nats.Msg) { t.isSettled[string(message.Data)] = true })
	for t.isSettled[fmt.Sprint(t.settled.Load()+1)] {
		t.settled.Add(1)
	}
}

// audit returns the longest wait for a PubAck since the last audit.
func (t *tally) audit() (pause time.Duration) {
	sent := t.sent.Load()
	if !t.expect(t.stream+" catches up", func() error {
		stored, watched, settled := t.stored.Load(), t.watched.Load(), t.settled.Load()
		return unless(min(stored, watched, settled) >= sent, "of %d messages, %d are stored, %d watched and %d settled", sent, stored, watched, settled)
	}) {
		return 0
	}
	state, names := t.app.state(t.stream), t.consumerNames()
	demand(state.Messages == state.Last, "%s has lost messages: %+v", t.stream, state)
	// The library replaces the consumer of a watcher that has ended.
	t.require("keep the watcher", unless(slices.Equal(names, t.consumers), "%s has %v in place of %v", t.stream, names, t.consumers))
	t.record(func() { pause, t.longestWait = t.longestWait, 0 })
	return pause
}
