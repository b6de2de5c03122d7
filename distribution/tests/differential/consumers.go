package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

// A consumer exists on both sides. Its ack_wait is long, so that deliveries do not depend on timing.
type consumer struct {
	name    string
	config  object
	filters []string
	isPlain bool // whether it delivers all that matches from next on
	next    int
	unacked []int
	replies map[*side]map[int]string // by sequence
}

func (r *run) newConsumer() *consumer {
	name := r.newName("c")
	return &consumer{
		name:    name,
		config:  object{"durable_name": name, "ack_policy": "explicit", "ack_wait": time.Hour, "max_ack_pending": -1},
		isPlain: true,
		replies: map[*side]map[int]string{r.reference: {}, r.candidate: {}},
	}
}

// configureConsumer creates or updates a consumer, and reports whether that was accepted.
func (r *run) configureConsumer(s *stream, c *consumer) bool {
	answer := r.change(s, fmt.Sprintf("consumer %s", encode(c.config)), func(side *side) []string {
		return []string{side.api("CONSUMER.CREATE."+s.name+"."+c.name, object{"stream_name": s.name, "config": c.config}).show()}
	})
	return answer[0] == ""
}

func (r *run) createConsumer(s *stream) {
	if len(s.consumers) >= 4 {
		r.deleteConsumer(s, pick(r, s.consumers...))
	}
	c := r.newConsumer()
	c.filters = pick(r, nil, []string{r.filter(s)}, []string{r.filter(s)}, r.filters(s))
	switch choice := r.Intn(6); {
	case s.kind == "workqueue":
		c.filters = []string{fmt.Sprintf("%s.a%d.>", s.prefix, 1+r.Intn(4))}
	case s.kind == "interest" && choice > 1:
		c.filters = []string{fmt.Sprintf("%s.*.b%d.>", s.prefix, r.upTo(4))}
	case s.kind == "interest":
	case choice < 3:
		c.next = min(r.sequence(s), s.last+1)
		c.config["deliver_policy"], c.config["opt_start_seq"] = "by_start_sequence", c.next
	case choice == 3 && c.filters != nil:
		c.config["deliver_policy"], c.isPlain = "last_per_subject", false
	}
	c.config["filter_subjects"] = c.filters
	if !r.configureConsumer(s, c) {
		return
	}
	s.consumers = append(s.consumers, c)
	r.compareConsumer(s, c)
	if !c.isPlain { // what it delivers after later removals is not defined
		r.fetchFrom(s, c, 3000)
		r.deleteConsumer(s, c)
	}
}

func (r *run) deleteConsumer(s *stream, c *consumer) {
	s.consumers = slices.DeleteFunc(s.consumers, func(other *consumer) bool { return other == c })
	r.change(s, "delete consumer "+c.name, func(side *side) []string {
		return []string{side.api("CONSUMER.DELETE."+s.name+"."+c.name, nil).show("success")}
	})
	r.compareState(s)
}

func (r *run) consumerInfo(s *stream) {
	if len(s.consumers) > 0 {
		r.compareConsumer(s, pick(r, s.consumers...))
	}
}

func (r *run) compareConsumer(s *stream, c *consumer) {
	what := fmt.Sprint("pending of ", c.name, c.filters, " from ", c.next)
	r.read(s, what, func(side *side) []string {
		return []string{side.api("CONSUMER.INFO."+s.name+"."+c.name, nil).show("num_pending")}
	}, func(all []stored) []string { return []string{fmt.Sprint("num_pending=", len(c.due(all)))} })
}

func (c *consumer) due(all []stored) []stored {
	if all = choose(all, c.next, c.filters...); c.isPlain {
		return all
	}
	return lastOfEach(all)
}

func (r *run) fetch(s *stream) {
	if len(s.consumers) > 0 {
		r.fetchFrom(s, pick(r, s.consumers...), r.upTo(pick(r, 10, 300, *burst/2)))
	}
}

func (r *run) fetchFrom(s *stream, c *consumer, batch int) {
	what := fmt.Sprint("fetch ", batch, " of ", c.name, c.filters, " from ", c.next)
	r.log("%s %s", s.name, what)
	var wanted, seen []int
	want, got := r.both(func(side *side) (all []string) {
		delivered, end := side.collect("CONSUMER.MSG.NEXT."+s.name+"."+c.name, object{"batch": batch, "no_wait": true}, batch)
		var own []int
		for _, m := range delivered {
			about := checked(m.Metadata())
			seq := int(about.Sequence.Stream)
			own, c.replies[side][seq] = append(own, seq), m.Reply
			all = append(all, fmt.Sprint(fromDelivery(m), " #", about.NumDelivered, " pending ", about.NumPending))
		}
		if end != nil && unanswered.MatchString(end.Header.Get("Status")) {
			all = append(all, noAnswer)
		}
		if side.isCandidate {
			seen = own
		} else {
			wanted = own
		}
		return all
	})
	r.decide(s, what, want, got, func(all []stored) (right []string) {
		due := c.due(all)
		for i, m := range due[:min(batch, len(due))] {
			right = append(right, fmt.Sprint(m, " #1 pending ", len(due)-i-1))
		}
		return right
	})
	if !slices.Equal(wanted, seen) {
		r.deleteConsumer(s, c)
	} else if len(wanted) > 0 {
		c.unacked, c.next = append(c.unacked, wanted...), slices.Max(wanted)+1
	}
}

// acknowledge confirms some of the delivered messages, out of order.
func (r *run) acknowledge(s *stream) {
	if len(s.consumers) == 0 {
		return
	}
	c := pick(r, s.consumers...)
	shuffle(r, c.unacked)
	count := pick(r, len(c.unacked), r.Intn(len(c.unacked)+1))
	chosen := c.unacked[:count]
	c.unacked = c.unacked[count:]
	r.reply(s, c, "+ACK", chosen)
}

func (r *run) reply(s *stream, c *consumer, kind string, sequences []int) {
	r.change(s, fmt.Sprint(kind, " ", len(sequences), " of ", c.name), func(side *side) []string {
		var acks []*nats.Msg
		for _, seq := range sequences {
			acks = append(acks, &nats.Msg{Subject: c.replies[side][seq], Data: []byte(kind)})
			delete(c.replies[side], seq)
		}
		return side.answers(acks)
	})
	r.compareState(s)
}
