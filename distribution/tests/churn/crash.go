package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
)

// Each turn is one life of the server, which ends with SIGKILL while all features are at work.
var crashWorkload = workload{
	play: playCrashes, sizes: []int{1}, operations: []string{"kill", "power", "full-disk", "clock-back", "pid-1"},
	mounting: []string{"power", "full-disk"}, flags: []string{"other"},
}

const clockBackHours = 2

// keptLarge is the number of messages that the stream LARGE keeps.
const keptLarge = 300

// A crashHistory is what was sent and what was promised. Messages are known by their numbers. Only the main goroutine uses it.
type crashHistory struct {
	*scenario
	last                      int
	promised                  map[string][]int // by stream
	sequences                 map[int]int      // in LOG
	erasing, erased, consumed map[int]bool
	batches                   [][]int
	values                    map[string]int // the last acknowledged one of each key
	large                     map[int]int    // the acknowledged numbers in LARGE, by sequence
	increments, refusals      int
}

func playCrashes(c *scenario) {
	h := &crashHistory{scenario: c, promised: map[string][]int{}, sequences: map[int]int{},
		erasing: map[int]bool{}, erased: map[int]bool{}, consumed: map[int]bool{}, values: map[string]int{}, large: map[int]int{}}
	s, key, cipher, encryption := c.servers[0], 0, "aes", ""
	c.settings = func(s *server) string { return s.plainConfig("scrub_interval: \"5s\"\n" + encryption) }
	for turn, name := range c.turns() {
		former := key
		if turn > 2 && c.choices.IntN(10) < 3 {
			key, cipher = key+1, pick(c.choices, "aes", "chacha")
		}
		if key > 0 {
			encryption = fmt.Sprintf("key: key%d, prev_key: key%d, cipher: %s", key, former, cipher)
		}
		s.program, s.isPID1, s.hoursAhead = []string{"", *otherFlag}[turn%2], name == "pid-1", 0
		if name == "clock-back" {
			s.hoursAhead = -clockBackHours
		}
		if c.choices.IntN(5) == 0 {
			s.revive()
			succeed(s.awaitLog(s.logOffset, "Using configuration", startTimeout))
			time.Sleep(h.upTo(time.Second))
			s.crash()
		}
		h.live(s, turn == 0, name == "full-disk")
		if name == "power" {
			dropUnsyncedWrites(s)
		}
	}
	succeed(s.start())
	h.verify(c.open(s, appAccount))
	c.count("keys", key)
	c.count("messages", h.last)
	c.count("large", len(h.large))
	c.count("erased", len(h.erased))
	c.count("consumed", len(h.consumed))
	c.count("refused", h.refusals)
}

func (c *scenario) upTo(limit time.Duration) time.Duration {
	return time.Duration(c.choices.Int64N(int64(limit)))
}

func (h *crashHistory) live(s *server, isFirst, fillsDisk bool) {
	succeed(s.start())
	app := h.open(s, appAccount)
	defer app.Close()
	if isFirst {
		createFeatureStreams(app)
	}
	h.verify(app)
	load := newFeatureLoad(h, app)
	if fillsDisk {
		load.outlastFullDisk(s)
		h.verify(app)
	}
	demand(load.run(h.choices.IntN(400)), "the server has closed its client")
	process := s.process
	time.AfterFunc(h.upTo(700*time.Millisecond), func() { h.require("kill the server", process.Signal(syscall.SIGKILL)) })
	load.run(1e9)
	await("the server has ended", func() error { return unless(!s.isRunning(), "it runs") })
	s.process = nil
	for line := range strings.Lines(must(s.log())[s.logOffset:]) {
		demand(!strings.Contains(line, "[ERR]") || strings.Contains(line, "No space left"), "the server logs %s", line)
	}
}

var logSettings = object{
	"name": "LOG", "subjects": []string{"in.*"}, "allow_direct": true, "allow_atomic": true, "allow_batched": true,
	"subject_transform": object{"src": "in.*", "dest": "log.{{wildcard(1)}}"}, "republish": object{"src": ">", "dest": "again.>"},
}

func createFeatureStreams(app *client) {
	app.addStream("LOG", logSettings)
	app.addConsumer("LOG", "reader", object{"ack_wait": time.Second})
	app.addStream("MIRROR", object{"mirror": object{"name": "LOG"}, "compression": "s2"})
	app.addStream("SOURCED", object{"sources": []object{{"name": "LOG"}}})
	app.addStream("QUEUE", object{"retention": "workqueue"})
	app.addStream("DRAIN", object{"sources": []object{{"name": "QUEUE"}}})
	app.addStream("KEYS", object{"subjects": []string{"key.*"}, "max_msgs_per_subject": 1, "compression": "s2"})
	app.addStream("COUNT", object{"allow_msg_counter": true, "max_msgs": 5})
	app.addStream("PLANS", object{"subjects": []string{"plan.*", "fired"}, "allow_msg_schedules": true, "allow_rollup_hdrs": true})
	app.addStream("LARGE", object{"max_msgs": keptLarge})
	app.addStream("BULK", object{"subjects": []string{"bulk", "again.>"}, "max_bytes": 3 << 20, "allow_msg_ttl": true, "persist_mode": "async"})
}

type featureInfo struct {
	State struct {
		streamState
		Lost, Subjects object
	}
	Sources []struct{ Seq int }
}

// numbersIn waits until a stream has settled, checks it, and returns its sequences by number.
func numbersIn(app *client, stream string, promised []int, isSettled func(featureInfo) bool) map[int]int {
	await(stream+" settles", func() error {
		var info featureInfo
		succeed(app.api("STREAM.INFO."+stream, object{"subjects_filter": "plan.*"}, &info))
		demand(info.State.Lost == nil, "%s reports the loss of %v", stream, info.State.Lost)
		return unless(isSettled == nil || isSettled(info), "it is %+v", info)
	})
	app.state(stream) // answers when the copies of a source are stored
	found, previous := map[int]int{}, 0
	for _, e := range app.readAll(stream) {
		number := numberOf(e.data)
		demand(found[number] == 0, "%d is doubled in %s", number, stream)
		demand(number > previous || stream == "PLANS", "%d follows %d in %s", number, previous, stream)
		found[number], previous = e.sequence, number
	}
	for _, number := range promised {
		demand(found[number] > 0, "%d is lost in %s", number, stream)
	}
	return found
}

func (h *crashHistory) verify(app *client) {
	var last pubAck
	succeed(app.ask(&nats.Msg{Subject: "in.last", Data: bodyOf(h.nextNumber())}, throughAPI, &last))
	log := numbersIn(app, "LOG", slices.DeleteFunc(h.promised["LOG"], func(number int) bool { return h.erasing[number] }), nil)
	for number, sequence := range log {
		demand(!h.erased[number], "the erased message %d is back", number)
		demand(cmp.Or(h.sequences[number], sequence) == sequence, "the sequence of %d has changed", number)
	}
	for _, batch := range h.batches {
		for i, number := range batch {
			first := log[batch[0]]
			demand(first == 0 && log[number] == 0 || first > 0 && log[number] == first+i, "the batch %v is not whole", batch)
		}
	}
	served := slices.Collect(maps.Keys(log))
	h.promised["LOG"] = served // what was served has to stay too
	mirrored := numbersIn(app, "MIRROR", served, func(info featureInfo) bool { return info.State.Last == last.Seq })
	for number, sequence := range log {
		demand(mirrored[number] == sequence, "the mirror has another sequence for %d", number)
	}
	numbersIn(app, "SOURCED", served, func(info featureInfo) bool { return info.Sources[0].Seq == last.Seq })
	numbersIn(app, "DRAIN", h.promised["DRAIN"], func(featureInfo) bool { return app.state("QUEUE").Messages == 0 })
	numbersIn(app, "PLANS", h.promised["PLANS"], func(info featureInfo) bool { return len(info.State.Subjects) == 0 })
	values := map[string]int{}
	each(app.readAll("KEYS"), func(e entry) { values[e.subject] = numberOf(e.data) })
	demand(len(values) == app.state("KEYS").Messages, "a replaced value is back")
	for key, number := range h.values {
		demand(values[key] >= number, "the value %d of %s is lost", number, key)
	}
	demand(app.state("COUNT").Last >= h.increments, "an increment is lost")
	h.verifyLarge(app)
}

func (h *crashHistory) verifyLarge(app *client) {
	found, last := map[int][]byte{}, app.state("LARGE").Last
	each(app.readAll("LARGE"), func(e entry) { found[e.sequence] = e.data })
	for sequence, number := range h.large {
		demand(sequence <= last-keptLarge || bytes.Equal(found[sequence], largeBodyOf(number)), "the large message %d is lost or damaged", number)
	}
}

// outlastFullDisk lets the disk become full while the server writes large batches.
func (l *featureLoad) outlastFullDisk(s *server) {
	l.isDiskFull = true
	filled := make(chan bool, 1)
	time.AfterFunc(l.upTo(time.Second), func() { filled <- l.attempt(s.fill) })
	for len(filled) == 0 {
		l.sendBulk()
		l.sendLarge()
		l.run(1)
	}
	s.fill() // takes what the server has freed meanwhile
	before := l.refusals
	await("the server refuses writes", func() error {
		demand(l.run(200), "the server has closed its client")
		if l.refusals <= before+500 {
			return errors.New("it takes them")
		}
		return nil
	})
	s.unfill()
	await("the server notices the room", func() error { return l.app.ask(nats.NewMsg("bulk"), throughAPI, nil) })
	l.isDiskFull = false
}
