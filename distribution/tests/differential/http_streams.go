package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"natrium.io/tests/web"
)

func (w *site) anyStream() (name, subject string, last int) {
	name = pick(w.run, "PLAIN", "PLAIN", "LAST", "LAST", "FULL")
	return name, fmt.Sprint("s.", name, ".", w.upTo(4)), len(w.lives[name].subjects)
}

func (w *site) post() {
	name, subject, last := w.anyStream()
	m, header := w.content(subject, 0, 10, 50, 500, 3000)
	if w.oneIn(5) {
		m.Header.Set(nats.ExpectedLastSeqHdr, fmt.Sprint(last+w.Intn(2)))
		header.Set(nats.ExpectedLastSeqHdr, m.Header.Get(nats.ExpectedLastSeqHdr))
		m.Data = m.Data[:min(len(m.Data), 500)] // one reason for a refusal at a time
	} else if name != "FULL" { // nats-server may remember the ID of a message that did not fit
		if key := w.idempotencyKey(header, 12); key != "" {
			m.Header.Set(nats.MsgIdHdr, key)
		}
	}
	want, err := w.js.PublishMsg(interrupted, m)
	answer := w.request("POST", "streams/"+name+"/"+subject, header, m.Data, statusFor(err, 200))
	if err == nil {
		var got jetstream.PubAck
		must(json.Unmarshal(answer.Content, &got))
		got.Domain = ""
		demand(got == *want, "expected %+v, seen %s", *want, answer.Content)
		if !want.Duplicate {
			w.lives[name].subjects[want.Sequence] = subject
		}
	}
	w.compareStored(name)
}

// postAstray names a stream that is missing or does not have the subject.
func (w *site) postAstray() {
	w.request("POST", "streams/"+pick(w.run, "MISSING", "LAST")+"/"+pick(w.run, "s.PLAIN.1", "s.PLAIN.1", "s.nowhere"), nil, nil, 404)
	w.compareStored("PLAIN", "LAST")
}

func (w *site) removeMessages() {
	name, subject, last := w.anyStream()
	verb, body := "MSG.DELETE.", object{"seq": max(1, last+1-w.upTo(8)), "no_erase": true}
	if w.oneIn(2) {
		verb, body = "PURGE.", pick(w.run, object{}, object{"filter": subject}, object{"filter": subject}, object{"keep": 2})
	}
	w.log("%s%s %v", verb, name, body)
	w.both(func(c *side) []string { return []string{c.api("STREAM."+verb+name, body).show()} })
	w.compareStored(name)
}

// readEvents expects every message that was ever stored behind its start: as an event, or in a gap if it is gone.
func (w *site) readEvents() {
	name, filter, last := w.anyStream()
	if last == 0 {
		return
	}
	l, after, resets := w.lives[name], w.upTo(last), 0
	reader := &web.Reader{Path: located("streams/" + name + "?filter=" + filter), ID: fmt.Sprint(after, pick(w.run, "", l.marks[uint64(after)]))}
	if !w.oneIn(3) {
		reader.Path, filter = located("streams/"+name), ">"
	}
	if w.hasUniqueIDs && len(l.formerMarks) > 0 && w.oneIn(2) {
		sequence := pick(w.run, slices.Sorted(maps.Keys(l.formerMarks))...)
		reader.ID, after, resets = fmt.Sprint(sequence, l.formerMarks[sequence]), 0, 1
	} else if w.oneIn(4) {
		reader.ID, after = "", 0
	}
	kept := choose(w.reference.list(name), after+1, filter)
	owed := map[uint64]bool{}
	for sequence, subject := range l.subjects {
		// A reader from the start has not missed what left before its first message.
		if int(sequence) > after && matches(subject, filter) && (after > 0 || len(kept) > 0 && int(sequence) >= kept[0].seq) {
			owed[sequence] = true
		}
	}
	if len(owed)+resets == 0 {
		return
	}
	what := fmt.Sprintf("reader %+v", *reader)
	ctx, cancel := context.WithTimeout(interrupted, timeout)
	defer cancel()
	var got []stored
	must(reader.Read(ctx, w.web, func(e web.Event) bool {
		w.log("%s: %s %s %d-%d", what, e.Kind, reader.ID, e.First, e.Last)
		switch w.counts[e.Kind+"s"]++; e.Kind {
		case "reset":
			resets--
		case "message":
			w.learn(l, reader.ID, e.Seq)
			got = append(got, stored{seq: int(e.Seq), subject: e.Subject, body: digest(e.Headers, append(e.Binary, e.Data...))})
			delete(owed, e.Seq)
		case "gap":
			for sequence := e.First; sequence <= e.Last; sequence++ {
				demand(e.Uncertain || matches(l.subjects[sequence], filter), "%s is told that it has missed %d", what, sequence)
				delete(owed, sequence)
			}
		}
		return len(owed) > 0 || resets > 0
	}))
	demand(len(owed) == 0 && resets == 0, "%s lacks %d resets and the sequences %v", what, resets, owed)
	demand(slices.Equal(lines(kept), lines(got)), "%s differs at %s", what, firstDifference(lines(kept), lines(got)))
}
