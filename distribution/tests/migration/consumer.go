package main

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

// A consumer is the checker's record of a durable consumer, which has a worker on each side.
type consumer struct {
	durable
	stream  *stream
	filters []string

	// start is the last sequence that its deliver policy leaves out.
	start int
	// done has what a worker has acknowledged, whether or not the ack arrived.
	done map[*publish]bool
	// floor is the last ack floor that the origin has shown before the fence.
	floor          int
	lowestAtTarget int
}

type consumerInfo struct {
	Config object
	Paused bool
	Floor  struct {
		Sequence int `json:"stream_seq"`
	} `json:"ack_floor"`
	Pending     int `json:"num_pending"`
	Redelivered int `json:"num_redelivered"`
	AckPending  int `json:"num_ack_pending"`
}

func newConsumer(s *stream, d durable) *consumer {
	c := &consumer{durable: d, stream: s, done: map[*publish]bool{}}
	for _, key := range d.keys {
		c.filters = append(c.filters, s.subject(key))
	}
	return c
}

func (r *run) consumers(isChosen func(*consumer) bool) (chosen []*consumer) {
	for _, s := range r.streams {
		for _, c := range s.consumers {
			if isChosen == nil || isChosen(c) {
				chosen = append(chosen, c)
			}
		}
	}
	return chosen
}

func (c *consumer) String() string     { return c.stream.name + "." + c.name }
func (c *consumer) isLate() bool       { return c.habit == late }
func (c *consumer) wantsOnlyNew() bool { return c.settings["deliver_policy"] == "new" }

func (c *consumer) awaits(p *publish) bool {
	return !c.done[p] && p.sequence > c.start && (c.filters == nil || slices.Contains(c.filters, p.subject))
}

func (c *consumer) create() {
	origin := c.stream.origin
	config := object{"durable_name": c.name, "ack_policy": "explicit", "ack_wait": 2 * time.Second, "filter_subjects": c.filters}
	origin.createConsumer(c.stream.name, c.name, with(config, c.settings))
	if c.wantsOnlyNew() {
		c.start = origin.info(c.stream.name).State.Last
	}
}

func (c *consumer) info(at *side) (info consumerInfo) {
	at.insist("CONSUMER.INFO."+c.String(), nil, &info)
	return info
}

// work starts a worker, which runs until the end.
func (c *consumer) work(at *side) {
	if subject, isPushed := c.settings["deliver_subject"].(string); isPushed {
		checked(at.Subscribe(subject, func(m *nats.Msg) { c.handle(at, m) }))
		return
	}
	const batch = 500
	var left atomic.Int64
	inbox, pauses := nats.NewInbox(), make(chan time.Duration, 1)
	checked(at.Subscribe(inbox, func(m *nats.Msg) {
		pause := 200 * time.Millisecond
		if c.handle(at, m) {
			if pause = 0; left.Add(-1) != 0 {
				return
			}
		}
		select {
		case pauses <- pause:
		default:
		}
	}))
	request := fmt.Appendf(nil, `{"batch":%d,"expires":%d}`, batch, time.Second)
	c.stream.repeat(0, func() {
		left.Store(batch)
		if err := at.PublishRequest("$JS.API.CONSUMER.MSG.NEXT."+c.String(), inbox, request); err != nil {
			c.stream.note("pull of %v at the %s: %v", c, at.name, err)
		}
		select {
		case pause := <-pauses:
			sleep(c.stream.ctx, pause)
		case <-time.After(2 * time.Second):
		case <-c.stream.ctx.Done():
		}
	})
}

func (c *consumer) handle(at *side, m *nats.Msg) (isDelivery bool) {
	metadata, err := m.Metadata()
	if err != nil { // a status
		return false
	}
	s, sequence, isDone := c.stream, int(metadata.Sequence.Stream), true
	record(func() {
		p := s.observe(at, sequence, m)
		if at == s.target {
			if c.lowestAtTarget == 0 || sequence < c.lowestAtTarget {
				c.lowestAtTarget = sequence
			}
			if !s.mayBeOpen.Load() {
				s.findings.add(premature, "%v delivered %d", c, sequence)
			}
		} else if p != nil && p.isLive && p.number%5 == 0 {
			isDone = c.habit != stuck && metadata.NumDelivered > 1
		}
		if isDone {
			c.done[p] = true
		}
	})
	if isDone {
		if err := m.Ack(); err != nil {
			s.note("ack of %v at the %s: %v", c, at.name, err)
		}
	}
	return true
}

// sampleFloor ignores a paused consumer, whose position the command may have read already.
func (c *consumer) sampleFloor() {
	var info consumerInfo
	if c.stream.origin.ask("CONSUMER.INFO."+c.String(), nil, &info) == nil && !info.Paused {
		record(func() { c.floor = info.Floor.Sequence })
	}
}

// checkDeliveries waits until the consumer has delivered all that it owes.
func (c *consumer) checkDeliveries() {
	s := c.stream
	s.expect(c.String(), func() (err error) {
		if info := c.info(s.target); info.Pending+info.AckPending > 0 {
			return fmt.Errorf("%d messages and %d acks stay pending", info.Pending, info.AckPending)
		}
		record(func() {
			if skipped := slices.DeleteFunc(s.owed(), func(p *publish) bool { return !c.awaits(p) }); len(skipped) > 0 {
				err = fmt.Errorf("%d messages were skipped, from %v to %v", len(skipped), skipped[0], skipped[len(skipped)-1])
			}
		})
		return err
	})
	final := c.info(s.origin).Floor.Sequence // a new leader may know of fewer acks
	record(func() {
		s.note("%v: floor %d, in the end %d; the target began at %d", c, c.floor, final, c.lowestAtTarget)
		if floor := max(c.start, min(c.floor, final)); c.lowestAtTarget != 0 && c.lowestAtTarget <= floor {
			s.findings.add(repeated, "%v delivered %d in spite of its floor %d", c, c.lowestAtTarget, floor)
		}
	})
}

// watchConsumers sees the requests that create consumers at the origin. Advisories would miss direct consumers.
func (s *stream) watchConsumers() {
	inspect := func(m *nats.Msg) {
		var request struct {
			Config struct {
				Durable string `json:"durable_name"`
				Subject string `json:"deliver_subject"`
			}
		}
		err := decode(m.Data, &request)
		isOwn := slices.ContainsFunc(s.durables, func(d durable) bool { return d.name == request.Config.Durable })
		s.seenCreations.Add(1)
		isOfSource := s.name == "FEED" && strings.HasPrefix(request.Config.Subject, "$JS.S.")
		if err != nil || !isOwn && !isOfSource {
			s.fail("%s got a consumer at the origin: %s", s.name, m.Data)
		}
	}
	for _, pattern := range []string{"CREATE.%s", "CREATE.%s.>", "DURABLE.CREATE.%s.>"} {
		checked(s.origin.Subscribe("$JS.API.CONSUMER."+fmt.Sprintf(pattern, s.name), inspect))
	}
}
