package main

import (
	"fmt"
)

type snapshot struct {
	head   object
	pieces [][]byte
}

func (c *side) snapshot(name string) (taken snapshot) {
	sub := c.inbox()
	defer sub.Unsubscribe()
	taken.head = c.api("STREAM.SNAPSHOT."+name, object{"deliver_subject": sub.Subject})
	for taken.head.show() == "" {
		m := checked(sub.NextMsg(timeout))
		if len(m.Data) == 0 {
			break
		}
		taken.pieces = append(taken.pieces, m.Data)
		if m.Reply != "" {
			must(m.Respond(nil))
		}
	}
	return taken
}

func (c *side) restore(s *stream, taken snapshot) string {
	answer := c.api("STREAM.RESTORE."+s.name, object{"config": s.configFor(c), "state": taken.head["state"]})
	subject := answer.text("deliver_subject")
	for _, piece := range append(taken.pieces, nil) {
		if answer.show() == "" {
			answer = decode(c.Request(subject, piece, timeout))
		}
	}
	return answer.show()
}

// backup replaces the stream by its backup. The candidate sometimes gets that of the reference.
func (r *run) backup(s *stream) {
	ofReference, ofCandidate := r.reference.snapshot(s.name), r.candidate.snapshot(s.name)
	r.remove(s)
	crossed := r.oneIn(4) && *servers == 1
	if crossed {
		ofCandidate, s.times = ofReference, nil
	}
	r.change(s, fmt.Sprint("restore, crossed ", crossed), func(c *side) []string {
		if c.isCandidate {
			return []string{c.restore(s, ofCandidate)}
		}
		return []string{c.restore(s, ofReference)}
	})
	s.forgetIDs() // a backup lacks the ids of removed messages
	r.counts["restores"]++
	r.awaitLeaders()
	r.compareAll(s)
}
