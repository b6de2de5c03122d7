package main

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/nats-io/nats.go"
)

const maxBatchSize = 1000

// asBatch makes an atomic batch of messages, the last of which commits it.
func (r *run) asBatch(all []*nats.Msg) []*nats.Msg {
	id := r.newName("batch")
	for i, m := range all {
		m.Header.Set("Nats-Batch-Id", id)
		m.Header.Set("Nats-Batch-Sequence", strconv.Itoa(i+1))
	}
	all[len(all)-1].Header.Set("Nats-Batch-Commit", "1")
	return all
}

// commit sends a batch and returns the answer to its last message.
func (c *side) commit(batch []*nats.Msg) object {
	for _, m := range batch[:len(batch)-1] {
		if err := c.PublishMsg(m); err != nil {
			return decode(nil, err)
		}
	}
	return decode(c.RequestMsg(batch[len(batch)-1], timeout))
}

// publishBatch sends an atomic batch, which may have a flaw for which all of it must be rejected.
func (r *run) publishBatch(s *stream) {
	if s.config["discard"] == "new" && s.hasTotalLimit() {
		return // a declared difference
	}
	all := r.asBatch(r.messages(s, 2+r.upTo(pick(r, 5, 50, maxBatchSize-2))))
	first, middle, last := all[0], all[len(all)/2], all[len(all)-1]
	variant := pick(r, "plain", "plain", "end marker", "gap", "guard", "subject guard", "repeated ID")
	switch variant {
	case "end marker":
		last.Header.Set("Nats-Batch-Commit", "eob")
	case "gap":
		all = slices.Delete(all, 1, 2)
	case "guard":
		first.Header.Set("Nats-Expected-Last-Sequence", strconv.Itoa(s.last+r.Intn(2)))
	case "subject guard":
		middle.Header.Set("Nats-Expected-Last-Subject-Sequence", "0")
	case "repeated ID":
		r.identify(s, first, 0)
		r.identify(s, middle, 0)
	}
	r.change(s, fmt.Sprintf("batch of %d behind %d, %s", len(all), s.last, variant), func(c *side) []string {
		return []string{c.commit(all).show("seq", "batch", "count", "val")}
	})
	r.counts["batches"]++
	r.compareState(s)
}
