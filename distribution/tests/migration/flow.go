package main

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

// A feed says how a stream of a flow gets its messages.
type feed string

const (
	published   feed = "PUBLISHED"
	sourced     feed = "SOURCED"
	mirrored    feed = "MIRRORED"
	republished feed = "REPUBLISHED"
	imported    feed = "IMPORTED"

	flowKeys = 3
)

// A stage is a stream of a random flow. No message reaches it in two ways.
type stage struct {
	*trial
	home      *place
	name      string
	feed      feed
	retention string
	inputs    []*stage
	receiver  *stage // of what it republishes
	readers   []*reader

	// acked has the payloads that its publisher got a PubAck for.
	acked    []string
	hasMoved bool
	// stored has each message that either side has shown, by sequence.
	stored map[int]storedMessage
}

func (s *stage) String() string { return s.home.name + "/" + s.name }

func pick[T any](r *run, choices ...T) T { return choices[r.random.IntN(len(choices))] }

func (t *trial) addStage(home *place, f feed, inputs ...*stage) *stage {
	s := &stage{trial: t, home: home, name: fmt.Sprint(f, len(t.stages)), feed: f, inputs: inputs,
		retention: pick(t.run, "limits", "limits", "interest", "workqueue"), stored: map[int]storedMessage{}}
	if home == t.site || f == mirrored || len(t.stages) == 0 {
		s.retention = "limits"
	}
	t.stages = append(t.stages, s)
	return s
}

// drawFlow adds each stage after its inputs.
func (t *trial) drawFlow() {
	first, second := t.accounts[0], t.accounts[1]
	for _, home := range []*place{first, first, second} {
		t.addStage(home, published)
	}
	if t.site != nil {
		t.addStage(first, pick(t.run, sourced, sourced, mirrored), t.addStage(t.site, published))
	}
	for size := len(t.stages) + 3 + t.random.IntN(3); len(t.stages) < size; {
		input, other, home := pick(t.run, t.stages...), pick(t.run, t.stages...), pick(t.run, first, second)
		switch f := pick(t.run, sourced, mirrored, republished, imported); {
		case input.home == t.site:
		case f == republished && input.receiver == nil && !input.hasSourceHeaders() && home == input.home:
			input.receiver = t.addStage(home, f, input)
		case f == imported && input.feed == published && home != input.home && !input.isImported():
			t.addStage(home, f, input)
		case f == sourced && input.mayFeed(home) && other.mayFeed(home) && !input.sharesRoot(other):
			t.addStage(home, f, input, other)
		case (f == sourced || f == mirrored) && input.mayFeed(home):
			t.addStage(home, f, input)
		}
	}
	if t.site != nil {
		inputs := slices.DeleteFunc(slices.Clone(t.stages), func(s *stage) bool { return !s.mayFeed(t.site) })
		t.addStage(t.site, pick(t.run, sourced, sourced, mirrored), pick(t.run, inputs...))
	}
}

func (s *stage) isImported() bool {
	return slices.ContainsFunc(s.stages, func(o *stage) bool { return o.feed == imported && o.inputs[0] == s })
}

// hasSourceHeaders matters because a stream rejects a publish with such a header.
func (s *stage) hasSourceHeaders() bool {
	return s.feed == sourced || slices.ContainsFunc(s.inputs, (*stage).hasSourceHeaders)
}

// mayFeed says whether a stream of a place can copy it. Before 2.14, a source loses messages of an interest stream by itself.
func (s *stage) mayFeed(home *place) bool {
	return s.home != s.site && (s.home == home || s.home == s.accounts[0]) &&
		(s.retention == "limits" || s.retention == "interest" && s.originHas(14))
}

func (s *stage) roots() (roots []*stage) {
	if s.feed == published {
		return []*stage{s}
	}
	for _, input := range s.inputs {
		roots = append(roots, input.roots()...)
	}
	return roots
}

func (s *stage) sharesRoot(other *stage) bool {
	return slices.ContainsFunc(s.roots(), func(root *stage) bool { return slices.Contains(other.roots(), root) })
}

// subjects are those under which it stores the messages of a key.
func (s *stage) subjects(key any) (subjects []string) {
	if s.feed == published {
		return []string{fmt.Sprint("out.", s.name, ".", key)}
	}
	prefix := map[feed]string{republished: s.name + ".", imported: "in."}[s.feed]
	for _, input := range s.inputs {
		for _, subject := range input.subjects(key) {
			subjects = append(subjects, prefix+subject)
		}
	}
	return subjects
}

func (s *stage) create() {
	config := object{"name": s.name, "retention": s.retention, "num_replicas": len(s.home.before.nodes)}
	var upstreams []object
	for _, input := range s.inputs {
		upstream := object{"name": input.name}
		switch {
		case input.home == s.site:
			upstream["external"] = object{"api": "$JS.site.API"}
		case s.home == s.site:
			upstream["external"] = object{"api": "$JS.hub.API"}
		case input.home != s.home:
			upstream["external"] = object{"api": "first.API", "deliver": "copies"}
		}
		upstreams = append(upstreams, upstream)
	}
	switch s.feed {
	case mirrored:
		config["mirror"] = upstreams[0]
	case sourced: // a short window, so that message IDs do not hide what is sourced twice
		config["sources"], config["duplicate_window"] = upstreams, 100*time.Millisecond
	default:
		config["subjects"], config["duplicate_window"] = s.subjects("*"), duplicateWindow
	}
	if s.receiver != nil {
		config["republish"] = object{"src": ">", "dest": s.receiver.name + ".>"}
	}
	s.note("%v: %v", s, config)
	s.home.before.insist("STREAM.CREATE."+s.name, config, nil)
}

// awaitUpstreams keeps an interest stream from dropping what is consumed before its source has connected.
func (s *stage) awaitUpstreams() {
	type upstream struct{ Active time.Duration }
	must(s.eventually(s.String(), func() error {
		var info struct {
			Mirror  upstream
			Sources []upstream
		}
		s.home.before.insist("STREAM.INFO."+s.name, nil, &info)
		if slices.ContainsFunc(append(info.Sources, info.Mirror), func(u upstream) bool { return u.Active < 0 }) {
			return errors.New("it does not connect to its inputs")
		}
		return nil
	}))
}

// publish tries both sides with the same ID, and stays at the target once that has answered.
func (s *stage) publish() {
	id := fmt.Sprint(s.name, "-", len(s.acked))
	m := &nats.Msg{Subject: s.subjects(len(s.acked) % flowKeys)[0], Data: []byte(id), Header: nats.Header{nats.MsgIdHdr: {id}}}
	must(s.eventually("the publish of "+id, func() (err error) {
		for i, to := range []*side{s.home.before, s.home.after} {
			if i == 0 && s.hasMoved {
				continue
			}
			if _, err = to.store(m, time.Second); err == nil {
				s.hasMoved = i == 1
				return nil
			}
			if !errors.Is(err, nats.ErrNoResponders) {
				s.note("%s to the %s: %v", id, to.name, err)
				record(func() { s.inDoubt[id] = true })
			}
		}
		return err
	}))
	s.acked = append(s.acked, id)
}

// publishLive spares the servers outside a fence, where the timing does not matter.
func (s *stage) publishLive() {
	for i := 0; i < 10 && s.fenced.Load() == nil; i++ {
		sleep(s.ctx, *pace)
	}
	s.publish()
}

// see is called within record.
func (s *stage) see(m storedMessage) {
	if known, isKnown := s.stored[m.Sequence]; isKnown && string(known.Data) != string(m.Data) {
		s.fail("%v has both %s and %s at %d", s, known.Data, m.Data, m.Sequence)
	}
	s.stored[m.Sequence] = m
}

func (s *stage) read(at *side) (present []int) {
	at.scan(s.name, func(m storedMessage) {
		record(func() {
			s.see(m)
			present = append(present, m.Sequence)
		})
	})
	return present
}

// awaitFill waits until all that was published has arrived at the origin.
func (s *stage) awaitFill() {
	wanted := 0
	for _, root := range s.roots() {
		wanted += len(root.acked)
	}
	must(s.eventually(s.String(), func() error {
		if last := s.home.before.info(s.name).State.Last; last != wanted {
			return fmt.Errorf("it has got %d of %d messages before the migration", last, wanted)
		}
		return nil
	}))
}

// copies counts the sequences of each payload.
func copies(stages ...*stage) map[string]int {
	counts := map[string]int{}
	record(func() {
		for _, s := range stages {
			for _, m := range s.stored {
				counts[string(m.Data)]++
			}
		}
	})
	return counts
}

// awaitEnd waits until the last publish of each root has arrived at the target.
func (s *stage) awaitEnd() {
	seen := -1
	s.expect(s.String(), func() error {
		if last := s.home.after.info(s.name).State.Last; last != seen {
			seen = last
			s.read(s.home.after)
		}
		for _, root := range s.roots() {
			if id := root.acked[len(root.acked)-1]; copies(s)[id] == 0 {
				return fmt.Errorf("%s does not arrive", id)
			}
		}
		return nil
	})
}

// audit compares it with its inputs, so that a loss or a double counts only where it arose.
func (s *stage) audit() {
	wanted, got := copies(s.inputs...), copies(s)
	for _, id := range s.acked {
		wanted[id] = 1
	}
	var missing, doubles []string
	for id, count := range wanted {
		if got[id] == 0 {
			missing = append(missing, id)
		} else if got[id] > count {
			doubles = append(doubles, id)
			if (s.feed == published || s.feed == imported) && !s.inDoubt[id] {
				s.fail("%v has %s twice, which was sent once", s, id)
			}
		}
	}
	judge(s.run, s.String(), "misses", missing, s.forecast.misses[s.String()].any())
	judge(s.run, s.String(), "repeats", doubles, s.forecast.repeats[s.String()].any())
}

// checkRetention expects a consumed stream to end with just the messages that were given up.
func (s *stage) checkRetention() {
	s.expect(s.String(), func() error {
		for _, sequence := range s.read(s.home.after) {
			if !slices.ContainsFunc(s.readers, func(c *reader) bool { return slices.Contains(c.givenUp(), sequence) }) {
				return fmt.Errorf("it keeps %d, which all consumers are done with", sequence)
			}
		}
		return nil
	})
	present := s.read(s.home.after)
	for _, c := range s.readers {
		gone := slices.DeleteFunc(c.givenUp(), func(sequence int) bool { return slices.Contains(present, sequence) || !c.isKeptAtOrigin(sequence) })
		judge(s.run, c.String(), "no longer holds", gone, s.forecast.misses[c.String()].any())
	}
}
