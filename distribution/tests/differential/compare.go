package main

import (
	"fmt"
	"slices"
	"time"
)

var stateFields = []string{"messages", "bytes", "first_seq", "last_seq", "num_subjects", "num_deleted"}

// compareState follows each change. Only streams that remove messages in the background get time.
func (r *run) compareState(s *stream) {
	if s.diverged {
		return
	}
	ask := func(c *side) []string {
		info := c.api("STREAM.INFO."+s.name, nil)
		if !c.isCandidate {
			s.first, s.last, s.count = info.at("state").num("first_seq"), info.at("state").num("last_seq"), info.at("state").num("messages")
		}
		return []string{info.show() + info.at("state").show(stateFields...)}
	}
	var want, got []string
	await(func() bool {
		want, got = r.both(ask)
		return slices.Equal(want, got) || !s.removesInBackground()
	})
	if !slices.Equal(want, got) {
		want, got = append(want, lines(r.reference.list(s.name))...), append(got, lines(r.candidate.list(s.name))...)
		r.differ(s, "state; messages: "+firstDifference(want[1:], got[1:]), want[:1], got[:1])
		s.diverged = true
	}
}

func (r *run) compareMessages(s *stream) (own []stored) {
	want, got := r.both(func(c *side) []string {
		all := c.list(s.name)
		if c.isCandidate {
			own = all
		}
		return lines(all)
	})
	r.expect(s, "all messages", want, got)
	return own
}

func (r *run) compareAll(s *stream) {
	r.log("%s compare all of %d", s.name, s.count)
	r.counts["full_comparisons"]++
	r.compareState(s)
	r.compareSubjects(s, ">")
	for _, c := range s.consumers {
		r.compareConsumer(s, c)
	}
	r.checkTimes(s, r.compareMessages(s))
	r.compareDeleted(s)
}

func (r *run) compareEverything() {
	for _, s := range r.streams {
		r.compareAll(s)
	}
}

// checkTimes checks that the candidate's timestamps never change, and a get by time agrees with them.
func (r *run) checkTimes(s *stream, all []stored) {
	if s.diverged || len(all) == 0 {
		return
	}
	times := make(map[int]time.Time, len(all))
	for _, m := range all {
		if former, known := s.times[m.seq]; known && !former.Equal(m.time) {
			r.differ(s, fmt.Sprint("time of ", m.seq), []string{former.String()}, []string{m.time.String()})
			break
		}
		times[m.seq] = m.time
	}
	s.times = times
	choice := r.fork()
	for range 8 {
		at := pick(choice, all...).time.Add(pick[time.Duration](choice, -1, 0, 1, time.Millisecond))
		want := []string{"404"}
		if i := slices.IndexFunc(all, func(m stored) bool { return !m.time.Before(at) }); i >= 0 {
			want = lines(all[i : i+1])
		}
		if got := r.candidate.direct(s.name, object{"start_time": at}); !slices.Equal(want, got) {
			r.differ(s, fmt.Sprint("get by time ", at), want, got)
		}
	}
}
