package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

var streamKinds = []string{"plain", "limited", "bucket", "counter", "interest", "workqueue"}

// A stream exists on both sides. Its sequences and count are those of the last comparison.
type stream struct {
	name, kind, prefix string
	config             object
	width              int // how many values the last token of a subject has
	drift              int // if positive, they shift by one after so many messages
	sent               int
	idsFrom            int // both sides remember the message IDs from this number on
	first, last, count int
	recent             []string
	consumers          []*consumer
	times              map[int]time.Time
	created            time.Time
	diverged           bool // the sides differ, so the stream is compared no more
}

func (s *stream) removesInBackground() bool {
	return s.config["retention"] != nil
}

func (s *stream) hasTotalLimit() bool {
	return s.config["max_msgs"] != nil || s.config["max_bytes"] != nil
}

func (s *stream) hasLimits() bool {
	return s.hasTotalLimit() || s.config["max_msgs_per_subject"] != nil
}

// forgetIDs keeps later messages from repeating the IDs used so far.
func (s *stream) forgetIDs() { s.idsFrom = s.sent + 1 }

// streamOfKind picks a stream of one of the kinds, or nil if -kinds has none.
func (r *run) streamOfKind(kinds ...string) *stream {
	for _, i := range r.Perm(len(r.streams)) {
		if slices.Contains(kinds, r.streams[i].kind) {
			return r.streams[i]
		}
	}
	return nil
}

// configFor adds what only the candidate has.
func (s *stream) configFor(c *side) object {
	config := maps.Clone(s.config)
	if c.isCandidate {
		config["num_replicas"] = *servers
	}
	return config
}

func (r *run) defineStream(kind string) *stream {
	s := &stream{name: r.newName(strings.ToUpper(kind[:1])), kind: kind}
	s.prefix, s.width, s.drift = strings.ToLower(s.name), pick(r, 2, 30, 600, 20000), pick(r, 0, 0, 3, 200)
	s.config = object{"allow_direct": true, "allow_atomic": true, "allow_rollup_hdrs": true, "allow_msg_ttl": true, "duplicate_window": time.Hour}
	switch kind {
	case "limited":
		r.changeLimits(s)
	case "bucket":
		s.name, s.prefix = "KV_"+s.name, "$KV."+s.name
		s.config["max_msgs_per_subject"], s.config["discard"] = pick(r, 1, 2, 5, 64), "new"
	case "counter":
		s.config["allow_msg_counter"], s.config["allow_msg_ttl"] = true, false
	case "interest", "workqueue":
		s.config["retention"] = kind
	}
	s.config["name"], s.config["subjects"] = s.name, []string{s.prefix + ".>"}
	r.changeEncoding(s)
	return s
}

func (r *run) newStream(kind string) *stream {
	s := r.defineStream(kind)
	r.create(s)
	if s.removesInBackground() {
		r.createConsumer(s)
	}
	r.publishMany(s)
	return s
}

func (r *run) create(s *stream) {
	r.change(s, fmt.Sprintf("create %s width %d drift %d", encode(s.config), s.width, s.drift), func(c *side) []string {
		return []string{c.api("STREAM.CREATE."+s.name, s.configFor(c)).show()}
	})
	s.created = time.Now()
}

func (r *run) remove(s *stream) {
	r.change(s, "delete the stream", func(c *side) []string { return []string{c.api("STREAM.DELETE."+s.name, nil).show("success")} })
}

func (r *run) replace(s *stream) {
	r.remove(s)
	*s = *r.newStream(s.kind)
}

func (r *run) changeEncoding(s *stream) {
	metadata := object{}
	s.config["metadata"], s.config["compression"] = metadata, pick(r, "none", "none", "s2")
	if r.oneIn(4) {
		metadata["natrium.compression"] = "zstd"
	}
	if *archive {
		metadata["natrium.archive"], metadata["natrium.local_bytes"] = "cold", pick(r, "1KB", "30KB", "300KB")
	}
}

// changeLimits changes one limit; the servers apply two changes in different orders.
func (r *run) changeLimits(s *stream) {
	size := max(s.count, *burst)
	key, value := "max_msgs_per_subject", pick(r, 1, 2, 7, 64, 65, 66, 100, 500)
	switch choice := r.Intn(4); {
	case s.kind == "bucket":
		s.config[key] = pick(r, 1, 2, 5, 20, 64)
		return
	case choice == 0:
		key, value = "max_msgs", size/4+r.Intn(2*size)
	case choice == 1:
		key, value = "max_bytes", 400_000+r.Intn(300*size)
	case choice == 2 && s.kind != "counter" && r.oneIn(2):
		s.config["discard"] = pick(r, "old", "old", "new")
		return
	}
	if s.config[key] = value; r.oneIn(3) {
		delete(s.config, key)
	}
}
