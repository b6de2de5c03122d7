package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

// publish sends a burst without waiting for answers. Publishes leave in the order of their IDs.
func (s *stream) publish(next burst) (publishes []*publish) {
	s.sendLock.Lock()
	defer s.sendLock.Unlock()
	s.record(func() {
		publishes = next(s, s.random)
		s.enlarge(publishes)
		for _, p := range publishes {
			s.add(p, now())
		}
	})
	for i, p := range publishes {
		message := &nats.Msg{Subject: p.subject, Header: p.header, Data: p.payload()}
		var err error
		switch p.reply {
		case wantsPubAck:
			err = s.load.send(message, func(answer *nats.Msg) { s.record(func() { s.takeAnswer(p, answer) }) })
		case inFastBatch:
			message.Reply = fastBatchReply(publishes[0].id, i)
			fallthrough
		case wantsNothing:
			err = s.load.PublishMsg(message)
		}
		if err != nil {
			s.record(func() { p.problem = err })
		}
	}
	return publishes
}

func anyBurst(s *stream, random *rand.Rand) []*publish { return pick(random, s.bursts...)(s, random) }

func (s *stream) takeAnswer(p *publish, answer *nats.Msg) {
	var pubAck struct {
		Seq       int
		Duplicate bool
		Val       string
	}
	p.answered, p.problem = now(), decode(answer, &pubAck)
	isDecisive := p == p.unit()[len(p.unit())-1] && !isIndefinite(p.problem)
	switch {
	case !isDecisive:
	case p.sequence != 0 && (pubAck.Seq != p.sequence || pubAck.Duplicate):
		s.fault("%s: %v was read, and then got the answer %q", s.name, p, answer.Data)
	case p.problem != nil:
		if hasCode(p.problem, codeOverloaded) {
			s.count("refused-for-overload", 1)
		}
		for _, member := range p.unit() {
			member.outcome = refused
		}
	case pubAck.Duplicate:
		p.outcome = duplicate
	default:
		p.confirm(pubAck.Seq, p.answered)
		p.counter = pubAck.Val
		s.count("acknowledged", len(p.unit()))
	}
}

// maxVolley is the most bursts that a surge sends at once.
const maxVolley = 20

// surge keeps publishes in flight around an administrative request, where the races are. It slows down as it goes,
// so that a slow server gets no more work than a fast one.
func (s *stream) surge(ctx context.Context) {
	if s.origin != nil {
		s.origin.surge(ctx)
		return
	}
	volley := 1
	if rand.IntN(10) == 0 { // some races need a backlog in the server
		volley = maxVolley
	}
	for pause := 200 * time.Microsecond; sleep(ctx, pause); pause += pause / 5 {
		for range volley {
			s.publish(anyBurst)
		}
		volley = max(1, volley*4/5)
	}
}

// probe publishes until a message is acknowledged, and returns that.
func (s *stream) probe() (accepted *publish, ok bool) {
	var tries []*publish
	ok = s.expect(s.name+" accepts a publish", func() error {
		tries = append(tries, s.publish(func(s *stream, _ *rand.Rand) []*publish {
			return []*publish{s.newPublish("probe")}
		})...)
		return s.judge(func() error {
			if i := slices.IndexFunc(tries, func(p *publish) bool { return p.outcome == stored }); i >= 0 {
				accepted = tries[i]
				return nil
			}
			return errors.New(tries[len(tries)/2].String())
		})
	})
	return accepted, ok
}

// fill gives a large stream more messages on one subject than the server removes in a batch.
func (s *stream) fill() {
	if s.role != large {
		return
	}
	for range 5 {
		s.publish(func(s *stream, _ *rand.Rand) (publishes []*publish) {
			for range 1000 {
				publishes = append(publishes, s.newPublish(filteredKey))
			}
			return publishes
		})
		s.probe()
	}
}

// checkAnswers finds false answers, and on one server missing ones.
func (s *stream) checkAnswers() error {
	// Answers come in order, so a publish was no longer in flight when a later one was acknowledged.
	overtaken := never
	for _, p := range slices.Backward(s.publishes) {
		inFlight := period{p.sent, overtaken}
		isUndisturbed := !s.load.mayMissStream() && !s.hadOutage(s.admin.account, inFlight) &&
			!slices.ContainsFunc(s.silences, func(silence *period) bool { return silence.overlaps(inFlight) })
		switch {
		case p.outcome == duplicate && (p.twin == nil || !p.twin.mayBeStored()):
			return fmt.Errorf("%v is the duplicate of nothing that was stored: %v", p, p.twin)
		case isUndisturbed && hasCode(p.problem, codeStoreFailed) && isIndefinite(p.problem):
			return fmt.Errorf("%v met a store that has stopped without a reason", p)
		case s.feedsMQTT(): // the session's subscription suppresses "no responders"
		case isUndisturbed && p.reply == wantsPubAck && p.answered == never && p.problem == nil:
			return fmt.Errorf("%v got no answer", p)
		case hasLargeMessages() && hasCode(p.problem, codeOverloaded):
		case isUndisturbed && s.role == bystander && p.outcome == refused:
			return fmt.Errorf("%v was refused without a reason", p)
		case p.outcome == stored && p.batch == nil:
			overtaken = min(overtaken, p.answered)
		}
	}
	return nil
}
