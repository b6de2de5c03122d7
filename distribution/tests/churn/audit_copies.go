package main

import "fmt"

// identifyCopy gives a message of a mirror, a source or a dead-letter stream its place in that stream's history.
// From then on it must stay, like an acknowledged publish.
func (s *stream) identifyCopy(e entry, at instant) (*publish, error) {
	original := s.origin.find(e)
	if err := checkIntact(original, e); err != nil {
		return nil, err
	}
	if s.role == mirror && original.sequence != 0 && original.sequence != e.sequence {
		return nil, fmt.Errorf("%v is mirrored as %v", original, e)
	}
	for len(s.publishes) <= original.id {
		s.publishes = append(s.publishes, nil)
	}
	if s.publishes[original.id] == nil {
		s.publishes[original.id] = &publish{}
	}
	p := s.publishes[original.id]
	if p.sequence != e.sequence { // what was removed from the copy may be copied again
		*p = publish{id: original.id, subject: e.subject, sequence: e.sequence, outcome: stored,
			sent: at, answered: never, confirmed: at}
	}
	return p, nil
}

// mayCopyTwice says whether a source may have met a restored origin, which it copies again.
func (s *stream) mayCopyTwice() bool { return s.role == source && s.origin.isInDoubt.Load() }

// canCopyAgain says whether the origin keeps what it has passed on.
func (s *stream) canCopyAgain() bool {
	return s.origin != nil && !s.origin.isWorkQueue() && !s.isInDoubt.Load()
}

// forgetCopies is for a copy that was created anew.
func (s *stream) forgetCopies() {
	s.publishes = nil
	if s.canCopyAgain() {
		s.removals = nil
	}
}

func (s *stream) noteResumption() {
	if s.role == source {
		s.record(func() { s.origin.sourceResumed = s.endOfEffects() })
	}
}

// checkCopied passes once the stream has got what its origin had to pass on before that time.
func (s *stream) checkCopied(before instant) check {
	return func(contents) error {
		var missing []*publish
		for _, p := range s.origin.publishes {
			wasSeen := p.id < len(s.publishes) && s.publishes[p.id] != nil
			due := s.earliestCopy(p)
			if !wasSeen && due < before && !s.origin.mayBeRemoved(p) && !s.hadRemovalSince(due) {
				missing = append(missing, p)
			}
		}
		if len(missing) > 0 {
			return fmt.Errorf("%d are missing, first %v", len(missing), missing[0])
		}
		return nil
	}
}

// earliestCopy is never for a message that need not be copied.
func (s *stream) earliestCopy(p *publish) instant {
	if s.role == deadLetters {
		worker := s.origin.consumers[0]
		if terminated, ok := worker.settled[p]; ok && worker.isPoison(p) && p.sent > worker.maySkipUntil {
			return terminated
		}
		return never
	}
	// A source drops an ID that it remembers longer than its origin does.
	if p.outcome != stored || s.role == source && p.twin != nil && p.twin.mayBeStored() {
		return never
	}
	return p.sent
}

func (s *stream) awaitCopies() {
	if s.origin != nil {
		s.eventually("gets the messages of "+s.origin.name, s.checkCopied(now()))
	}
}
