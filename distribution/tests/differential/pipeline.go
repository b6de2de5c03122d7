package main

import (
	"errors"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
)

// window is the max number of requests in flight. It stays below what a small heap lets wait.
const window = 1000

// requests matches answers to requests by the number in their reply subjects. An unanswered one has nil.
type requests struct {
	side    *side
	prefix  string
	inbox   *nats.Subscription
	err     error // why there is no inbox
	answers []*nats.Msg
}

func (c *side) newRequests(count int) *requests {
	q := &requests{side: c, prefix: nats.NewInbox() + ".", answers: make([]*nats.Msg, count)}
	q.inbox, q.err = c.SubscribeSync(q.prefix + "*")
	return q
}

func (q *requests) send(number int, m *nats.Msg) error {
	if q.err != nil {
		return q.err
	}
	return q.side.PublishMsg(&nats.Msg{Subject: m.Subject, Reply: q.prefix + strconv.Itoa(number), Header: m.Header, Data: m.Data})
}

func (q *requests) receive(wait time.Duration) error {
	m, err := q.inbox.NextMsg(wait)
	if errors.Is(err, nats.ErrNoResponders) {
		return nil // one of the requests stays unanswered
	}
	if err == nil {
		q.answers[checked(strconv.Atoi(m.Subject[len(q.prefix):]))] = m
	}
	return err
}

// pipeline sends requests without waiting for each. After a timeout or a lost connection, the remaining answers are nil.
func (c *side) pipeline(all []*nats.Msg) []*nats.Msg {
	requests := c.newRequests(len(all))
	defer requests.inbox.Unsubscribe()
	for sent, received := 0, 0; received < len(all); received++ {
		for ; sent < min(len(all), received+window); sent++ {
			if requests.send(sent, all[sent]) != nil {
				return requests.answers
			}
		}
		if requests.receive(timeout) != nil {
			break
		}
	}
	return requests.answers
}

// answers pipelines requests, and shows some fields of each answer.
func (c *side) answers(all []*nats.Msg, keys ...string) (lines []string) {
	for _, m := range c.pipeline(all) {
		lines = append(lines, decode(m, nil).show(keys...))
	}
	return lines
}
