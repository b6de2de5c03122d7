package main

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// redeliver takes the last messages of a stream, and settles some. The others must come back, first for a NAK and then for
// ack_wait, until max_deliver. That order depends on timing, so deliveries are compared as sets.
func (r *run) redeliver(*stream) {
	s := r.streamOfKind("plain", "limited", "bucket", "counter")
	if s == nil {
		return
	}
	const maxMessages = 400
	c, maxDeliver := r.newConsumer(), 2+r.Intn(3)
	c.next = max(1, s.last+1-r.upTo(maxMessages))
	c.config["deliver_policy"], c.config["opt_start_seq"], c.config["max_deliver"] = "by_start_sequence", c.next, maxDeliver
	if !r.configureConsumer(s, c) {
		return
	}
	defer r.deleteConsumer(s, c)
	r.fetchFrom(s, c, maxMessages)
	byReply := map[string][]int{}
	for _, seq := range c.unacked {
		reply := pick(r, "+ACK", "+TERM", "-NAK", "+WPI")
		byReply[reply] = append(byReply[reply], seq)
	}
	for _, reply := range slices.Sorted(maps.Keys(byReply)) {
		r.reply(s, c, reply, byReply[reply])
	}
	naked, inProgress := len(byReply["-NAK"]), len(byReply["+WPI"])
	r.compareRedeliveries(s, c, naked)
	r.disturb(s)
	c.config["ack_wait"] = 200 * time.Millisecond
	r.configureConsumer(s, c)
	r.compareRedeliveries(s, c, naked*(maxDeliver-2)+inProgress*(maxDeliver-1))
	r.change(s, "nothing beyond max_deliver", func(side *side) []string {
		return side.pullSorted(s, c, 1, 400*time.Millisecond)
	})
}

func (r *run) compareRedeliveries(s *stream, c *consumer, count int) {
	if count == 0 || s.diverged {
		return
	}
	r.change(s, fmt.Sprint(count, " redeliveries of ", c.name), func(side *side) []string {
		return side.pullSorted(s, c, count, timeout/2)
	})
	r.counts["redeliveries"] += count
}

func (c *side) pullSorted(s *stream, from *consumer, count int, expires time.Duration) (all []string) {
	delivered, end := c.collect("CONSUMER.MSG.NEXT."+s.name+"."+from.name, object{"batch": count, "expires": expires}, count)
	for _, m := range delivered {
		all = append(all, fmt.Sprint(fromDelivery(m), " #", checked(m.Metadata()).NumDelivered))
	}
	slices.Sort(all)
	if end != nil {
		all = append(all, end.Header.Get("Status"))
	}
	return all
}
