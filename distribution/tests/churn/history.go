package main

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

const (
	idHeader        = "Churn-Id"
	incrementHeader = "Nats-Incr"
	scheduleHeader  = "Nats-Schedule"
	schedulerHeader = "Nats-Scheduler"
	markerHeader    = "Nats-Marker-Reason"
)

type outcome string

const (
	unknown   outcome = "unknown"
	stored    outcome = "stored"
	refused   outcome = "refused"
	duplicate outcome = "duplicate"
)

// A publish is a message, and what the tester knows of its fate.
type publish struct {
	id       int
	subject  string
	header   nats.Header
	padding  int
	size     int           // of a large payload, in place of the padding
	lifetime time.Duration // zero if it does not expire
	batch    []*publish    // its atomic batch
	twin     *publish      // the other publish with its Nats-Msg-Id
	reply    replyKind

	sent, answered instant
	confirmed      instant // when a PubAck or a read showed that it was stored
	outcome        outcome
	sequence       int    // zero if unknown
	counter        string // the value in its PubAck
	problem        error
}

type replyKind int

const (
	wantsPubAck replyKind = iota
	wantsNothing
	inFastBatch
)

func (p *publish) String() string {
	return fmt.Sprintf("publish %d (%s %v, sent %v, answered %v, %s, sequence %d, error %v)",
		p.id, p.subject, p.header, p.sent, p.answered, p.outcome, p.sequence, p.problem)
}

func (p *publish) has(header string) bool { return p.header.Get(header) != "" }

func (p *publish) payload() []byte {
	if p.has(incrementHeader) {
		return nil
	}
	if p.size > 0 {
		return largePayload(p.id, p.size)
	}
	word := strconv.Itoa(p.id) + " "
	return []byte(strings.Repeat(word, 1+p.padding/len(word)))
}

func (p *publish) mayBeStored() bool { return p.outcome == stored || p.outcome == unknown }

// unit lists the publishes that are stored or refused together with this one.
func (p *publish) unit() []*publish {
	if p.batch == nil {
		return []*publish{p}
	}
	return p.batch
}

// confirm records that the message was stored, and so the rest of its atomic batch around it.
func (p *publish) confirm(sequence int, at instant) {
	first := sequence - slices.Index(p.unit(), p)
	for i, member := range p.unit() {
		member.outcome, member.sequence, member.confirmed = stored, first+i, min(member.confirmed, at)
	}
}

// mayFollow says whether p may be in the stream behind other. A change of leader can reorder publishes.
func (p *publish) mayFollow(other *publish) bool {
	if p == other || !p.mayBeStored() || p.confirmed < other.sent {
		return false
	}
	return p.id > other.id || isCluster() && (p.sequence == 0 || p.sequence > other.sequence)
}

// A removal is an operation that may have removed the matching messages at any time of its period.
type removal struct {
	period
	cause   string
	matches func(*publish) bool
	// maxSurvivors is how many matching messages from before the period may be left after it.
	maxSurvivors int
}

const unlimited = -1

func everything(*publish) bool { return true }

// A history is all that was done to a stream. The round's historyLock guards it.
type history struct {
	publishes []*publish // by id; in a stream that copies, nil until the copy is seen
	bySubject map[string][]*publish
	removals  []*removal
	// silences are the periods with no_ack.
	silences []*period
	// sourceResumed is when a source last got a new consumer here. That starts behind what was copied, so a work queue
	// keeps the messages that the former consumer had not acknowledged yet.
	sourceResumed instant
	// minWindow is the shortest duplicate window that the stream has had.
	minWindow time.Duration
}

func newHistory() history {
	return history{bySubject: map[string][]*publish{}, minWindow: duplicateWindow}
}

func (h *history) add(p *publish, at instant) {
	p.id, p.sent, p.answered, p.confirmed, p.outcome = len(h.publishes), at, never, never, unknown
	if p.has(incrementHeader) { // it can have no payload
		p.header.Set(idHeader, strconv.Itoa(p.id))
	}
	h.publishes = append(h.publishes, p)
	h.bySubject[p.subject] = append(h.bySubject[p.subject], p)
}

// find takes the ID from the payload if it can, because the server has a separate path for messages without headers.
func (h *history) find(e entry) *publish {
	word, _, _ := bytes.Cut(e.data, []byte(" "))
	number, err := strconv.Atoi(cmp.Or(e.header.Get(idHeader), string(word)))
	if err != nil || number < 0 || number >= len(h.publishes) {
		return nil
	}
	return h.publishes[number]
}

func (h *history) mayBeRemoved(p *publish) bool {
	return slices.ContainsFunc(h.removals, func(r *removal) bool { return r.end >= p.sent && r.matches(p) })
}

// hadRemovalSince is for messages whose sequence is unknown.
func (h *history) hadRemovalSince(since instant) bool {
	return slices.ContainsFunc(h.removals, func(r *removal) bool { return r.end >= since })
}

// mayBeReplaced says whether a rollup or newer values may have pushed a value out of a bucket.
func (h *history) mayBeReplaced(p *publish) bool {
	newer := 0
	for _, other := range slices.Backward(h.bySubject[p.subject]) {
		if other.mayFollow(p) {
			if newer++; newer == bucketHistory || other.has(nats.MsgRollup) {
				return true
			}
		}
	}
	return false
}
