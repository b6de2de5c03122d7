package main

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

// An answer is what a worker says to a delivery.
type answer string

const (
	finish    answer = "+ACK"
	terminate answer = "+TERM"
	keepOpen  answer = "+WPI"
	putOff    answer = "-NAK 24h"
	retry     answer = "-NAK" // as the last answer to a message, it has used up max_deliver
)

// A reader is a durable consumer of a flow. It is left in a random state, or has a worker during the switch.
type reader struct {
	stage      *stage
	random     *rand.Rand
	name       string
	policy     string
	filters    []string
	maxDeliver int
	isLive     bool
	isPushed   bool

	// Up to createdAt, its deliver policy chooses only the initial messages.
	createdAt int
	initial   []int
	atOrigin  map[int]delivery
	// atTarget has the count of each message's first delivery there.
	atTarget map[int]int
}

type delivery struct {
	count  int
	reply  string
	answer answer
}

func (c *reader) String() string { return fmt.Sprint(c.stage, " > ", c.name) }
func (c *reader) path() string   { return c.stage.name + "." + c.name }

// drawReaders leaves no message of a consumed stream without a consumer.
func (s *stage) drawReaders() {
	for i := range 2 {
		c := &reader{stage: s, random: rand.New(rand.NewPCG(s.random.Uint64(), 0)), name: fmt.Sprint("c", i), policy: "all",
			maxDeliver: -1, isLive: s.random.IntN(4) == 0, atOrigin: map[int]delivery{}, atTarget: map[int]int{}}
		switch {
		case i == 0 && s.retention == "workqueue":
			c.filters = s.subjects(0)
		case i == 1 && (s.retention == "workqueue" || pick(s.run, true, false)):
			c.filters = append(s.subjects(1), s.subjects(2)...)
		}
		if c.isLive {
			c.isPushed = pick(s.run, true, false)
		} else if c.maxDeliver = pick(s.run, -1, -1, 1, 2, 3); s.retention == "limits" {
			c.policy = pick(s.run, "all", "all", "new", "last", "last_per_subject", "by_start_sequence")
		}
		if c.policy == "last_per_subject" && c.filters == nil {
			c.filters = slices.Concat(s.subjects(0), s.subjects(1), s.subjects(2))
		}
		s.readers = append(s.readers, c)
	}
}

func (c *reader) matches(m storedMessage) bool {
	return c.filters == nil || slices.Contains(c.filters, m.Subject)
}

// create needs a stream at rest.
func (c *reader) create() {
	s := c.stage
	config := object{"durable_name": c.name, "ack_policy": "explicit", "ack_wait": time.Hour, "deliver_policy": c.policy,
		"filter_subjects": c.filters, "max_deliver": c.maxDeliver}
	if c.isLive {
		config["ack_wait"] = 3 * time.Second
	}
	if c.isPushed {
		config["deliver_subject"] = c.inbox()
	}
	if c.policy != "all" {
		c.createdAt = len(s.read(s.home.before))
	}
	if c.policy == "by_start_sequence" {
		c.createdAt = c.random.IntN(c.createdAt)
		config["opt_start_seq"] = c.createdAt + 1
	}
	record(func() {
		subjects := map[string]bool{}
		for sequence := c.createdAt; sequence > 0; sequence-- {
			m := s.stored[sequence]
			if c.matches(m) && (c.policy == "last" && c.initial == nil || c.policy == "last_per_subject" && !subjects[m.Subject]) {
				c.initial, subjects[m.Subject] = append(c.initial, sequence), true
			}
		}
	})
	s.note("%v: %v", c, config)
	s.home.before.createConsumer(s.name, c.name, config)
}

func (c *reader) inbox() string { return "worker." + c.path() }

func (c *reader) pull(at *side, batch int, expires time.Duration) {
	must(at.PublishRequest("$JS.API.CONSUMER.MSG.NEXT."+c.path(), c.inbox(), fmt.Appendf(nil, `{"batch":%d,"expires":%d}`, batch, expires)))
}

// take records a delivery, and returns false for a status.
func (c *reader) take(at *side, m *nats.Msg, a answer) bool {
	metadata, err := m.Metadata()
	if err != nil {
		return false
	}
	sequence, count := int(metadata.Sequence.Stream), int(metadata.NumDelivered)
	record(func() {
		c.stage.see(storedMessage{Subject: m.Subject, Sequence: sequence, Data: m.Data})
		if at == c.stage.home.before {
			c.atOrigin[sequence] = delivery{count, m.Reply, a}
		} else if c.atTarget[sequence] == 0 {
			c.atTarget[sequence] = count
		}
	})
	return true
}

// drawState answers some deliveries at the origin at random.
func (c *reader) drawState() {
	at := c.stage.home.before
	deliveries := checked(at.SubscribeSync(c.inbox()))
	answers := [][]answer{
		{finish, finish, finish, finish, finish, finish, keepOpen},
		{finish, terminate, retry, retry},
		{finish, finish, terminate, keepOpen, putOff, retry, retry},
		{keepOpen, putOff, retry},
	}[c.random.IntN(4)]
	var said []string
	for left, last := c.random.IntN(16)-2, finish; left > 0 || last == retry; left-- {
		var m *nats.Msg
		// The subscriptions of a new consumer may not have reached this server yet.
		must(c.stage.eventually("a pull of "+c.String(), func() (err error) {
			c.pull(at, 1, time.Second)
			m, err = deliveries.NextMsg(*patience)
			return err
		}))
		if last = answers[c.random.IntN(len(answers))]; !c.take(at, m, last) {
			break
		}
		checked(at.Request(m.Reply, []byte(last), *patience))
		said = append(said, fmt.Sprint(checked(m.Metadata()).Sequence.Stream, last))
	}
	must(deliveries.Unsubscribe())
	c.stage.note("%v has answered %v", c, said)
}

// work starts a worker that fetches ahead, and takes some time for each message.
func (c *reader) work(at *side, each time.Duration) {
	checked(at.Subscribe(c.inbox(), func(m *nats.Msg) {
		if c.take(at, m, finish) && sleep(c.stage.ctx, each) {
			if err := m.Ack(); err != nil {
				c.stage.note("ack of %v at the %s: %v", c, at.name, err)
			}
		}
	}))
	if !c.isPushed {
		c.pull(at, 500, 2*time.Second)
		c.stage.repeat(time.Second, func() { c.pull(at, 500, 2*time.Second) })
	}
}

func (c *reader) await(isDone func(consumerInfo) bool) {
	c.stage.expect(c.String(), func() error {
		var info consumerInfo
		if c.stage.home.after.insist("CONSUMER.INFO."+c.path(), nil, &info); !isDone(info) {
			return fmt.Errorf("%d messages and %d acks stay pending", info.Pending, info.AckPending)
		}
		return nil
	})
}

// waiting has what got one of some answers at the origin, and has not come again at the target.
func (c *reader) waiting(answers ...answer) map[int]delivery {
	found := map[int]delivery{}
	record(func() {
		for sequence, d := range c.atOrigin {
			if slices.Contains(answers, d.answer) && c.atTarget[sequence] == 0 {
				found[sequence] = d
			}
		}
	})
	return found
}

// givenUp is complete once audit has asked for the open messages.
func (c *reader) givenUp() (sequences []int) {
	for sequence := range c.waiting(retry, keepOpen, putOff) {
		sequences = append(sequences, sequence)
	}
	return sequences
}

// isKeptAtOrigin is needed because a cluster of nats-server can forget that a message was given up, and then drops it.
func (c *reader) isKeptAtOrigin(sequence int) bool {
	var info consumerInfo
	var found struct{ Message *storedMessage }
	c.stage.home.before.insist("CONSUMER.INFO."+c.path(), nil, &info)
	c.stage.home.before.insist("STREAM.MSG.GET."+c.stage.name, object{"seq": sequence}, &found, codeNoMessage)
	return found.Message != nil && (info.Redelivered > 0 || c.maxDeliver == 1)
}

// audit judges what the target has delivered by itself. Then it asks for the open messages.
func (c *reader) audit() {
	s := c.stage
	c.await(func(info consumerInfo) bool {
		return info.Pending == 0 && info.AckPending == len(c.waiting(keepOpen, putOff))
	})
	var again, unwanted, skipped, replaced []int
	record(func() {
		for sequence, m := range s.stored {
			_, wasDelivered := c.atOrigin[sequence]
			isDelivered, isInitial := c.atTarget[sequence] > 0, slices.Contains(c.initial, sequence)
			switch isWanted := isInitial || sequence > c.createdAt && c.matches(m); {
			case wasDelivered && isDelivered:
				again = append(again, sequence)
			case isDelivered && !isWanted:
				unwanted = append(unwanted, sequence)
			case wasDelivered || isDelivered:
			case isInitial && c.policy == "last_per_subject":
				replaced = append(replaced, sequence)
			case isWanted:
				skipped = append(skipped, sequence)
			}
		}
	})
	named := s.forecast.repeats[c.String()]
	if c.policy == "last_per_subject" {
		judge(s.run, c.String(), "also gets", unwanted, named.any())
	} else {
		again = append(again, unwanted...)
	}
	judge(s.run, c.String(), "repeats", again, c.maxRepeats(named))
	judge(s.run, c.String(), "passes over", replaced, s.forecast.misses[c.String()].any())
	judge(s.run, c.String(), "skips", skipped, 0)
	c.checkOpen()
}

func (c *reader) maxRepeats(named allowance) int {
	switch {
	case c.isLive && named.any() > 0: // a count is only true of its moment
		return math.MaxInt
	case *originProgram == "natrium" || *originServers == 1 && c.stage.originHas(15): // these report the whole state
		return 0
	}
	return named.count
}

func (c *reader) checkOpen() {
	s, open := c.stage, c.waiting(keepOpen, putOff)
	for _, d := range open {
		checked(s.home.after.Request(d.reply, []byte(retry), *patience))
	}
	c.await(func(info consumerInfo) bool { return info.AckPending == 0 })
	record(func() {
		for sequence, d := range open {
			wanted := d.count + 1
			if d.count == c.maxDeliver {
				wanted = 0
			}
			if c.atTarget[sequence] != wanted {
				s.fail("%v: after delivery %d of message %d, the target makes delivery %d", c, d.count, sequence, c.atTarget[sequence])
			}
		}
	})
}
