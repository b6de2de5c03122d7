package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/nats-io/nats.go"
)

// A readKind must show every message that was acknowledged before it began.
type readKind struct {
	name string
	// showsRemoved says whether the sequence counts messages that have expired or were consumed.
	showsRemoved bool
	// read returns the highest sequence in the answer. An error says that the answer claims nothing.
	read func(*stream, *client, publish) (sequence int, err error)
}

func readKinds() []readKind {
	bySequence := func(p publish) object { return object{"seq": p.sequence} }
	bySubject := func(p publish) object { return object{"last_by_subj": p.subject} }
	return []readKind{
		{"stream info", true, readInfo},
		{"stream list", true, readList},
		{"get by sequence", false, apiGet(bySequence)},
		{"get by subject", false, apiGet(bySubject)},
		{"direct get by sequence", false, directGet(bySequence)},
		{"direct get by subject", false, directGet(bySubject)},
		{"watch", false, readWatch},
	}
}

func lastOfLeader(info streamInfo) (int, error) {
	if isCluster() && info.Cluster.Leader == "" {
		return 0, errNoAnswer
	}
	return info.State.Last, nil
}

func readInfo(s *stream, c *client, _ publish) (int, error) {
	var info streamInfo
	if err := c.api("STREAM.INFO."+s.name, nil, &info); err != nil {
		return 0, err
	}
	return lastOfLeader(info)
}

func readList(s *stream, c *client, p publish) (int, error) {
	var list struct {
		Streams []struct {
			streamInfo
			Config struct{ Name string }
		}
	}
	if err := c.api("STREAM.LIST", object{"subject": p.subject}, &list); err != nil {
		return 0, err
	}
	for _, listed := range list.Streams {
		if listed.Config.Name == s.name {
			return lastOfLeader(listed.streamInfo)
		}
	}
	return 0, errNoAnswer
}

func apiGet(request func(publish) object) func(*stream, *client, publish) (int, error) {
	return func(s *stream, c *client, p publish) (int, error) {
		var answer struct{ Message struct{ Seq int } }
		err := c.api("STREAM.MSG.GET."+s.name, request(p), &answer)
		if hasCode(err, codeNoMessage) {
			return 0, nil
		}
		return answer.Message.Seq, err
	}
}

func directGet(request func(publish) object) func(*stream, *client, publish) (int, error) {
	return func(s *stream, c *client, p publish) (int, error) {
		messages, end, err := c.fetch(apiRequest("DIRECT.GET."+s.name, request(p)), 1)
		if err != nil {
			return 0, err
		}
		if end != nil {
			return 0, unlessNoMessage(end)
		}
		e, err := parseEntry(messages[0])
		return e.sequence, err
	}
}

// readWatch reads through a consumer whose creation and deletion wait for no commit.
func readWatch(s *stream, c *client, p publish) (int, error) {
	if s.isInterest() || s.isWorkQueue() { // a further consumer would change what the stream keeps
		return 0, errNoAnswer
	}
	watch := fmt.Sprintf("%s.watch%d", s.name, rand.Uint64())
	config := object{"deliver_policy": "by_start_sequence", "opt_start_seq": p.sequence, "ack_policy": "none", "mem_storage": true}
	if err := c.api("CONSUMER.CREATE."+watch, object{"stream_name": s.name, "config": config}, nil); err != nil {
		return 0, err
	}
	messages, end, failure := c.fetch(apiRequest("CONSUMER.MSG.NEXT."+watch, object{"batch": 1, "no_wait": true}), 1)
	if err := errors.Join(failure, c.api("CONSUMER.DELETE."+watch, nil, nil)); err != nil {
		return 0, err
	}
	if end != nil {
		return 0, unlessNoMessage(end)
	}
	position, err := messages[0].Metadata()
	if err != nil {
		return 0, err
	}
	s.record(func() { s.count("watches", 1) })
	return int(position.Sequence.Stream), nil
}

func unlessNoMessage(status *nats.Msg) error {
	if statusOf(status) == "404" {
		return nil
	}
	return decode(status, nil)
}

// checkRead reads the last acknowledged message in one way. Unlike in an audit, a single wrong answer is a fault.
func (s *stream) checkRead() {
	if !s.isPublishedTo() {
		return
	}
	var last *publish
	var known publish
	s.record(func() {
		for _, p := range slices.Backward(s.publishes) {
			if p.outcome == stored && p.answered != never && p.sequence != 0 {
				last, known = p, *p
				return
			}
		}
	})
	if last == nil {
		return
	}
	all := readKinds()
	kind, c, sent := all[rand.IntN(len(all))], []*client{s.reader(), s.admin}[rand.IntN(2)], now()
	sequence, err := kind.read(s, c, known)
	if err != nil {
		return
	}
	s.record(func() {
		switch {
		case sequence >= known.sequence:
			s.count("current-reads", 1)
		case s.mayBeRemoved(last), !kind.showsRemoved && s.mayLack(last, now()):
		default:
			read := fmt.Sprintf("%s of %v through %s", kind.name, sent, c.ConnectedServerName())
			s.fault("%s: stale read: the %s shows sequence %d, and misses %v", s.name, read, sequence, last)
		}
	})
}
