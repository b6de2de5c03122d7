package main

import (
	"errors"
	"time"

	"natrium.io/tests/rig"
)

func (s *server) clock() rig.Clock { return rig.Clock(s.deployment.path(s.tag + ".clock")) }

func (s *server) stepClock(hoursAhead int) error {
	before, err := s.log()
	if err = errors.Join(err, s.clock().Set(hoursAhead)); err != nil {
		return err
	}
	return s.awaitLog(len(before), "The system clock has stepped", *patience)
}

// stepClocks sets the clock of one server or of all wrong in both directions, and then right. That is no outage.
func (t turn) stepClocks() error {
	servers := pick(t.choices, t.servers, []*server{pick(t.choices, t.servers...)})
	ahead, behind := 1+t.choices.IntN(30), -1-t.choices.IntN(30)
	t.hasWrongDates.Store(true)
	for _, hours := range pick(t.choices, []int{ahead, behind, 0}, []int{behind, ahead, 0}) {
		if hours < 0 { // a restore or a new replica has only the date of a message to tell its age
			defer t.holdStreams(func(k kind) bool { return k.settings["max_age"] != nil })()
		}
		inParallel(servers, func(s *server) {
			t.note("  the clock of %s is %d hours ahead", s.tag, hours)
			t.require("step the clock of "+s.tag, s.stepClock(hours))
		})
		sleep(t.ctx, shortLife) // the messages with the former dates expire before any restart
	}
	return nil
}

// withoutSteps takes the steps of clocks, which are whole hours, out of a difference between dates.
func (d *deployment) withoutSteps(span time.Duration) time.Duration {
	if d.hasWrongDates.Load() {
		return span - span.Round(time.Hour)
	}
	return span
}
