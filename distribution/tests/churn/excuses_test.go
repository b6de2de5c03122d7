package main

import (
	"io"
	"os"
	"regexp"
	"testing"

	"natrium.io/tests/web"
)

const (
	refusalLine   = `[ERR] mid:7 - "subscriber1" - unable to keep the MQTT session in JetStream: `
	withoutLeader = refusalLine + "$JS.API.CONSUMER.INFO.$MQTT_msgs.a: there is no leader (10008)\n"
	withoutRoom   = refusalLine + "$MQTT.sess.a: insufficient resources (10023)\n"
	withoutStream = refusalLine + "$JS.API.STREAM.MSG.GET.$MQTT_sess: stream not found (10059)\n"
	withoutStore  = refusalLine + "$MQTT.sess.a: the store has stopped; the message may have been stored (10077)\n"
)

// A stage is a turn in a cluster whose one server is only a log.
type stage struct {
	turn
	test *testing.T
}

func newStage(t *testing.T) stage {
	former := *serverCount
	*serverCount = 3
	t.Cleanup(func() { *serverCount = former })
	d := &deployment{directory: t.TempDir()}
	d.servers = []*server{{deployment: d, tag: "s0"}}
	s := stage{turn{stream: &stream{round: &round{deployment: d, verdict: newVerdict(io.Discard), session: &session{}}}}, t}
	s.write("[INF] Server is ready\n")
	return s
}

func (s stage) write(lines string) {
	before, _ := s.servers[0].log()
	succeed(os.WriteFile(s.path("s0.log"), []byte(before+lines), 0o644))
}

func (s stage) expectFault(isWanted bool, when string) {
	s.test.Helper()
	if err := s.servers[0].checkLog(); (err != nil) != isWanted {
		log, _ := s.servers[0].log()
		s.test.Errorf("%s: the verdict is %v on\n%s", when, err, log)
	}
}

func TestAnOutageExcusesOnlyWhatItCauses(t *testing.T) {
	for line, isFault := range map[string]bool{
		withoutLeader: false,
		refusalLine + "no answer on $MQTT.sess.a\n":                                    false,
		refusalLine + "nobody answers requests on \"$MQTT.sess.a\"\n":                  false,
		refusalLine + "$JS.API.STREAM.MSG.GET.$MQTT_sess: stream is offline (10118)\n": false,
		withoutRoom:            true,
		withoutStream:          true,
		withoutStore:           true,
		refusalLine + "null\n": true,
		"[ERR] JetStream failed and goes on: there is no leader (10008)\n": true,
		withoutLeader + "    at io.natrium.A.b(A.java:1)\n":                true,
	} {
		s := newStage(t)
		end := s.beginServerOutage()
		s.write(line)
		end()
		s.expectFault(isFault, "during an outage")
	}
}

func TestAnOutageExcusesNothingBeforeOrAfterIt(t *testing.T) {
	s := newStage(t)
	s.write(withoutLeader)
	s.beginServerOutage()()
	s.expectFault(true, "before")

	s = newStage(t)
	end := s.beginServerOutage(refusalWithoutStore)
	s.write(withoutLeader + withoutStore)
	end()
	s.expectFault(false, "during")
	s.write(withoutLeader)
	s.expectFault(true, "after")
}

func TestAMissingStreamIsExcusedOnlyIfItWasDeletedDuringTheOutage(t *testing.T) {
	for deletionEnd, isFault := range map[instant]bool{now(): true, never: false} {
		s := newStage(t)
		s.session.deletionEnd.Store(int64(deletionEnd))
		end := s.beginServerOutage()
		s.write(withoutStream)
		end()
		s.expectFault(isFault, "with a deletion until "+deletionEnd.String())
	}
}

func TestAFailedJetStreamExcusesRefusalsUntilItsRestart(t *testing.T) {
	const failed, restarted = "[ERR] Plugin jetstream failed: by churn\n", "[INF] Plugin jetstream restarted\n"
	for log, isFault := range map[string]bool{
		failed + withoutLeader + withoutStore + restarted:       false,
		failed + withoutRoom + restarted:                        true,
		failed + withoutLeader:                                  true,
		failed + restarted + withoutLeader + failed + restarted: true,
	} {
		s := newStage(t)
		s.write(log)
		s.expectFault(isFault, "without an outage")
	}
}

func TestAPlantedFaultExcusesOnlyItsOwnLinesWhileItLasts(t *testing.T) {
	const loss = "[ERR] JetStream has lost its store: /s0.store/jetstream was deleted, replaced or unmounted\n"
	for lines, planted := range map[string]*regexp.Regexp{
		loss: lossOf("/s0.store"),
		"[ERR] JetStream cannot store: /s0.store/a\n    at io.natrium.A.b(A.java:1)\n": lossOf("/s0.store"),
		"[ERR] Login failed: java.lang.NoClassDefFoundError: org/example/Directory\n":  plantedLinkageError,
	} {
		for _, c := range []struct{ during, after string }{
			{}, {after: lines}, {during: "[ERR] A task of JetStream failed: java.lang.NullPointerException\n"},
		} {
			s := newStage(t)
			end := s.excuseLines(planted, s.servers...)
			s.write(lines + c.during)
			end()
			s.write(c.after)
			s.expectFault(c.during+c.after != "", "with a planted fault")
		}
	}
}

func TestAnHTTPErrorIsExcusedOnlyUntilTheRecovery(t *testing.T) {
	w := &site{scenario: &scenario{round: newStage(t).round}}
	w.recovery.Store(100)
	for _, c := range []struct {
		status    int
		begin     instant
		isExcused bool
	}{{503, 99, true}, {412, 99, true}, {503, 101, false}, {412, 101, false}, {400, 99, false}, {401, 99, false}, {404, 99, false}} {
		if w.isExcused(&web.Problem{Status: c.status}, 0, c.begin) != c.isExcused {
			t.Errorf("wanted %+v", c)
		}
	}
}
