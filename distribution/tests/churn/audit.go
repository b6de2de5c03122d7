package main

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

// A check compares a stream's contents with its history. It runs under the historyLock.
type check func(contents) error

// clockSlack covers the difference between the server's wall clock and the tester's monotonic one.
const clockSlack = 100 * time.Millisecond

// audit reads the stream, and applies the checks that always hold and then the given ones.
func (s *stream) audit(more ...check) {
	if isCluster() { // a follower can answer the info, so only what lasts is a fault
		s.eventually("has the right contents", more...)
		return
	}
	s.eventually("can be read", func(c contents) error {
		if err := applyChecks(c, more); err != nil {
			s.fault("%s: %v", s.name, err)
		}
		return nil
	})
}

// eventually audits the stream until the given checks pass.
func (s *stream) eventually(what string, checks ...check) {
	s.expect(s.name+" "+what, func() error {
		c, err := s.read()
		if err != nil {
			return err
		}
		return s.judge(func() error {
			err := s.checkContents(c)
			if err == nil {
				return applyChecks(c, checks)
			}
			if isCluster() {
				s.note("  suspicious read of %s: %v", s.name, err)
			} else {
				s.fault("%s: %v", s.name, err)
			}
			return err
		})
	})
}

func applyChecks(c contents, checks []check) error {
	for _, apply := range checks {
		if err := apply(c); err != nil {
			return err
		}
	}
	return nil
}

func (s *stream) checkContents(c contents) error {
	present := map[*publish]entry{}
	for _, e := range c.entries {
		if e.has(markerHeader) || e.has(schedulerHeader) {
			continue
		}
		p, err := s.identify(e, c.end)
		if err != nil {
			return err
		}
		if first, isDoubled := present[p]; isDoubled && !s.mayCopyTwice() {
			return fmt.Errorf("%v is doubled as %v", first, e)
		}
		if first, isDoubled := present[p.twin]; isDoubled && s.withoutSteps(e.time.Sub(first.time)) < s.minWindow/2 {
			return fmt.Errorf("%v has the Nats-Msg-Id of %v", e, first)
		}
		present[p] = e
	}
	return cmp.Or(s.checkNothingLost(c, present), s.checkRemovals(c, present), s.checkSubjects(c))
}

// identify finds the publish of an entry, and learns its outcome if no PubAck has told it.
func (s *stream) identify(e entry, at instant) (*publish, error) {
	if s.origin != nil {
		return s.identifyCopy(e, at)
	}
	p := s.find(e)
	if err := checkIntact(p, e); err != nil {
		return nil, err
	}
	if p.sequence != 0 && p.sequence != e.sequence {
		return nil, fmt.Errorf("%v is doubled or misplaced as %v", p, e)
	}
	p.confirm(e.sequence, at)
	return p, nil
}

func checkIntact(p *publish, e entry) error {
	switch {
	case p == nil:
		return fmt.Errorf("nobody published %v", e)
	case !p.mayBeStored():
		return fmt.Errorf("%v was stored in spite of its answer, as %v", p, e)
	case e.subject != p.subject || !p.has(incrementHeader) && !bytes.Equal(e.data, p.payload()):
		return fmt.Errorf("%v was altered to %v", p, e)
	}
	return nil
}

func (s *stream) checkNothingLost(c contents, present map[*publish]entry) error {
	var lost []*publish
	for _, p := range s.publishes {
		if _, isPresent := present[p]; isPresent || p == nil {
			continue
		}
		isBatchBegun := slices.ContainsFunc(p.batch, func(member *publish) bool { return present[member].sequence != 0 })
		if (p.confirmed < c.begin || isBatchBegun) && !s.mayLack(p, c.end) {
			lost = append(lost, p)
		}
	}
	if len(lost) > 0 {
		return fmt.Errorf("%d messages are lost, first %v; the state is %+v", len(lost), lost[0], c.state)
	}
	return nil
}

// mayLack says whether there is a reason for a stored message to be gone by that time.
func (s *stream) mayLack(p *publish, at instant) bool {
	return s.mayBeRemoved(p) ||
		p.has(scheduleHeader) ||
		p.lifetime > 0 && at >= p.sent+instant(p.lifetime-clockSlack) ||
		s.isBucket() && s.mayBeReplaced(p) ||
		(s.isInterest() || s.isWorkQueue()) && s.mayBeConsumed(p)
}

func (s *stream) mayBeConsumed(p *publish) bool {
	return !slices.ContainsFunc(s.consumers, func(c *consumer) bool { return !c.mayBeDoneWith(p) })
}

// checkRemovals finds messages that have survived a successful removal, or have come back.
func (s *stream) checkRemovals(c contents, present map[*publish]entry) error {
	for _, r := range s.removals {
		if r.maxSurvivors == unlimited || r.end > c.begin {
			continue
		}
		survivors := 0
		for p := range present {
			if p.confirmed < r.begin && r.matches(p) {
				if survivors++; survivors > r.maxSurvivors {
					return fmt.Errorf("%v has survived the %s of %v", p, r.cause, r.begin)
				}
			}
		}
	}
	return nil
}

// checkOnly passes if all messages have that subject, and for "" if there are none.
func checkOnly(subject string) check {
	return func(c contents) error {
		for _, e := range c.entries {
			if e.subject != subject && !e.has(scheduleHeader) && !e.has(markerHeader) {
				return fmt.Errorf("%v is among its %d messages", e, len(c.entries))
			}
		}
		return nil
	}
}

// checkAtRest passes once all that expires or is consumed has gone, and stream info counts the rest.
func (s *stream) checkAtRest(c contents) error {
	if c.state.Messages != len(c.entries) {
		return fmt.Errorf("%d messages can be read, but the state is %+v", len(c.entries), c.state)
	}
	for _, e := range c.entries {
		if s.settings["max_age"] != nil && e.header.Get(nats.MsgTTLHdr) != "never" {
			return fmt.Errorf("%v does not expire", e)
		}
		if s.isInterest() || s.isWorkQueue() {
			p := s.find(e)
			maySkip := func(c *consumer) bool { return p.sent <= c.maySkipUntil }
			if p.sent > s.sourceResumed && !slices.ContainsFunc(s.consumers, maySkip) {
				return fmt.Errorf("no consumer wants %v", e)
			}
		}
	}
	return nil
}

// checkSchedules passes once each schedule has fired exactly once.
func (s *stream) checkSchedules(c contents) error {
	firings := map[string]int{}
	for _, e := range c.entries {
		if e.has(scheduleHeader) {
			return fmt.Errorf("%v does not fire", e)
		}
		firings[e.header.Get(schedulerHeader)]++
	}
	for _, p := range s.publishes {
		if p == nil || !p.has(scheduleHeader) {
			continue
		}
		count := firings[p.subject]
		if count > 1 || count == 1 && !p.mayBeStored() || count == 0 && p.outcome == stored && !s.hadRemovalSince(p.sent) {
			return fmt.Errorf("%v has fired %d times", p, count)
		}
	}
	return nil
}
