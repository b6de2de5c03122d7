package main

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
)

// An entry is a message that was read from a stream.
type entry struct {
	sequence int
	time     time.Time
	subject  string
	header   nats.Header
	data     []byte
}

func (e entry) String() string {
	return fmt.Sprintf("message %d (%v %.40q)", e.sequence, e.header, e.data)
}

func (e entry) has(header string) bool { return e.header.Get(header) != "" }

// contents has the messages that a stream had when the period began, except some that were removed during it.
type contents struct {
	period
	state   streamState
	entries []entry
}

const readBatch = 1000

// read uses direct gets, because a consumer would change what an interest stream or a work queue keeps.
func (s *stream) read() (contents, error) {
	c := contents{period: fromNow()}
	before, err := s.info()
	if err != nil {
		return c, err
	}
	c.state = before.State.streamState
	for next := 1; next <= c.state.Last; {
		entries, err := s.admin.readFrom(s.name, next)
		if err != nil {
			return c, err
		}
		if len(entries) == 0 {
			break
		}
		for _, e := range entries {
			if next = e.sequence + 1; e.sequence <= c.state.Last {
				c.entries = append(c.entries, e)
			}
		}
	}
	after, err := s.info()
	if err == nil && (after.Created != before.Created || after.Cluster.leadership != before.Cluster.leadership) {
		err = errors.New("the stream or its leader changed meanwhile")
	}
	c.end = now()
	s.note("  read %d messages of %s, whose state was %+v", len(c.entries), s.name, c.state)
	s.count("read", len(c.entries))
	if after.State.Archive.Chunks > 0 {
		s.count("archive-reads", 1)
	}
	return c, err
}

func (c *client) readFrom(stream string, sequence int) (entries []entry, err error) {
	request := apiRequest("DIRECT.GET."+stream, object{"seq": sequence, "next_by_subj": ">", "batch": readBatch})
	messages, end, err := c.fetch(request, readBatch)
	if err != nil {
		return nil, err
	}
	if end != nil && statusOf(end) != "204" && statusOf(end) != "404" {
		return nil, decode(end, nil)
	}
	for _, message := range messages {
		e, err := parseEntry(message)
		if err != nil {
			return nil, err
		}
		if e.sequence < sequence {
			return nil, fmt.Errorf("%v came in place of sequence %d or later", e, sequence)
		}
		entries, sequence = append(entries, e), e.sequence+1
	}
	return entries, nil
}

func parseEntry(message *nats.Msg) (entry, error) {
	// A dead letter has headers of the same names, in front of those of the direct get.
	last := func(name string) (value string) {
		if values := message.Header.Values(name); len(values) > 0 {
			value = values[len(values)-1]
		}
		return value
	}
	sequence, badSequence := strconv.Atoi(last(nats.JSSequence))
	timestamp, badTime := time.Parse(time.RFC3339Nano, last(nats.JSTimeStamp))
	return entry{sequence, timestamp, last(nats.JSSubject), message.Header, message.Data}, errors.Join(badSequence, badTime)
}
