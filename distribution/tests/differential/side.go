package main

import (
	"time"

	"github.com/nats-io/nats.go"
)

const (
	timeout  = 40 * time.Second
	noAnswer = "no answer"
)

// A side is a connection to the reference or to the candidate.
type side struct {
	*nats.Conn
	isCandidate bool
}

func (c *side) api(subject string, body object) object {
	var data []byte
	if body != nil {
		data = encode(body)
	}
	return decode(c.Request("$JS.API."+subject, data, timeout))
}

func (c *side) inbox() *nats.Subscription {
	sub := checked(c.SubscribeSync(nats.NewInbox()))
	must(sub.SetPendingLimits(-1, -1))
	return sub
}

// collect sends a request and reads up to limit messages, or until a status, which it returns too.
func (c *side) collect(subject string, body object, limit int) (got []*nats.Msg, end *nats.Msg) {
	sub := c.inbox()
	defer sub.Unsubscribe()
	must(c.PublishRequest("$JS.API."+subject, sub.Subject, encode(body)))
	for len(got) < limit {
		m, err := sub.NextMsg(timeout)
		if err != nil {
			return got, &nats.Msg{Header: nats.Header{"Status": {err.Error()}}}
		}
		if m.Header.Get("Status") != "" {
			return got, m
		}
		got = append(got, m)
	}
	return got, nil
}

func (c *side) state(name string) object { return c.api("STREAM.INFO."+name, nil).at("state") }
