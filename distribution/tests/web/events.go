package web

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// An Event is one block of a response.
type Event struct {
	// Kind is "message", "gap", "reset", or "position" for a block that has only an ID.
	Kind string `json:"-"`

	Seq           uint64
	Subject, Data string
	Binary        []byte `json:"data_base64"`
	Headers       map[string][]string

	First     uint64 `json:"first_seq"`
	Last      uint64 `json:"last_seq"`
	Uncertain bool
}

// A Reader keeps its place in a stream as an EventSource does. One goroutine owns it.
type Reader struct {
	// Path is below /v1, and may have parameters.
	Path string
	// ID is the last one that the server has sent.
	ID string
}

// Sequence is that of the ID, and 0 without one.
func (r *Reader) Sequence() uint64 {
	number, _, _ := strings.Cut(r.ID, "-")
	sequence, _ := strconv.ParseUint(number, 10, 64)
	return sequence
}

// Read goes on until ctx or the response ends or take returns false. Without a filter, no sequence may be left out.
func (r *Reader) Read(ctx context.Context, c *Client, take func(Event) bool) error {
	defer c.Close()
	answer, err := c.begin("GET", r.Path, http.Header{"Last-Event-Id": {r.ID}}, nil)
	if err != nil {
		return describe("GET", r.Path, err)
	}
	socket := c.socket
	defer context.AfterFunc(ctx, func() { socket.Close() })()
	lines, fields, last := bufio.NewScanner(answer.Body), map[string]string{}, r.Sequence()
	for socket.SetDeadline(time.Time{}) == nil && lines.Scan() {
		if name, value, _ := strings.Cut(lines.Text(), ": "); lines.Text() != "" {
			fields[name] = value
			continue
		}
		if fields["data"] != "" || fields["id"] != "" {
			event, err := r.accept(fields, &last)
			if err != nil {
				return describe("GET", r.Path, err)
			} else if !take(event) {
				return nil
			}
		}
		clear(fields)
	}
	if ctx.Err() != nil {
		return nil
	}
	return describe("GET", r.Path, fmt.Errorf("%w: the events end without a reason: %v", ErrNoAnswer, lines.Err()))
}

// accept checks a block against the last sequence that is accounted for, and moves that on.
func (r *Reader) accept(fields map[string]string, last *uint64) (Event, error) {
	if id, hasID := fields["id"]; hasID {
		r.ID = id
	}
	var e struct {
		Event
		Problem
	}
	before, isFiltered := *last, strings.Contains(r.Path, "filter=")
	follows := func(next uint64) bool { return next == before+1 || next > before && (isFiltered || before == 0) }
	isRight := json.Unmarshal([]byte(fields["data"]), &e) == nil
	switch e.Kind = fields["event"]; {
	case fields["data"] == "":
		e.Kind, *last, isRight = "position", r.Sequence(), follows(r.Sequence()+1)
	case e.Kind == "":
		e.Kind, *last, isRight = "message", e.Seq, isRight && follows(e.Seq) && r.Sequence() == e.Seq
	case e.Kind == "gap":
		*last, isRight = e.Last, isRight && follows(e.First) && e.Last >= e.First && r.Sequence() <= e.Last && (isFiltered || !e.Uncertain)
	case e.Kind == "reset":
		*last = 0
	case e.Kind == "problem" && isRight:
		return e.Event, &e.Problem
	default:
		isRight = false
	}
	if !isRight {
		return e.Event, fmt.Errorf("%w: the event %.200v follows sequence %d", ErrBroken, fields, before)
	}
	return e.Event, nil
}

// Follow reads the events after a sequence, until ctx or the response ends or take returns false. They must have no gap.
func (c *Client) Follow(ctx context.Context, stream string, last uint64, take func(data string) bool) error {
	var unexpected error
	err := (&Reader{"streams/" + stream, fmt.Sprint(last)}).Read(ctx, c, func(e Event) bool {
		switch {
		case e.Kind == "message" && e.Seq == last+1:
			last++
			return take(e.Data)
		case e.Kind == "reset":
			unexpected = fmt.Errorf("%w: %s starts over after sequence %d", ErrWrong, stream, last)
		case e.Kind != "position":
			unexpected = fmt.Errorf("%w: the event %+v follows sequence %d", ErrBroken, e, last)
		}
		return unexpected == nil
	})
	return errors.Join(err, unexpected)
}
