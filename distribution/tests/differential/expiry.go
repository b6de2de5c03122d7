package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// lifetime is the TTL or max_age of messages that expire during the test.
const lifetime = 2 * time.Second

// awaitExpiry waits until both sides have only so many messages, and compares them.
func (r *run) awaitExpiry(s *stream, remaining int) {
	r.change(s, fmt.Sprint("expiry down to ", remaining), func(c *side) []string {
		expired := await(func() bool { return c.state(s.name).num("messages") <= remaining })
		return []string{fmt.Sprint("expired: ", expired)}
	})
	r.counts["expiries"]++
	r.compareAll(s)
}

func (r *run) expireByTTL(*stream) {
	s := r.streamOfKind("plain")
	if s == nil {
		return
	}
	remaining := s.count
	all := r.messages(s, r.upTo(*burst/2))
	for _, m := range all {
		if r.oneIn(3) {
			m.Header.Set("Nats-TTL", lifetime.String())
		} else {
			remaining++
		}
	}
	r.change(s, fmt.Sprint("publish with TTL ", len(all)), func(c *side) []string { return c.answers(all, "seq") })
	r.disturb(s)
	r.awaitExpiry(s, remaining)
}

// expireByAge gives a stream with sealed messages a max_age until only those that never expire are left.
func (r *run) expireByAge(*stream) {
	s := r.streamOfKind("plain", "limited", "bucket", "counter")
	if s == nil {
		return
	}
	remaining := len(lasting(r.reference.list(s.name)))
	s.config["max_age"], s.config["duplicate_window"] = lifetime, lifetime
	r.sendConfig(s)
	r.disturb(s)
	r.awaitExpiry(s, remaining)
	s.config["max_age"], s.config["duplicate_window"] = 0, time.Hour
	s.forgetIDs()
	r.configure(s)
}

func lasting(all []stored) []stored {
	return slices.DeleteFunc(slices.Clone(all), func(m stored) bool { return !strings.Contains(m.body, "Nats-TTL=never") })
}

// expireWithMarkers lets messages expire by TTL, by max_age or by both. Only a subject that loses all of them gets a marker.
func (r *run) expireWithMarkers(*stream) {
	s := r.defineStream("expiring")
	s.config["subject_delete_marker_ttl"], s.config["duplicate_window"] = lifetime, lifetime
	ttls := []string{lifetime.String(), lifetime.String(), "never"}
	if !r.oneIn(4) {
		s.config["max_age"], ttls = lifetime, append(ttls, "")
	}
	r.create(s)
	defer r.remove(s)
	all := r.messages(s, 50+r.upTo(500))
	var published []stored
	for i, m := range all {
		if ttl := pick(r, ttls...); ttl != "" {
			m.Header.Set("Nats-TTL", ttl)
		}
		published = append(published, stored{seq: i + 1, subject: m.Subject, body: digest(m.Header, m.Data)})
	}
	began := time.Now()
	want, got := r.both(func(c *side) []string { return c.answers(all, "seq") })
	if time.Since(began) >= lifetime {
		r.log("%s began to expire during the publishes, so its markers depend on timing", s.name)
		return
	}
	r.expect(s, "publish with markers", want, got)
	if r.oneIn(2) {
		r.seal(s)
	}
	r.read(s, "expiry with markers", func(c *side) []string { return c.watchExpiry(s, published, began.Add(lifetime)) },
		func([]stored) []string {
			return append(lines(lasting(published)), fmt.Sprint(len(emptiedSubjects(published)), " markers"))
		})
	r.counts["markers"] += len(emptiedSubjects(published))
}

func emptiedSubjects(published []stored) map[string]bool {
	emptied := map[string]bool{}
	for _, m := range published {
		emptied[m.subject] = true
	}
	for _, m := range lasting(published) {
		delete(emptied, m.subject)
	}
	return emptied
}

// watchExpiry reads a stream until its markers have expired too. It returns what is left, or the first wrong thing it saw.
// The order of markers is not defined, and a slow reader misses some, so the last sequence counts them.
func (c *side) watchExpiry(s *stream, published []stored, due time.Time) (outcome []string) {
	emptied := emptiedSubjects(published)
	markerBody := digest(nats.Header{"Nats-Marker-Reason": {"MaxAge"}, "Nats-Rollup": {"sub"}, "Nats-TTL": {lifetime.String()}}, nil)
	await(func() bool {
		markers := c.state(s.name).num("last_seq") - len(published)
		all := c.list(s.name)
		if len(all) < len(published) && time.Now().Before(due) {
			outcome = []string{"messages expired early"}
			return true
		}
		for _, m := range choose(all, len(published)+1) {
			if !emptied[m.subject] || m.body != markerBody {
				outcome = []string{"wrong marker " + m.String()}
				return true
			}
		}
		outcome = append(lines(all), fmt.Sprint(markers, " markers"))
		// The judge covers for a reference that omits markers, so there is no need to wait for them.
		return len(lasting(all)) == len(all) && (markers >= len(emptied) || !c.isCandidate)
	})
	return outcome
}
