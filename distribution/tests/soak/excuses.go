package main

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"natrium.io/tests/web"
)

// A cause is a set of things that disturbances do, and that can explain an error.
type cause int

const (
	lostLink     cause = 1 << iota // a server cannot reach another
	lostLeader                     // a stream has no leader that a client can reach
	closedClient                   // a listener closes its connections
	churning                       // churn creates, moves and deletes the streams of its own accounts

	lostServer = lostLink | lostLeader | closedClient
)

const (
	// settling is how long after the recovery a client may still find that its connection was closed.
	settling = 3 * time.Second
	// electionTime is how long a stream may have been without a leader when the new one is logged.
	electionTime = 10 * time.Second
	// mqttTimeout is how long after a lost request the MQTT plugin may still log it: twice js_api_timeout, and a margin.
	mqttTimeout = 11 * time.Second
)

// An event is a disturbance with what it causes, or an error with what could explain it.
type event struct {
	causes     cause
	begin, end time.Time
	text       string
}

// A timeline has the disturbances and errors of a run, by the tester's clock, because those of the servers are stepped.
// Any goroutine may use it.
type timeline struct {
	lock                 sync.Mutex
	disturbances, errors []event
}

var history timeline

// disturb excuses errors of these causes until shortly after recovered is called.
func (t *timeline) disturb(causes cause) (recovered func()) {
	begin := time.Now()
	return func() { t.addDisturbance(causes, begin, time.Now()) }
}

func (t *timeline) addDisturbance(causes cause, begin, end time.Time) {
	t.lock.Lock()
	defer t.lock.Unlock()
	t.disturbances = append(t.disturbances, event{causes: causes, begin: begin, end: end.Add(settling)})
}

func (t *timeline) addError(causes cause, begin, end time.Time, text string) {
	t.lock.Lock()
	defer t.lock.Unlock()
	t.errors = append(t.errors, event{causes, begin, end, text})
}

// unexplained is for the end of a run, because an election is known only after the errors that it causes.
func (t *timeline) unexplained() (all []error) {
	t.lock.Lock()
	defer t.lock.Unlock()
	for _, e := range t.errors {
		explains := func(d event) bool { return d.causes&e.causes != 0 && !d.begin.After(e.end) && !e.begin.After(d.end) }
		if !slices.ContainsFunc(t.disturbances, explains) {
			all = append(all, fmt.Errorf("at %s: %s", e.end.Format("15:04:05.000"), e.text))
		}
	}
	return all
}

// The errors of a stream or consumer whose leader stops, changes or is away. An ephemeral consumer ends with its leader.
var leaderlessCodes = []jetstream.ErrorCode{10004, 10005, 10008, 10009, 10014, 10041, 10077, 10104, 10118, 10119, 10194}

// addFailure notes the error of a client's step.
func (t *timeline) addFailure(err error, begin time.Time) {
	if err == nil || isPending(err) {
		return
	}
	var causes cause
	refusal, isRefusal := errors.AsType[*jetstream.APIError](err)
	switch status := web.StatusOf(err); {
	case isRefusal && !slices.Contains(leaderlessCodes, refusal.ErrorCode):
	case status != 0 && status != http.StatusServiceUnavailable:
	case isRefusal, errors.Is(err, nats.ErrNoResponders), errors.Is(err, jetstream.ErrNoStreamResponse), errors.Is(err, jetstream.ErrConsumerLeadershipChanged):
		causes = lostLeader
	default: // a broken connection, also of a device whose session cannot be stored, or an HTTP request that was cut off
		causes = closedClient | lostLeader
	}
	t.addError(causes, begin, time.Now(), err.Error())
}

const mqttFailure = `(a publish was not stored|unable to keep the MQTT session in JetStream): .*`

var (
	alarming    = regexp.MustCompile(`OutOfMemoryError|LEAK:|\[FTL\]|^(Exception in|java\.lang\.)|\[ERR\].* (java\.lang\.|lost|corrupt)`)
	unreachable = regexp.MustCompile(`Error trying to connect (to route|as leafnode)|No INFO within first_info_timeout`)
	unanswered  = regexp.MustCompile(mqttFailure + `(no answer on|did not answer in time)`)
	leaderless  = regexp.MustCompile(mqttFailure + `(nobody answers|no stream takes|temporarily unavailable|there is no leader|leader of the stream has changed)`)
	// churn deletes the MQTT streams of its own accounts while its sensor publishes.
	deletedByChurn = regexp.MustCompile(`"sensor" - a publish was not stored: .*stream not found`)
	clientOfChurn  = regexp.MustCompile(`"(sensor|subscriber\d+)" - `)
	// The balancer moves leaders when it sees fit, and a server that the load holds up loses an election.
	election = regexp.MustCompile(`JetStream cluster new (stream leader for '` + loadAccount + ` > |metadata leader)`)
)

// addLine notes what a server has logged between two instants.
func (t *timeline) addLine(server, line string, begin, end time.Time) {
	var causes cause
	switch {
	case alarming.MatchString(line):
	case !strings.Contains(line, "[ERR]"):
		if election.MatchString(line) {
			t.addDisturbance(lostLeader, begin.Add(-electionTime), end)
		}
		return
	case unreachable.MatchString(line):
		causes = lostLink
	case deletedByChurn.MatchString(line):
		causes = churning
	case unanswered.MatchString(line):
		begin = begin.Add(-mqttTimeout)
		fallthrough
	case leaderless.MatchString(line):
		if causes = lostLeader; clientOfChurn.MatchString(line) {
			causes |= churning
		}
	}
	t.addError(causes, begin, end, "the log of "+server+": "+line)
}
