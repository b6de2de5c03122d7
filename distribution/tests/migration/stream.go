package main

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

// records guards what the checker knows of streams, publishes and consumers.
var records sync.Mutex

func record(change func()) {
	records.Lock()
	defer records.Unlock()
	change()
}

// A stream is the checker's record of a stream on both sides.
type stream struct {
	*run
	kind
	feeders       []*stream // whose publishes it stores
	consumers     []*consumer
	seenCreations atomic.Int64 // of consumers at the origin

	publishes []*publish
	// places has the sequences at which a PubAck, a delivery or a get has shown each publish, and holders the reverse.
	places        map[*publish][]int
	holders       map[int]*publish
	lastAtOrigin  time.Time // of PubAcks
	firstAtTarget time.Time
	findings      findings
}

func (r *run) streamNamed(name string) *stream {
	return r.streams[slices.IndexFunc(r.streams, func(s *stream) bool { return s.name == name })]
}

func (r *run) addStream(k kind) *stream {
	s := &stream{run: r, kind: k, places: map[*publish][]int{}, holders: map[int]*publish{}, findings: findings{}}
	for _, name := range k.inputs {
		s.feeders = append(s.feeders, r.streamNamed(name))
	}
	if k.isPublishedTo() {
		s.feeders = []*stream{s}
	}
	for _, d := range k.durables {
		s.consumers = append(s.consumers, newConsumer(s, d))
	}
	r.streams = append(r.streams, s)
	r.origin.insist("STREAM.CREATE."+s.name, s.config(), nil)
	return s
}

// owed lists the acknowledged publishes that must have reached the stream.
func (s *stream) owed() (all []*publish) {
	for _, feeder := range s.feeders {
		for _, p := range feeder.publishes {
			if p.ackedBy != nil {
				all = append(all, p)
			}
		}
	}
	return all
}

// observe records a message that was read or delivered.
func (s *stream) observe(at *side, sequence int, m *nats.Msg) *publish {
	p := s.identify(m)
	if p == nil {
		s.findings.add(altered, "nobody published %d of the %s: %s %v %.30q", sequence, at.name, m.Subject, m.Header, m.Data)
		return nil
	}
	if contentOf(m) != p.content {
		s.findings.add(altered, "%v is %s %v %.30q at the %s", p, m.Subject, m.Header, m.Data, at.name)
	}
	s.place(at, sequence, p)
	return p
}

func (s *stream) place(at *side, sequence int, p *publish) {
	if other := s.holders[sequence]; other != nil && other != p {
		s.findings.add(misplaced, "%d was %v, and is %v at the %s", sequence, other, p, at.name)
	}
	s.holders[sequence] = p
	if !slices.Contains(s.places[p], sequence) {
		s.places[p] = append(s.places[p], sequence)
	}
}

// A breach is a way to break the guarantee.
type breach string

const (
	lost      breach = "lost"
	doubled   breach = "stored twice"
	altered   breach = "altered"
	misplaced breach = "misplaced"
	surviving breach = "not removed"
	repeated  breach = "delivered again"
	premature breach = "served before the switch"
)

type findings map[breach][]string

func (f findings) add(b breach, format string, values ...any) {
	f[b] = append(f[b], fmt.Sprintf(format, values...))
}

func (s *stream) takeFindings() (taken findings) {
	record(func() { taken, s.findings = s.findings, findings{} })
	return taken
}

func (s *stream) reportFindings() {
	for b, cases := range s.takeFindings() {
		s.fail("%s: %d %s, such as: %.500s", s.name, len(cases), b, cases[0])
	}
}
