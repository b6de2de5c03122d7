package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"natrium.io/tests/web"
)

const (
	routeError = `[ERR] Error trying to connect to route (attempt 1): the connection was closed`
	noLeader   = `[ERR] mid:7 - "device1" - unable to keep the MQTT session in JetStream: there is no leader (10008)`
	noAnswer   = `[ERR] mid:7 - "device1" - a publish was not stored: the stream did not answer in time`
	newLeader  = `[INF] JetStream cluster new stream leader for 'SOAK > $MQTT_sess'`
)

// explainedBy finds the causes of a disturbance during which the error is excused.
func explainedBy(addError func(*timeline)) (causes cause) {
	for _, c := range []cause{lostLink, lostLeader, closedClient, churning} {
		var line timeline
		recovered := line.disturb(c)
		addError(&line)
		if recovered(); len(line.unexplained()) == 0 {
			causes |= c
		}
	}
	return causes
}

const noError = lostServer | churning

func TestALoggedErrorIsExcusedOnlyByItsCause(t *testing.T) {
	for line, wanted := range map[string]cause{
		`[INF] Server is ready`: noError,
		routeError:              lostLink,
		noLeader:                lostLeader,
		noAnswer:                lostLeader,

		`[ERR] mid:7 - "device1" - a publish was not stored: no stream takes the message`:    lostLeader,
		`[ERR] mid:7 - "sensor" - a publish was not stored: no stream takes the message`:     lostLeader | churning,
		`[ERR] mid:7 - "sensor" - a publish was not stored: stream not found`:                churning,
		`[ERR] mid:7 - "device1" - a publish was not stored: stream not found`:               0,
		`[ERR] mid:7 - "device1" - a publish was not stored: insufficient resources`:         0,
		`[ERR] Error trying to connect to route (attempt 1): java.lang.NullPointerException`: 0,
		`[ERR] rid:3 - Route error: parser error`:                                            0,
		`[ERR] Something new: there is no leader (10008)`:                                    0,
	} {
		if found := explainedBy(func(l *timeline) { l.addLine("s", line, time.Now(), time.Now()) }); found != wanted {
			t.Errorf("%s: wanted %b, found %b", line, wanted, found)
		}
	}
}

func TestTheErrorOfAClientIsExcusedOnlyByItsCause(t *testing.T) {
	for err, wanted := range map[error]cause{
		pending{errors.New("not yet")}:        noError,
		context.DeadlineExceeded:              noError,
		&jetstream.APIError{ErrorCode: 10008}: lostLeader,
		nats.ErrNoResponders:                  lostLeader,
		jetstream.ErrNoStreamResponse:         lostLeader,
		&web.Problem{Status: 412}:             0,
		io.EOF:                                closedClient | lostLeader,
		&web.Problem{Status: 503}:             closedClient | lostLeader,
		&web.Problem{Status: 401}:             0,
		jetstream.ErrStreamNotFound:           0,
		jetstream.ErrMsgNotFound:              0,
	} {
		if found := explainedBy(func(l *timeline) { l.addFailure(fmt.Errorf("step: %w", err), time.Now()) }); found != wanted {
			t.Errorf("%v: wanted %b, found %b", err, wanted, found)
		}
	}
}

func TestAnErrorIsExcusedOnlyWhileItsCauseLasts(t *testing.T) {
	zero := time.Now()
	at := func(second int) time.Time { return zero.Add(time.Duration(second) * time.Second) }
	for _, c := range []struct {
		line      string
		second    int
		isExcused bool
	}{
		{routeError, 99, false}, {routeError, 100, true}, {routeError, 112, true}, {routeError, 114, false},
		{noLeader, 114, false}, {noAnswer, 120, true}, {noAnswer, 125, false},
		{noLeader, 189, false}, {noLeader, 195, true}, {noLeader, 204, false}, {routeError, 200, false}, {noLeader, 300, false},
	} {
		var line timeline
		line.addLine("s", c.line, at(c.second), at(c.second))
		line.addDisturbance(lostServer, at(100), at(110))
		line.addLine("s", newLeader, at(200), at(200))
		line.addLine("s", `[INF] JetStream cluster new stream leader for 'HOME1 > FILE'`, at(300), at(300))
		if isExcused := len(line.unexplained()) == 0; isExcused != c.isExcused {
			t.Errorf("wanted %+v", c)
		}
	}
}

func TestAConflictIsExcusedOnlyByAnEarlierTry(t *testing.T) {
	conflict := &web.Problem{Status: 409}
	for wanted, answers := range [][]error{{context.DeadlineExceeded, conflict, nil}, {conflict, nil}} {
		history.errors = nil
		err := retry(func() (err error) { err, answers = answers[0], answers[1:]; return err })
		if found := history.unexplained(); err != nil || len(found) != wanted {
			t.Errorf("wanted %d errors, found %v and %v", wanted, found, err)
		}
	}
}

func TestALineIsReadOnceItIsWhole(t *testing.T) {
	s := &server{deployment: &deployment{directory: t.TempDir()}, name: "s"}
	var line timeline
	for _, log := range []string{"[ERR] one\n[E", "[ERR] one\n[ERR] two\n"} {
		if err := errors.Join(os.WriteFile(s.deployment.path("s.log"), []byte(log), 0o644), s.readLog(&line)); err != nil {
			t.Fatal(err)
		}
	}
	if len(line.errors) != 2 || line.errors[1].text != "the log of s: [ERR] two" {
		t.Errorf("found %v", line.errors)
	}
}
