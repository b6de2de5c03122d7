package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
)

// A burst makes a few publishes that are sent without a pause. It runs under the historyLock.
type burst func(*stream, *rand.Rand) []*publish

const (
	burstLength = 4
	keyCount    = 16
	// filteredKey is the key that purges and consumers filter on.
	filteredKey = 1
)

func (s *stream) subject(key any) string {
	if s.origin != nil {
		return s.origin.subject(key)
	}
	return fmt.Sprint(s.name, ".k.", key)
}

func (s *stream) newPublish(key any) *publish {
	p := &publish{subject: s.subject(key), header: nats.Header{}}
	if maxAge, ok := s.settings["max_age"].(time.Duration); ok {
		p.lifetime = maxAge
	}
	if s.isCounter() {
		p.header.Set(incrementHeader, "+1")
	}
	return p
}

func burstOf(s *stream, random *rand.Rand, adjust func(index int, p *publish)) []*publish {
	publishes := make([]*publish, burstLength)
	for i := range publishes {
		publishes[i] = s.newPublish(random.IntN(keyCount))
		publishes[i].padding = random.IntN(200)
		adjust(i, publishes[i])
	}
	return publishes
}

func acknowledged(s *stream, random *rand.Rand) []*publish {
	return burstOf(s, random, func(int, *publish) {})
}

func unacknowledged(s *stream, random *rand.Rand) []*publish {
	return burstOf(s, random, func(_ int, p *publish) { p.reply = wantsNothing })
}

func bulky(s *stream, random *rand.Rand) []*publish {
	return burstOf(s, random, func(_ int, p *publish) { p.padding = random.IntN(2000) })
}

// withIDs repeats one ID at once, and one of an earlier burst.
func withIDs(s *stream, random *rand.Rand) []*publish {
	publishes := burstOf(s, random, func(i int, p *publish) {
		p.header.Set(nats.MsgIdHdr, strconv.Itoa(len(s.publishes)+i))
	})
	repeat := func(first, second *publish) {
		first.twin, second.twin = second, first
		second.header.Set(nats.MsgIdHdr, first.header.Get(nats.MsgIdHdr))
	}
	repeat(publishes[0], publishes[1])
	for _, earlier := range s.publishes[max(0, len(s.publishes)-100):] {
		if earlier.has(nats.MsgIdHdr) && earlier.twin == nil {
			repeat(earlier, publishes[2])
			break
		}
	}
	return publishes
}

func atomicBatch(s *stream, random *rand.Rand) []*publish {
	batch := burstOf(s, random, func(i int, p *publish) {
		p.header.Set("Nats-Batch-Id", strconv.Itoa(len(s.publishes)))
		p.header.Set("Nats-Batch-Sequence", strconv.Itoa(i+1))
	})
	for _, p := range batch {
		p.batch = batch
	}
	batch[len(batch)-1].header.Set("Nats-Batch-Commit", "1")
	return batch
}

func fastBatch(s *stream, random *rand.Rand) []*publish {
	return burstOf(s, random, func(_ int, p *publish) { p.reply = inFastBatch })
}

// fastBatchReply encodes a message's place in a fast batch.
func fastBatchReply(batchID, index int) string {
	const start, proceed, commit = 0, 1, 2
	step := proceed
	switch index {
	case 0:
		step = start
	case burstLength - 1:
		step = commit
	}
	return fmt.Sprintf("_INBOX.nobody.%d.2.ok.%d.%d.$FI", batchID, index+1, step)
}

// guarded updates keys, on the condition that they still have the revision that the server last told.
func guarded(s *stream, random *rand.Rand) []*publish {
	return burstOf(s, random, func(_ int, p *publish) {
		p.header.Set(nats.ExpectedLastSubjSeqHdr, strconv.Itoa(lastRevision(s.bySubject[p.subject])))
	})
}

func lastRevision(publishes []*publish) (revision int) {
	for _, p := range slices.Backward(publishes) {
		if p.outcome == stored {
			return p.sequence
		}
		if _, err := fmt.Sscanf(fmt.Sprint(p.problem), "10071 wrong last sequence: %d", &revision); err == nil {
			return revision
		}
	}
	return 0
}

func rollup(s *stream, random *rand.Rand) []*publish {
	publishes := acknowledged(s, random)
	publishes[0].header.Set(nats.MsgRollup, nats.MsgRollupSubject)
	return publishes
}

func increments(s *stream, random *rand.Rand) []*publish {
	return burstOf(s, random, func(i int, p *publish) {
		p.subject = s.subject(i)
		p.header.Set(incrementHeader, fmt.Sprintf("%+d", 1+random.IntN(9)))
	})
}

// expiring puts a lasting message behind one that is due by both its TTL and max_age, and another on a subject
// that is about to get its delete marker.
func expiring(s *stream, _ *rand.Rand) []*publish {
	key := len(s.publishes)
	dueTwice, lasting, aging, late := s.newPublish(key), s.newPublish(key), s.newPublish(key+1), s.newPublish(key+2)
	dueTwice.header.Set(nats.MsgTTLHdr, shortLife.String())
	for _, earlier := range slices.Backward(s.publishes) {
		if !earlier.has(nats.MsgTTLHdr) && earlier.sent.age() >= shortLife {
			late.subject = earlier.subject
			break
		}
	}
	for _, p := range []*publish{lasting, late} {
		p.header.Set(nats.MsgTTLHdr, "never")
		p.lifetime = 0
	}
	return []*publish{dueTwice, lasting, aging, late}
}

func scheduled(s *stream, random *rand.Rand) []*publish {
	return burstOf(s, random, func(i int, p *publish) {
		p.subject = s.subject(fmt.Sprint("at", len(s.publishes)+i))
		due := time.Now().Add(time.Duration(random.IntN(2)) * time.Second)
		p.header.Set(scheduleHeader, "@at "+due.UTC().Format(time.RFC3339))
		p.header.Set("Nats-Schedule-Target", s.subject("target"))
	})
}
