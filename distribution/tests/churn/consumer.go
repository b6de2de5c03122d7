package main

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/nats-io/nats.go"
)

// A consumer is a durable consumer and its worker. The round's historyLock guards it.
type consumer struct {
	stream *stream
	name   string

	// settled has the time of a message's first ack or term, and confirmed that of the answer to an ack.
	settled, confirmed map[*publish]instant
	// Operations may have made the consumer skip or repeat the messages that were sent before these times.
	maySkipUntil, mayRepeatUntil instant
}

const (
	pullBatch  = 32
	pullExpiry = 250 * time.Millisecond
)

func newConsumer(s *stream, name string) *consumer {
	return &consumer{stream: s, name: name, settled: map[*publish]instant{}, confirmed: map[*publish]instant{}}
}

func (c *consumer) String() string { return c.stream.name + "." + c.name }

func (c *consumer) subject(verb string) string { return fmt.Sprint("CONSUMER.", verb, ".", c) }

func (c *consumer) request(changes object) object {
	return object{"stream_name": c.stream.name, "config": with(consumerConfig(c.name), changes)}
}

func (c *consumer) resetConfig() {
	c.stream.expect(c.String()+" takes its first configuration", func() error {
		return c.stream.change(c.subject("CREATE"), c.request(nil))
	})
}

// suspend switches off the checks of maySkipUntil or mayRepeatUntil for the messages that are sent before resume.
func (c *consumer) suspend(until *instant) (resume func()) {
	c.stream.record(func() { *until = never })
	return func() { c.stream.record(func() { *until = c.stream.endOfEffects() }) }
}

func (c *consumer) mayBeDoneWith(p *publish) bool {
	_, isSettled := c.settled[p]
	return isSettled || p.sent <= c.maySkipUntil
}

// isPoison marks the messages that the worker terminates and never acknowledges.
func (c *consumer) isPoison(p *publish) bool { return c.name == deadLetterConsumer && p.id%3 == 0 }

// work pulls once and responds to each message.
func (c *consumer) work() {
	s, pulled := c.stream, now()
	pull := object{"batch": pullBatch, "expires": pullExpiry}
	if c.name == keyedConsumer { // it gives one message of each key, and so never fills a batch
		pull = object{"batch": pullBatch, "no_wait": true}
	}
	messages, _, err := s.load.fetch(apiRequest(c.subject("MSG.NEXT"), pull), pullBatch)
	if err != nil {
		s.note("  pull from %v: %v", c, err)
	}
	for i, message := range messages {
		if err := c.respond(message, pulled, i == len(messages)-1); err != nil {
			s.note("  ack to %v: %v", c, err)
		}
	}
	if len(messages) == 0 {
		sleep(s.ctx, pullExpiry-pulled.age())
	}
}

func (c *consumer) respond(message *nats.Msg, pulled instant, wantsConfirmation bool) error {
	s := c.stream
	var p *publish
	err := s.judge(func() error {
		delivered := entry{subject: message.Subject, header: message.Header, data: message.Data}
		p = s.find(delivered)
		if confirmed, ok := c.confirmed[p]; ok && confirmed < pulled && p.sent > c.mayRepeatUntil {
			return fmt.Errorf("the ack of %v was confirmed at %v", p, confirmed)
		}
		return checkIntact(p, delivered)
	})
	if err != nil {
		s.fault("%v delivered %s: %v", c, message.Reply, err)
		return nil
	}
	if rand.IntN(50) == 0 {
		return message.Respond([]byte("-NAK"))
	}
	s.record(func() {
		if _, ok := c.settled[p]; !ok {
			c.settled[p] = now()
		}
	})
	if c.isPoison(p) {
		return message.Respond([]byte("+TERM"))
	}
	if !wantsConfirmation {
		return message.Respond([]byte("+ACK"))
	}
	if err := s.load.ask(&nats.Msg{Subject: message.Reply, Data: []byte("+ACK")}, toLeader, nil); err != nil {
		return err
	}
	s.record(func() { c.confirmed[p] = now() })
	return nil
}

// checkDrained passes once the worker has settled every message that the consumer owes it.
func (c *consumer) checkDrained() error {
	s := c.stream
	info, err := c.backlog(s.admin)
	if err != nil {
		return err
	}
	if info.Pending > 0 || info.AckPending > 0 {
		return fmt.Errorf("%+v", info)
	}
	return s.judge(func() error {
		for _, p := range s.publishes {
			if p.outcome == stored && !c.mayBeDoneWith(p) && !s.mayLack(p, now()) {
				return fmt.Errorf("%v was never delivered", p)
			}
		}
		return nil
	})
}
