package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

// An entry is what the checker keeps of a stored message.
type entry struct {
	publish *publish // nil for a delete marker
	subject string
	time    time.Time
	bytes   digest
	total   string // of a counter
}

type contents struct {
	entries map[int]entry
	last    int
}

func (c contents) sequences() []int { return slices.Sorted(maps.Keys(c.entries)) }

func entryOf(m storedMessage) entry {
	return entry{subject: m.Subject, time: m.Time, bytes: sha256.Sum256(fmt.Appendf(nil, "%s %q %s", m.Subject, m.Header, m.Data))}
}

func (s *stream) read(at *side) contents {
	entries := map[int]entry{}
	last := at.scan(s.name, func(stored storedMessage) {
		e, m := entryOf(stored), &nats.Msg{Subject: stored.Subject, Data: stored.Data}
		if len(stored.Header) > 0 {
			m.Header = checked(nats.DecodeHeadersMsg(stored.Header))
		}
		if s.isCounter() {
			var counter struct{ Val string }
			must(decode(m.Data, &counter))
			e.total = counter.Val
		}
		record(func() {
			if !s.hasMarkers() || m.Header.Get(markerHeader) == "" {
				e.publish = s.observe(at, stored.Sequence, m)
			}
			entries[stored.Sequence] = e
		})
	})
	return contents{entries, last}
}

// awaitRest waits for mirrors, sources and expiry, after the publishers have stopped.
func (s *stream) awaitRest(at *side) {
	wanted := 0
	for _, input := range s.inputs {
		wanted += at.info(input).State.Last
	}
	s.expect(s.name+" at the "+at.name, func() error {
		if last := at.info(s.name).State.Last; last < wanted {
			return fmt.Errorf("it has got %d of %d messages", last, wanted)
		}
		return nil
	})
	s.awaitExpiry(at)
}

func (s *stream) awaitExpiry(at *side) {
	var expiring []*publish
	record(func() { expiring = slices.DeleteFunc(s.owed(), func(p *publish) bool { return !p.expires }) })
	s.expect(s.name+" at the "+at.name, func() error {
		for ; len(expiring) > 0; expiring = expiring[1:] {
			var answer struct{ Message *storedMessage }
			at.insist("STREAM.MSG.GET."+s.name, object{"last_by_subj": expiring[0].subject}, &answer, codeNoMessage)
			if answer.Message != nil && len(answer.Message.Data) > 0 {
				return fmt.Errorf("%v does not expire", expiring[0])
			}
			if answer.Message == nil && s.hasMarkers() {
				return fmt.Errorf("%v has left no delete marker", expiring[0])
			}
		}
		return nil
	})
}

// audit compares the target with the record and with the fenced origin.
func (s *stream) audit() contents {
	before, after := s.read(s.origin), s.read(s.target)
	s.note("%s: the origin has %d up to %d, the target %d up to %d", s.name, len(before.entries), before.last, len(after.entries), after.last)
	record(func() {
		s.checkPresence(before, after)
		s.checkPlaces(before)
		s.checkOrder(after)
		s.checkSame(before, after)
		if s.isCounter() {
			s.checkTotals(after)
		}
	})
	return after
}

// displaced has the sequences that limits and rollups have removed.
func (s *stream) displaced(last int) map[int]bool {
	history, hasHistory := s.settings["max_msgs_per_subject"].(int)
	limit, hasLimit := s.settings["max_msgs"].(int)
	gone, newer := map[int]bool{}, map[string]int{}
	for sequence := last; sequence > 0; sequence-- {
		if p := s.holders[sequence]; p != nil {
			gone[sequence] = hasLimit && sequence <= last-limit || hasHistory && newer[p.subject] >= history
			if newer[p.subject]++; p.rollsUp {
				newer[p.subject] = history
			}
		}
	}
	return gone
}

func (s *stream) checkPresence(before, after contents) {
	displaced := s.displaced(after.last)
	for _, p := range s.owed() {
		isIn := func(c contents) bool {
			return slices.ContainsFunc(s.places[p], func(sequence int) bool { return c.entries[sequence].publish == p })
		}
		mustBeGone := p.isRemoved || p.expires || displaced[p.sequence]
		mayBeGone := s.isConsumed() && !slices.ContainsFunc(s.consumers, func(c *consumer) bool { return c.awaits(p) })
		if isPresent := isIn(after); isPresent && mustBeGone {
			s.findings.add(surviving, "%v; at the origin: %t", p, isIn(before))
		} else if !isPresent && !mustBeGone && !mayBeGone {
			s.findings.add(lost, "%v; at the origin: %t", p, isIn(before))
		}
	}
}

func (s *stream) checkPlaces(before contents) {
	for p, places := range s.places {
		// The ID of a message that was gone before it could be copied is unknown at the target.
		wasGone := p.expires || p.stream.isConsumed() && (s != p.stream || before.entries[slices.Min(places)].publish != p)
		if len(places) > 2 || len(places) == 2 && !(p.isInDoubt && wasGone) {
			s.findings.add(doubled, "%v at %v; the origin ends at %d", p, places, before.last)
		}
		if s.isMirror() && p.ackedBy != nil && places[0] != p.sequence {
			s.findings.add(misplaced, "%v is mirrored as %d", p, places[0])
		}
	}
}

func (s *stream) checkOrder(c contents) {
	latest := map[*stream]int{}
	for _, sequence := range c.sequences() {
		if p := c.entries[sequence].publish; p != nil && p.ackedBy != nil {
			if p.sequence < latest[p.stream] {
				s.findings.add(misplaced, "%v at %d follows PubAck %d", p, sequence, latest[p.stream])
			}
			latest[p.stream] = p.sequence
		}
	}
}

func (s *stream) checkSame(before, after contents) {
	sequences := before.sequences()
	// Each side writes its own markers after the switch.
	for s.hasMarkers() && *liveMarkers && len(sequences) > 0 && before.entries[sequences[len(sequences)-1]].publish == nil {
		sequences = sequences[:len(sequences)-1]
	}
	if after.last < before.last {
		s.findings.add(misplaced, "the origin ends at %d, the target at %d", before.last, after.last)
	}
	for _, sequence := range sequences {
		original := before.entries[sequence]
		copied, isPresent := after.entries[sequence]
		switch {
		case !isPresent:
			if original.publish == nil { // checkPresence judges the others
				s.findings.add(lost, "%d on %s", sequence, original.subject)
			}
		case copied.bytes != original.bytes:
			s.findings.add(altered, "%d, which was %v, has other bytes", sequence, original.publish)
		case !isTimeKept(original.time, copied.time, after.entries[sequence-1].time):
			s.findings.add(altered, "the time of %d was %v and is %v", sequence, original.time, copied.time)
		}
	}
}

// isTimeKept allows a time to be raised just past the predecessor's, which is zero if that message is gone.
func isTimeKept(original, copied, predecessor time.Time) bool {
	if raise := copied.Sub(original); raise <= 0 || predecessor.IsZero() {
		return raise >= 0 && raise < time.Millisecond
	}
	return copied.Sub(predecessor) == time.Nanosecond
}

func (s *stream) checkTotals(c contents) {
	sums := map[string]int{}
	for _, sequence := range c.sequences() {
		if e := c.entries[sequence]; e.publish != nil {
			if sums[e.subject] += e.publish.increment(); e.total != fmt.Sprint(sums[e.subject]) {
				s.findings.add(altered, "%v counts %s in place of %d", e.publish, e.total, sums[e.subject])
			}
		}
	}
}

// copiedWithIDs lists what the origin has acknowledged and the target has.
func (s *stream) copiedWithIDs(c contents) (copied []*publish) {
	for _, sequence := range c.sequences() {
		if p := c.entries[sequence].publish; p != nil && p.stream == s && p.hasID && p.ackedBy == s.origin {
			copied = append(copied, p)
		}
	}
	return copied
}

// checkRetries sends copied messages again. The target must know them, and the origin must stay fenced.
func (s *stream) checkRetries(c contents) {
	copied := s.copiedWithIDs(c)
	for i := 0; i <= 4 && len(copied) > 0; i++ {
		p := copied[i*(len(copied)-1)/4]
		if ack := s.storeAtTarget(p.message()); ack != (pubAck{p.sequence, true}) {
			s.fail("a retry of %v got %+v", p, ack)
		}
	}
	if s.isPublishedTo() {
		s.expect("the fence of "+s.name, func() error {
			if ack, err := s.origin.store(nats.NewMsg(s.subject(0)), requestTimeout); !errors.Is(err, nats.ErrNoResponders) {
				return fmt.Errorf("a publish got %+v, %v", ack, err)
			}
			return nil
		})
	}
}

func (s *stream) storeAtTarget(m *nats.Msg) (ack pubAck) {
	must(s.eventually("a publish to "+m.Subject, func() (err error) {
		ack, err = s.target.store(m, requestTimeout)
		return err
	}))
	return ack
}

// checkAudit plants a loss and a double at the target, and expects the audit to find both.
func (s *stream) checkAudit() {
	copied := s.copiedWithIDs(s.read(s.target))
	s.target.deleteMessage(s.name, copied[0].sequence)
	double := copied[1].message()
	double.Header.Del(nats.MsgIdHdr)
	s.storeAtTarget(double)
	s.audit()
	if found := s.takeFindings(); len(found[lost]) == 1 && len(found[doubled]) == 1 {
		s.report("the audit finds the planted loss of %s and double of %s", copied[0].id(), copied[1].id())
	} else {
		s.fail("for a planted loss and double, the audit finds %v", found)
	}
}
