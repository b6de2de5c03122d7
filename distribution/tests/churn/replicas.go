package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
)

var replicaScenarios = map[string]func(replicaSet){
	"erased-while-away": replicaSet.eraseWhileAway,
	"oversized-batch":   replicaSet.sendOversizedBatch,
	"planned-stops":     replicaSet.stopLeaders,
}

var replicasWorkload = workload{play: playReplicas, sizes: []int{3}, operations: namesOf(replicaScenarios), isAlone: true}

// A replicaSet is a cluster with the one stream S, and a client at its first server.
type replicaSet struct {
	*scenario
	app *client
}

func playReplicas(c *scenario) {
	c.settings = func(s *server) string { return s.plainConfig("") + "max_pending: 8MB\n" }
	c.startAll()
	r := replicaSet{c, c.open(c.servers[0], appAccount)}
	for _, name := range c.turns() {
		r.app.addStream("S", object{"allow_atomic": true})
		replicaScenarios[name](r)
		await("S is deleted", func() error { return unlessNotFound(r.app.try(apiRequest("STREAM.DELETE.S", nil), nil)) })
	}
}

func (r replicaSet) store(text string) {
	await("a publish is acknowledged", func() error { return r.app.try(&nats.Msg{Subject: "S", Data: []byte(text)}, nil) })
}

func (r replicaSet) awaitEverywhere(count int) {
	for _, s := range r.servers {
		await(fmt.Sprint(s.tag, " has ", count, " messages"), func() error {
			answer := must((&http.Client{Timeout: *patience}).Get("http://" + s.monitor + "/jsz"))
			defer answer.Body.Close()
			var shown struct{ Messages int }
			succeed(json.NewDecoder(answer.Body).Decode(&shown))
			return unless(shown.Messages == count, "it has %d", shown.Messages)
		})
	}
}

// eraseWhileAway restarts the others too, so that the replica learns of the erasure from a snapshot.
func (r replicaSet) eraseWhileAway() {
	const secret = "the secret"
	awaitErasure := func(s *server) {
		await(s.tag+" overwrites the message", func() error {
			files, err := s.filesWith(secret)
			return unless(err == nil && len(files) == 0, "it is in %v; error %v", namesOf(files), err)
		})
	}
	each([]string{"before", secret, "after"}, r.store)
	r.awaitEverywhere(3)
	time.Sleep(2 * time.Second) // a follower writes the committed index with its next heartbeat
	absent := r.servers[2]
	absent.crash()
	r.app.insist("STREAM.MSG.DELETE.S", object{"seq": 2}, nil)
	each(r.servers[:2], awaitErasure)
	demand(len(must(absent.filesWith(secret))) > 0, "the absent server never had the message")
	for _, s := range r.servers {
		s.crash()
		succeed(s.start())
	}
	awaitErasure(absent)
	r.awaitEverywhere(2)
}

// sendOversizedBatch expects that an atomic batch over max_pending is stored or refused, and that no route closes for it.
func (r replicaSet) sendOversizedBatch() {
	send := func(size int) (ack pubAck) {
		for place := 1; place <= size; place++ {
			message := &nats.Msg{Subject: "S", Header: batchHeader(size, place, size), Data: slices.Repeat([]byte("x"), 1_000_000)}
			r.note("  message %d of %d: %v", place, size, decode(must(r.app.RequestMsg(message, *patience)), &ack))
		}
		return ack
	}
	r.store("first")
	demand(send(5).Count == 5, "a batch below max_pending is not stored")
	count := send(12).Count
	r.store("last")
	r.awaitEverywhere(7 + count)
	for _, s := range r.servers {
		demand(!strings.Contains(must(s.log()), "Slow Consumer"), "%s logs a slow consumer", s.tag)
	}
}

func batchHeader(id, place, size int) nats.Header {
	header := nats.Header{"Nats-Batch-Id": {fmt.Sprint(id)}, "Nats-Batch-Sequence": {fmt.Sprint(place)}}
	if place == size {
		header.Set("Nats-Batch-Commit", "1")
	}
	return header
}

// stopLeaders expects that a publisher never waits for an election by timeout.
func (r replicaSet) stopLeaders() {
	var longest time.Duration
	for range 5 {
		r.store("x")
		leader := r.leaderIn(r.app, "STREAM.INFO.S")
		publisher, stopped := r.open(leader.next(), appAccount), now()
		for succeed(leader.process.Signal(syscall.SIGTERM)); leader.isRunning(); {
			begin := now()
			await("a publish is acknowledged", func() error { return publisher.tryFor(200*time.Millisecond, nats.NewMsg("S"), nil) })
			longest = max(longest, begin.age())
			demand(stopped.age() < *patience, "%s does not stop", leader.tag)
		}
		succeed(leader.start())
		r.startAll()
	}
	r.report(longest < 2*time.Second, "a publisher has waited %v at most", longest.Round(time.Millisecond))
}
