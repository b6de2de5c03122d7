package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A question gets the answer of one side as lines.
type question func(*side) []string

// A judge computes the right answer from all messages of the stream.
type judge func([]stored) []string

func (r *run) both(ask question) (want, got []string) {
	aborted := make(chan any, 1)
	go func() {
		defer func() { aborted <- recover() }() // only the seed's goroutine stops the servers after a panic
		want = ask(r.reference)
	}()
	got = ask(r.candidate)
	r.counts["answers"] += len(got)
	if cause := <-aborted; cause != nil {
		panic(cause)
	}
	return want, got
}

// change compares the answers to a request that changes a stream. After a difference the stream is replaced.
func (r *run) change(s *stream, what string, ask question) []string {
	r.log("%s %s", s.name, what)
	want, got := r.both(ask)
	r.expect(s, what, want, got)
	return want
}

// read compares the answers to a request that changes nothing.
func (r *run) read(s *stream, what string, ask question, truth judge) {
	r.log("%s %s", s.name, what)
	want, got := r.both(ask)
	r.decide(s, what, want, got, truth)
}

// decide reports a difference, unless the judge finds that the reference contradicts its own messages.
func (r *run) decide(s *stream, what string, want, got []string, truth judge) {
	if slices.Equal(want, got) || s.diverged {
		return
	}
	if truth != nil {
		right := truth(r.reference.list(s.name))
		if slices.Equal(right, got) {
			r.counts["reference_wrong"]++
			r.log("%s reference wrong: %s", s.name, firstDifference(want, got))
			return
		}
		what += fmt.Sprintf(" (reference is right: %v)", slices.Equal(right, want))
		want = right
	}
	r.differ(s, what, want, got)
	r.compareMessages(s)
}

func firstDifference(want, got []string) string {
	at := 0
	for at < len(want) && at < len(got) && want[at] == got[at] {
		at++
	}
	from := func(all []string) string {
		return fmt.Sprintf("%.300s", strings.Join(all[at:min(at+2, len(all))], " | "))
	}
	return fmt.Sprintf("line %d: expected (%d lines) %s\n  %*sseen (%d lines) %s", at, len(want), from(want), 8, "", len(got), from(got))
}

// expect reports a difference, after which the stream is replaced.
func (r *run) expect(s *stream, what string, want, got []string) {
	if !slices.Equal(want, got) {
		r.differ(s, what, want, got)
		s.diverged = true
	}
}

// maxInconclusive keeps a seed from passing although it could compare little.
const maxInconclusive = 5

// differ fails the seed, unless the reference gave no answer or an election took the candidate's.
func (r *run) differ(s *stream, what string, want, got []string) {
	must(interrupted.Err())
	if s.diverged {
		return
	}
	text := fmt.Sprintf("%s %s\n  %s\n  %s", s.name, what, encode(s.config), firstDifference(want, got))
	if r.counts["inconclusive"] < maxInconclusive && (lacksAnswer(want) || lacksAnswer(got) && r.hadUnplannedElection(s)) {
		r.counts["inconclusive"]++
		r.log("inconclusive: %s", text)
		s.diverged = true
		return
	}
	r.fail("%s", text)
}

var unanswered = regexp.MustCompile(noAnswer + `|nats: timeout|no responders|no response|deadline exceeded|error 10008|^(409|503) ?$|status 503`)

func lacksAnswer(answers []string) bool { return slices.ContainsFunc(answers, unanswered.MatchString) }

func (r *run) fail(format string, args ...any) {
	r.counts["failures"]++
	text := fmt.Sprintf("FAILED seed %d step %d: %s", r.seed, r.step, fmt.Sprintf(format, args...))
	fmt.Println(text)
	r.log("%s", text)
}
