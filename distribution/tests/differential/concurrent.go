package main

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
)

// readWhileWriting lets readers loose on the candidate while some changes go on. Whatever they get must have been there
// before, and they must get all that is still there afterwards.
func (r *run) readWhileWriting(s *stream) {
	type reading struct {
		request object
		filter  string
		from    int
		got     []stored
		end     string
	}
	before, last := r.reference.list(s.name), s.last
	var readings []*reading
	for range 60 {
		each := &reading{filter: r.filter(s), from: r.sequence(s)}
		each.request = object{"seq": each.from, "next_by_subj": each.filter, "batch": r.upTo(pick(r, 3, 1200))}
		readings = append(readings, each)
	}
	var readers sync.WaitGroup
	var taken atomic.Int32
	for range 3 {
		readers.Go(func() {
			for at := int(taken.Add(1)) - 1; at < len(readings); at = int(taken.Add(1)) - 1 {
				each := readings[at]
				got, end := r.candidate.collect("DIRECT.GET."+s.name, each.request, 1<<20)
				for _, m := range got {
					each.got = append(each.got, fromDirect(m))
				}
				each.end = end.Header.Get("Status")
			}
		})
	}
	r.log("%s readers begin", s.name)
	for range 4 {
		pick(r, (*run).purge, (*run).deleteSome, (*run).update, (*run).publishMany, (*run).seal, (*run).createConsumer, (*run).acknowledge)(r, s)
	}
	readers.Wait()
	was, is := map[int]string{}, r.reference.list(s.name)
	for _, m := range before {
		was[m.seq] = m.String()
	}
	for _, each := range readings {
		var wrong []string
		upTo, seen := last, map[int]bool{}
		if len(each.got) == each.request["batch"] {
			upTo = min(last, each.got[len(each.got)-1].seq)
		}
		for _, m := range each.got {
			if seen[m.seq] || !matches(m.subject, each.filter) || m.seq < each.from || m.seq <= last && was[m.seq] != m.String() {
				wrong = append(wrong, "wrong "+m.String())
			}
			seen[m.seq] = true
		}
		for _, m := range is {
			if m.seq >= each.from && m.seq <= upTo && !seen[m.seq] && matches(m.subject, each.filter) {
				wrong = append(wrong, "missing "+m.String())
			}
		}
		if !slices.Contains([]string{"204", "404"}, each.end) {
			wrong = append(wrong, "status "+each.end)
		}
		if wrong != nil {
			r.differ(s, fmt.Sprintf("concurrent batch %s", encode(each.request)), nil, wrong)
		}
	}
}

// overlap sends the candidate several changes at once whose order does not matter.
func (r *run) overlap(s *stream) {
	if s.hasTotalLimit() || s.kind == "counter" || s.removesInBackground() || s.last < 2 {
		return
	}
	all := r.messages(s, r.upTo(*burst))
	changes := []func(*side) string{func(c *side) string { return fmt.Sprint(c.answers(all, "seq")) }}
	for range 2 {
		request := object{"filter": r.filter(s), "seq": max(2, min(r.sequence(s), s.last+1))}
		r.log("%s will purge %s", s.name, encode(request))
		changes = append(changes, func(c *side) string { return c.api("STREAM.PURGE."+s.name, request).show() })
	}
	lowers := s.config["max_msgs_per_subject"] == nil && r.oneIn(2)
	if lowers {
		s.config["max_msgs_per_subject"] = pick(r, 1, 3, 70)
		changes = append(changes, func(c *side) string { return c.api("STREAM.UPDATE."+s.name, s.configFor(c)).show() })
	}
	r.change(s, fmt.Sprint("overlap with ", len(all), " messages, limit ", s.config["max_msgs_per_subject"]), func(c *side) []string {
		answers := make([]string, len(changes))
		var running sync.WaitGroup
		for i, change := range changes {
			if running.Go(func() { answers[i] = change(c) }); !c.isCandidate {
				running.Wait()
			}
		}
		running.Wait()
		return answers
	})
	if lowers {
		delete(s.config, "max_msgs_per_subject")
		r.configure(s)
	}
	r.compareState(s)
}
