package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
)

// A publish is one message with all attempts to send it.
type publish struct {
	stream  *stream
	number  int
	subject string
	content digest
	// A live message comes from the stream's publisher, and the others from fill.
	isLive, hasID, expires, rollsUp bool

	ackedBy  *side // nil without a PubAck
	sequence int
	// isInDoubt says that an attempt without a PubAck may have stored it.
	isInDoubt bool
	isRemoved bool // by a purge or deletion
}

func (p *publish) id() string { return fmt.Sprint(p.stream.name, "-", p.number) }

func (p *publish) String() string {
	if p.ackedBy == nil {
		return p.id() + " (no PubAck)"
	}
	return fmt.Sprintf("%s (on %s, PubAck %d from the %s)", p.id(), p.subject, p.sequence, p.ackedBy.name)
}

type pubAck struct {
	Sequence  int `json:"seq"`
	Duplicate bool
}

func (s *side) store(m *nats.Msg, timeout time.Duration) (ack pubAck, err error) {
	answer, err := s.RequestMsg(m, timeout)
	if err == nil {
		err = decode(answer.Data, &ack)
	}
	if err == nil && ack.Sequence == 0 { // nats-server 2.11, for a duplicate of what it has yet to store
		err = errors.New("the PubAck has no sequence")
	}
	return ack, err
}

// publish sends a new message to both sides in turn, with the same ID, until one takes it.
// Once the target has taken one, the origin gets no more.
func (s *stream) publish(isLive bool) {
	p, sides := &publish{stream: s, isLive: isLive}, s.sides()
	var m *nats.Msg
	record(func() {
		p.number = len(s.publishes)
		m = p.message()
		p.subject, p.content, p.hasID = m.Subject, contentOf(m), m.Header.Get(nats.MsgIdHdr) != ""
		p.expires, p.rollsUp = m.Header.Get(nats.MsgTTLHdr) == shortTTL, m.Header.Get(nats.MsgRollup) != ""
		s.publishes = append(s.publishes, p)
		if !s.firstAtTarget.IsZero() {
			sides = []*side{s.target}
		} else if isLive && p.number%20 == 0 { // a client that has moved too early
			sides = []*side{s.target, s.origin}
		}
	})
	timeout := requestTimeout
	if isLive {
		timeout = time.Second
	}
	for begin := time.Now(); time.Since(begin) < 5**patience && s.ctx.Err() == nil; sleep(s.ctx, 50*time.Millisecond) {
		for _, to := range sides {
			ack, err := to.store(m, timeout)
			if err == nil {
				record(func() { s.confirm(p, to, ack) })
				return
			}
			if !errors.Is(err, nats.ErrNoResponders) {
				s.note("%s to the %s: %v", p.id(), to.name, err)
				record(func() { p.isInDoubt = true })
				if timeout = min(timeout+time.Second, requestTimeout); !p.hasID {
					return
				}
			}
		}
	}
	must(fmt.Errorf("neither side takes %s", p.id()))
}

func (s *stream) confirm(p *publish, by *side, ack pubAck) {
	p.ackedBy, p.sequence = by, ack.Sequence
	s.place(by, ack.Sequence, p)
	if by == s.origin {
		s.lastAtOrigin = time.Now()
	} else if s.firstAtTarget.IsZero() {
		if s.firstAtTarget = time.Now(); !s.mayBeOpen.Load() {
			s.findings.add(premature, "%v", p)
		}
	}
}

// fill publishes the stream's share of the data, and some messages in any case.
func (s *stream) fill() {
	if !s.isPublishedTo() {
		return
	}
	const lanes = 32
	count := *megabytes << 20 / 100 * s.percent / *messageSize
	s.inLanes(lanes, func(int) {
		for range max(3, count/lanes) {
			s.publish(false)
		}
	})
}
