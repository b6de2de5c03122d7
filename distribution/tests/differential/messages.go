package main

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
)

func (r *run) message(s *stream) *nats.Msg {
	s.sent++
	if s.kind == "counter" {
		increment := fmt.Sprintf("%+d", r.Intn(2000)-500)
		if r.oneIn(200) {
			increment += strings.Repeat("0", 20) // beyond 64 bits
		}
		return &nats.Msg{Subject: r.subject(s), Header: nats.Header{"Nats-Incr": {increment}}}
	}
	size := r.Intn(40)
	switch odds := r.Intn(10000); {
	case odds < 1:
		size = r.Intn(300_000)
	case odds < 6:
		size = pick(r, 16<<10, 64<<10) - 100 + r.Intn(140) // around the size of a block
	case odds < 200:
		size = r.Intn(2000)
	}
	word := fmt.Appendf(nil, "<%s:%d>", s.name, s.sent)
	data := bytes.Repeat(word, size/len(word)+1)[:size]
	if r.oneIn(4) {
		checked(r.Read(data))
	}
	return &nats.Msg{Subject: r.subject(s), Data: data, Header: nats.Header{}}
}

// decorate adds a header that asks the server for something.
func (r *run) decorate(s *stream, m *nats.Msg, ahead int) {
	switch choice := r.Intn(20); {
	case choice < 6:
		m.Header.Set("Nats-Msg-Id", s.messageID(s.idsFrom+r.Intn(s.sent-s.idsFrom+1)))
	case choice < 9:
		m.Header.Set("Nats-Expected-Last-Sequence", strconv.Itoa(s.last+ahead-r.Intn(2)*r.Intn(ahead+1)))
	case choice < 12:
		m.Header.Set("Nats-Expected-Last-Subject-Sequence", strconv.Itoa(pick(r, 0, 0, s.last+ahead)))
		if r.oneIn(2) && !s.removesInBackground() {
			m.Header.Set("Nats-Expected-Last-Subject-Sequence-Subject", r.filter(s))
		}
	case choice < 14 && !s.hasTotalLimit(): // nats-server applies such a limit before the rollup, Natrium after it
		m.Subject = r.known(s)
		m.Header.Set("Nats-Rollup", "sub")
	case choice < 15 && r.oneIn(150):
		m.Header.Set("Nats-Rollup", "all")
	case choice < 16 && r.oneIn(4):
		m.Header.Set("Nats-TTL", pick(r, "5h", "never"))
	default:
		m.Header.Set("Colour", fmt.Sprint(r.Intn(1000)))
	}
}

func (r *run) decorateOneIn(odds int) messageOption {
	return func(s *stream, m *nats.Msg, ahead int) {
		if r.oneIn(odds) {
			r.decorate(s, m, ahead)
		}
	}
}

// identify adds a new message ID.
func (r *run) identify(s *stream, m *nats.Msg, _ int) {
	m.Header.Set("Nats-Msg-Id", s.messageID(s.sent))
}

func (s *stream) messageID(number int) string { return fmt.Sprint(s.name, "-", number) }

// A messageOption changes a message that has so many others ahead of it in its operation.
type messageOption func(s *stream, m *nats.Msg, ahead int)

func (r *run) messages(s *stream, count int, options ...messageOption) (all []*nats.Msg) {
	for i := range count {
		m := r.message(s)
		for _, option := range options {
			option(s, m, i)
		}
		all = append(all, m)
	}
	r.counts["messages"] += count
	return all
}

// sometimes gives the option for one in so many operations, and otherwise one without effect.
func (r *run) sometimes(odds int, option messageOption) messageOption {
	if r.oneIn(odds) {
		return option
	}
	return func(*stream, *nats.Msg, int) {}
}
