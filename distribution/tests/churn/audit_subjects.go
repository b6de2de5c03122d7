package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"
)

// checkSubjects compares each message with the one before it on its subject. That one is still there, so it was
// there when the server decided on the message.
func (s *stream) checkSubjects(c contents) error {
	previous, counts := map[string]entry{}, map[string]int{}
	lastGap, lastSequence := 0, 0
	for _, e := range c.entries {
		if e.sequence > lastSequence+1 {
			lastGap = e.sequence - 1
		}
		before := previous[e.subject]
		// Only a migrated copy has messages from within the period, markers among them. It gets some after
		// its last pruning, and keeps what they replace until the next run.
		if e.sequence > c.state.Last {
			counts[e.subject] = 0
			if e.has(nats.MsgRollup) {
				before = entry{}
			}
		}
		// A removed message between the two may have had the subject too.
		if err := s.checkSuccessor(before, e, before.sequence >= lastGap); err != nil {
			return err
		}
		if counts[e.subject]++; s.isBucket() && counts[e.subject] > bucketHistory {
			return fmt.Errorf("%s has more than %d messages", e.subject, bucketHistory)
		}
		previous[e.subject], lastSequence = e, e.sequence
	}
	return nil
}

// checkFreshStart is for purged subjects: their first messages must not build on purged ones.
func (s *stream) checkFreshStart(wasPurged func(*publish) bool) check {
	return func(c contents) error {
		seen := map[string]bool{}
		for _, e := range c.entries {
			if p := s.find(e); p != nil && wasPurged(p) && !seen[e.subject] {
				seen[e.subject] = true
				if err := s.checkSuccessor(entry{}, e, true); err != nil {
					return fmt.Errorf("after a purge, %w", err)
				}
			}
		}
		return nil
	}
}

// checkSuccessor takes the zero entry for an empty subject.
func (s *stream) checkSuccessor(before, e entry, isImmediate bool) error {
	p := s.find(e)
	switch {
	case e.has(nats.MsgRollup) && before.sequence != 0:
		return fmt.Errorf("%v has survived the rollup %v", before, e)
	case p == nil:
		return nil
	case p.has(nats.ExpectedLastSubjSeqHdr):
		expected, err := strconv.Atoi(p.header.Get(nats.ExpectedLastSubjSeqHdr))
		if expected < before.sequence || isImmediate && expected != before.sequence {
			return fmt.Errorf("the guard of %v has passed, though the last sequence was %d", p, before.sequence)
		}
		return err
	case p.has(incrementHeader):
		return checkCounter(p, before, e, isImmediate)
	}
	return nil
}

func checkCounter(p *publish, before, e entry, isImmediate bool) error {
	increment, badIncrement := strconv.Atoi(p.header.Get(incrementHeader))
	former, badFormer := counterValue(before)
	value, badValue := counterValue(e)
	if err := errors.Join(badIncrement, badFormer, badValue); err != nil {
		return fmt.Errorf("%v: %w", e, err)
	}
	if text := strconv.Itoa(value); cmp.Or(p.counter, text) != text {
		return fmt.Errorf("the PubAck of %v had the value %s", e, p.counter)
	}
	if isImmediate && value != former+increment {
		return fmt.Errorf("the counter makes %d of %d%+d in %v", value, former, increment, p)
	}
	return nil
}

func counterValue(e entry) (int, error) {
	if e.sequence == 0 {
		return 0, nil
	}
	var counter struct {
		Val int `json:",string"`
	}
	err := json.Unmarshal(e.data, &counter)
	return counter.Val, err
}
