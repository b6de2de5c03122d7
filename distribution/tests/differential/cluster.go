package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

// clusterInfo does not wait long, because a request may be lost with the server that had it.
func (r *run) clusterInfo(name string) object {
	return decode(r.candidate.Request("$JS.API.STREAM.INFO."+name, nil, 2*time.Second)).at("cluster")
}

// leader waits until a stream has a leader that runs.
func (r *run) leader(name string) *node {
	at := 0
	if *servers > 1 && !await(func() bool {
		leader := r.clusterInfo(name).text("leader")
		at = slices.IndexFunc(r.nodes, func(n *node) bool { return n.name == leader && n.process != nil })
		return at >= 0
	}) {
		panic(name + " gets no leader")
	}
	return r.nodes[at]
}

// awaitLeaders returns once each stream answers through its leader's subscriptions.
func (r *run) awaitLeaders() {
	if *servers == 1 {
		return
	}
	for _, name := range ballastNames() {
		r.candidate.awaitIngest(name, name)
	}
	for _, s := range r.streams {
		if !s.diverged {
			r.candidate.awaitIngest(s.name, s.prefix+".probe")
		}
	}
	r.leadersSettled = time.Now()
}

// awaitIngest sends a publish that the stream must reject, until it does.
func (c *side) awaitIngest(name, subject string) {
	const wrongStream = "error 10060"
	probe := &nats.Msg{Subject: subject, Header: nats.Header{"Nats-Expected-Stream": {"another"}}}
	if !await(func() bool { return decode(c.RequestMsg(probe, 2*time.Second)).show() == wrongStream }) {
		panic(name + " answers no publish")
	}
}

// hadUnplannedElection reports whether a stream got a leader without the test's doing, as on an overloaded machine.
func (r *run) hadUnplannedElection(s *stream) bool {
	if *servers == 1 {
		return false
	}
	var since time.Time
	return await(func() bool {
		return since.UnmarshalText([]byte(r.clusterInfo(s.name).text("leader_since"))) == nil
	}) && since.After(r.leadersSettled) && since.After(s.created)
}

func (r *run) stepDown(s *stream) {
	if *servers > 1 {
		r.makeLeader(s, pick(r, r.nodes...))
		r.compareAll(s)
	}
}

func (r *run) makeLeader(s *stream, n *node) {
	if !await(func() bool {
		if s.diverged || r.leader(s.name) == n {
			return true
		}
		answer := r.candidate.api("STREAM.LEADER.STEPDOWN."+s.name, object{"placement": object{"preferred": n.name}})
		r.log("%s steps down for %s %s", s.name, n.name, answer.show())
		r.counts["step_downs"]++
		time.Sleep(100 * time.Millisecond)
		return false
	}) {
		r.fail("%s does not become the leader of %s", n.name, s.name)
	}
	r.awaitLeaders()
}

func (r *run) lagFollower(*stream) { r.leaveBehind(func(*node) { r.counts["lags"]++ }) }

func (r *run) wipeFollower(*stream) {
	r.leaveBehind(func(n *node) {
		r.log("%s loses its disk", n.name)
		r.counts["wipes"]++
		must(os.RemoveAll(filepath.Join(n.store(), "jetstream")))
		n.prepareShards()
	})
}

// leaveBehind changes the streams while a server is down and while it catches up, and then compares that server's replicas.
func (r *run) leaveBehind(whileDown func(*node)) {
	if *servers == 1 {
		return
	}
	at := r.Intn(len(r.nodes))
	n := r.nodes[at]
	r.awaitDeliveriesLogged()
	r.halt(n, r.stopSignal())
	whileDown(n)
	r.reconnect(r.nodes[(at+1)%len(r.nodes)])
	r.changeStreams(r.upTo(60))
	n.start(fmt.Sprint("file_shards: ", usedShards))
	r.changeStreams(20)
	n.awaitHealth()
	for _, s := range r.streams {
		r.makeLeader(s, n)
		r.compareAll(s)
	}
}

func (r *run) changeStreams(count int) {
	for range count {
		change := pick(r, (*run).purge, (*run).deleteSome, (*run).update, (*run).publishMany, (*run).publishBatch,
			(*run).publishFew, (*run).seal, (*run).fetch, (*run).acknowledge)
		change(r, pick(r, r.streams...))
	}
}
