package main

import (
	"fmt"
	"sync"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
)

// interrupt restarts a server of the candidate, mostly in the middle of a change.
func (r *run) interrupt(s *stream) {
	switch choice := r.Intn(4); {
	case choice == 0 && s.config["discard"] != "new":
		r.killWhilePublishing(s)
	case choice == 1 && s.config["discard"] != "new":
		r.killWhileCommitting(s)
	case choice == 2:
		r.killWhilePurging(s)
	default:
		r.restart()
	}
	if r.oneIn(2) { // reading everything would fill the caches, so other operations often come first
		r.compareEverything()
	}
	for _, each := range r.streams {
		r.compareState(each)
	}
}

// awaitDeliveriesLogged precedes a kill, which would repeat the deliveries of the last 100 ms.
// The write proves that the shards have run since then.
func (r *run) awaitDeliveriesLogged() {
	for range 2 {
		time.Sleep(150 * time.Millisecond)
		r.writeBallast(1, 1)
	}
}

func (r *run) stopSignal() syscall.Signal { return pick(r, syscall.SIGTERM, syscall.SIGKILL) }

// restart stops a server while it seals.
func (r *run) restart() {
	n := pick(r, r.nodes...)
	r.awaitDeliveriesLogged()
	r.seal(nil)
	time.Sleep(time.Duration(r.Intn(20)) * time.Millisecond)
	r.halt(n, r.stopSignal())
	r.resume(n)
}

// disturb seals a stream's messages, and sometimes restarts a server as well.
func (r *run) disturb(s *stream) {
	if r.oneIn(4) {
		r.restart()
		r.leader(s.name)
	} else {
		r.seal(s)
	}
}

func (r *run) halt(n *node, how syscall.Signal) {
	r.log("%s %v", n.name, how)
	r.counts[how.String()]++
	must(n.stop(how))
}

func (r *run) resume(n *node) {
	options := fmt.Sprintf("file_shards: %d\njournal: %s", 1+r.Intn(usedShards), pick(r, "file", "file", "chronicle"))
	r.log("%s starts with %q", n.name, options)
	n.start(options)
	n.awaitHealth()
	r.reconnect(n)
}

func (r *run) reconnect(n *node) {
	r.candidate.Close()
	r.candidate.Conn = n.connect()
	r.awaitLeaders()
}

// killDuring kills a stream's leader at most maxDelay after a request to it has begun, and starts it again.
func (r *run) killDuring(s *stream, maxDelay time.Duration, request func()) {
	n := r.leader(s.name)
	r.awaitDeliveriesLogged()
	r.reconnect(n)
	var inFlight sync.WaitGroup
	inFlight.Go(request)
	time.Sleep(time.Duration(r.upTo(int(maxDelay))))
	r.halt(n, syscall.SIGKILL)
	inFlight.Wait()
	r.resume(n)
}

// killWhilePublishing sends all messages again afterwards. Their IDs must give each the sequence that the reference gave it.
func (r *run) killWhilePublishing(s *stream) {
	all := r.messages(s, *burst, r.identify)
	var early []*nats.Msg
	r.killDuring(s, 300*time.Millisecond, func() { early = r.candidate.pipeline(all) })
	r.change(s, "publish again after a kill", func(c *side) (shown []string) {
		for i, m := range c.pipeline(all) {
			answer := decode(m, nil)
			shown = append(shown, answer.show("seq"))
			if c.isCandidate && decode(early[i], nil).show() == "" && answer["duplicate"] != true {
				shown[i] += " was acknowledged before, and is no duplicate"
			}
		}
		return shown
	})
}

// killWhileCommitting gives the reference the whole batch if the candidate has acknowledged it or has any of it.
func (r *run) killWhileCommitting(s *stream) {
	all := r.asBatch(r.messages(s, maxBatchSize))
	r.log("%s batch with a kill", s.name)
	var answer object
	r.killDuring(s, 100*time.Millisecond, func() { answer = r.candidate.commit(all) })
	if answer.show() == "" || r.candidate.state(s.name).num("last_seq") != s.last {
		r.expect(s, "batch for the reference", []string{""}, []string{r.reference.commit(all).show()})
	}
}

// killWhilePurging repeats the purge unless it was answered.
func (r *run) killWhilePurging(s *stream) {
	request := r.purgeRequest(s)
	purge := func(c *side) []string { return []string{c.api("STREAM.PURGE."+s.name, request).show()} }
	var early []string
	r.killDuring(s, 30*time.Millisecond, func() { early = purge(r.candidate) })
	r.change(s, fmt.Sprintf("purge %s with a kill", encode(request)), func(c *side) []string {
		if c.isCandidate && early[0] == "" {
			return early
		}
		return purge(c)
	})
}
