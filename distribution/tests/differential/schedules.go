package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// A jobFlow is a stream with schedules, and its mirror and source. Jobs are published at once or when a schedule is due.
type jobFlow struct {
	origin, mirror, sourced *stream
	jobs                    int
}

// combineFeatures lets schedules, transforms, markers, an edited source and a promotion meet.
func (r *run) combineFeatures(*stream) {
	flow := r.newJobFlow()
	defer r.remove(flow.mirror)
	defer r.remove(flow.sourced)
	if !r.scheduleJobs(flow, flow.origin, flow.mirror) {
		r.remove(flow.origin)
		return
	}
	r.editSource(flow)
	r.remove(flow.origin)
	r.promote(flow)
	if r.scheduleJobs(flow, flow.mirror) {
		r.counts["promotions"]++
	}
}

func (r *run) newJobFlow() *jobFlow {
	s := r.defineStream("jobs")
	s.config["allow_msg_schedules"], s.config["subjects"] = true, []string{s.prefix + ".*.*"}
	if r.oneIn(2) {
		s.config["subject_transform"] = object{"src": s.prefix + ".job.*", "dest": s.prefix + ".job.{{partition(2,1)}}.{{wildcard(1)}}"}
	} else if r.oneIn(2) { // nats-server would transform the subject of a marker a second time
		s.config["subject_delete_marker_ttl"] = time.Hour
		s.config["max_msgs_per_subject"] = 1 // or else a message lives as long as a marker
	}
	r.create(s)
	flow := &jobFlow{origin: s, mirror: r.newCopy("mirror", object{"name": s.name})}
	flow.mirror.prefix, flow.mirror.config["allow_rollup_hdrs"] = s.prefix, true
	r.sendConfig(flow.mirror)
	flow.sourced = r.newCopy("sources", []object{{"name": s.name, "filter_subject": s.prefix + ".mail.*"}})
	return flow
}

// scheduleJobs publishes jobs, and schedules of which some are replaced or cancelled. It then compares what is left when all
// that was due has fired and expired. It returns false if the publishes were too slow to tell.
func (r *run) scheduleJobs(flow *jobFlow, s *stream, mirrors ...*stream) bool {
	due := time.Now().Add(lifetime + time.Second).Truncate(time.Second)
	var all []*nats.Msg
	for range 5 + r.Intn(30) {
		all = append(all, r.job(flow, due))
	}
	r.log("%s jobs %v", s.name, lines(all))
	want, got := r.both(func(c *side) []string { return c.answers(all, "seq") })
	if time.Until(due) < lifetime/2 {
		return false
	}
	r.expect(s, "publish jobs", want, got)
	if r.oneIn(2) {
		r.disturb(s)
	}
	time.Sleep(time.Until(due.Add(time.Second)))
	for _, each := range append([]*stream{s}, mirrors...) {
		each.diverged = each.diverged || s.diverged
		r.awaitSameJobs(each)
	}
	r.counts["scheduled"] += len(all)
	return !s.diverged && !flow.mirror.diverged
}

func (r *run) job(flow *jobFlow, due time.Time) *nats.Msg {
	flow.jobs++
	prefix, slot := flow.origin.prefix, fmt.Sprint(flow.origin.prefix, ".later.", r.Intn(12))
	m := &nats.Msg{Subject: fmt.Sprint(prefix, ".job.", flow.jobs), Data: fmt.Append(nil, "job ", flow.jobs), Header: nats.Header{}}
	switch choice := r.Intn(10); {
	case choice < 6:
		m.Header.Set("Nats-Schedule", "@at "+pick(r, due, due, due.Add(time.Hour)).UTC().Format(time.RFC3339))
		m.Header.Set("Nats-Schedule-Target", m.Subject)
		if m.Subject = slot; r.oneIn(3) {
			m.Header.Set("Nats-Schedule-TTL", lifetime.String())
		}
	case choice < 8:
		m.Header.Set("Nats-Scheduler", slot)
		m.Header.Set("Nats-Schedule-Next", "purge")
	case choice < 9:
		m.Header.Set("Nats-TTL", lifetime.String())
	}
	return m
}

// awaitSameJobs compares messages without their sequences, because markers and schedules that are due interleave by timing.
func (r *run) awaitSameJobs(s *stream) {
	var want, got []string
	expires := func(line string) bool { return strings.Contains(line, "Nats-TTL="+lifetime.String()) }
	await(func() bool {
		want, got = r.both(func(c *side) (shown []string) {
			for _, m := range c.list(s.name) {
				shown = append(shown, m.subject+" "+m.body)
			}
			return slices.Sorted(slices.Values(shown))
		})
		return s.diverged || slices.Equal(want, got) && !slices.ContainsFunc(got, expires)
	})
	r.expect(s, "jobs", want, got)
}

// editSource changes the filter and the transform of a source between publishes. nats-server repeats or skips messages then, so
// only Natrium is checked: it must have each message that one of the filters has matched, once.
func (r *run) editSource(flow *jobFlow) {
	s, prefix := flow.sourced, flow.origin.prefix
	var all []*nats.Msg
	copied := map[string]bool{}
	for round := range 4 {
		filters := pick(r, []string{"mail.*"}, []string{"mail.*", "fax.*"}, []string{"fax.*"}, []string{"*.*"}, []string{"*.1", "*.7"})
		if round == 0 {
			filters = []string{"mail.*"}
		}
		var sources []object
		for i := range filters {
			filters[i] = prefix + "." + filters[i]
			source := object{"name": flow.origin.name, "filter_subject": filters[i]}
			// A source that stays would make the others additions, which copy everything.
			if round > 0 && (r.oneIn(3) || strings.Contains(string(encode(s.config)), string(encode(source)))) {
				source = object{"name": flow.origin.name, "subject_transforms": []object{{"src": filters[i], "dest": fmt.Sprint("moved.", round)}}}
			}
			sources = append(sources, source)
		}
		r.editTo(s, sources)
		first := len(all)
		for i := range 6 { // each on a subject of its own, so that no limit removes it
			all = append(all, &nats.Msg{Subject: fmt.Sprint(prefix, ".", pick(r, "mail", "fax"), ".", first+i), Data: fmt.Append(nil, "letter ", len(all))})
		}
		r.change(flow.origin, "publish letters", func(c *side) []string { return c.answers(all[first:], "seq") })
		if r.oneIn(3) {
			r.disturb(s)
		}
		for _, m := range all {
			copied[digest(nil, m.Data)] = copied[digest(nil, m.Data)] || matches(m.Subject, filters...)
		}
		r.awaitLetters(s, copied)
	}
	r.awaitSameJobs(flow.mirror)
}

func (r *run) editTo(s *stream, sources []object) {
	s.config["sources"] = sources
	r.log("%s sources %s", s.name, encode(sources))
	r.sendConfig(s)
	r.counts["source_edits"]++
}

func (r *run) awaitLetters(s *stream, copied map[string]bool) {
	var want, got []string
	for letter, isCopied := range copied {
		if isCopied {
			want = append(want, letter)
		}
	}
	slices.Sort(want)
	await(func() bool {
		got = nil
		for _, m := range r.candidate.list(s.name) {
			letter, _, _ := strings.Cut(m.body, " ")
			if _, isLetter := copied[letter]; isLetter {
				got = append(got, letter)
			}
		}
		slices.Sort(got)
		return s.diverged || slices.Equal(want, got)
	})
	r.expect(s, "letters", want, got)
}

// promote makes the mirror a stream like its origin. Schedules that have fired or were cancelled must stay ended.
func (r *run) promote(flow *jobFlow) {
	s := flow.mirror
	delete(s.config, "mirror")
	for _, key := range []string{"subjects", "allow_msg_schedules", "subject_transform", "subject_delete_marker_ttl", "max_msgs_per_subject"} {
		if value, isSet := flow.origin.config[key]; isSet {
			s.config[key] = value
		}
	}
	r.sendConfig(s)
	if r.oneIn(2) {
		r.restart()
		r.leader(s.name)
	}
}
