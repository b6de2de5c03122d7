package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// newCopy defines a mirror or a stream with sources.
func (r *run) newCopy(kind string, origins any) *stream {
	s := &stream{name: r.newName(strings.ToUpper(kind[:1])), kind: kind}
	s.config = object{"name": s.name, kind: origins, "allow_direct": true, "allow_msg_ttl": true}
	r.changeEncoding(s)
	r.create(s)
	return s
}

// follow lets a copy catch up, and again after a disturbance and more messages. Origins with limits get none,
// because what they drop before it is copied depends on timing.
func (r *run) follow(target *stream, origins []*stream, filters []string) {
	r.awaitCopy(target, origins, filters)
	for range 2 {
		for _, origin := range origins {
			if !origin.hasLimits() {
				r.publish(origin, r.messages(origin, r.upTo(*burst/2)))
			}
		}
		r.disturb(target)
	}
	r.awaitCopy(target, origins, filters)
}

func (r *run) awaitCopy(target *stream, origins []*stream, filters []string) {
	target.count = 0
	for _, origin := range origins {
		target.count += len(choose(r.reference.list(origin.name), 0, filters...))
		target.diverged = target.diverged || origin.diverged
	}
	r.change(target, fmt.Sprint("catch up with ", target.count), func(c *side) []string {
		caughtUp := await(func() bool { return target.diverged || c.state(target.name).num("messages") >= target.count })
		return []string{fmt.Sprint("caught up: ", caughtUp)}
	})
}

// mirror copies a stream, reads the copy, and deletes it.
func (r *run) mirror(*stream) {
	s := r.streamOfKind("plain", "limited", "bucket")
	if s == nil {
		return
	}
	origin, filters := object{"name": s.name}, []string(nil)
	if r.oneIn(2) {
		filters = []string{r.filter(s)}
		origin["filter_subject"] = filters[0]
	}
	m := r.newCopy("mirror", origin)
	defer r.remove(m)
	r.follow(m, []*stream{s}, filters)
	m.prefix, m.width, m.recent = s.prefix, s.width, slices.Clone(s.recent)
	if all := r.compareMessages(m); len(all) > 0 {
		m.first, m.last = all[0].seq, all[len(all)-1].seq
	}
	for range 12 {
		pick(r, (*run).get, (*run).batchGet, (*run).multiLast)(r, m)
	}
	r.counts["mirrors"]++
}

// originIdentity matches the last field of the header, which each server derives from the origin's creation.
var originIdentity = regexp.MustCompile(`(Nats-Stream-Source=(?:\S+ ){5})\w+`)

// source merges two streams. Their messages interleave by timing, so only the order of each origin is compared.
func (r *run) source(*stream) {
	var origins []*stream
	var sources []object
	var filters []string
	for _, s := range []*stream{r.streamOfKind("plain"), r.streamOfKind("limited", "bucket")} {
		if s == nil {
			continue
		}
		source, filter := object{"name": s.name}, s.prefix+".>"
		switch r.Intn(3) {
		case 0:
			filter = r.filter(s)
			source["filter_subject"] = filter
		case 1:
			filter = s.prefix + ".a1.>"
			source["subject_transforms"] = []object{{"src": filter, "dest": s.prefix + ".moved.>"}}
		}
		origins, sources, filters = append(origins, s), append(sources, source), append(filters, filter)
	}
	if len(origins) == 0 {
		return
	}
	merged := r.newCopy("sources", sources)
	defer r.remove(merged)
	r.follow(merged, origins, filters)
	r.change(merged, "messages by origin", func(c *side) (shown []string) {
		all := c.list(merged.name)
		for _, origin := range origins {
			for _, m := range choose(all, 0, origin.prefix+".>") {
				shown = append(shown, m.subject+" "+originIdentity.ReplaceAllString(m.body, "$1"))
			}
		}
		return append(shown, fmt.Sprint(len(all), " in all"))
	})
	r.counts["sourced"] += merged.count
}
