package main

import (
	"regexp"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// serial repeats each operation alone, one call at a time.
func serial(systems []*system) {
	all := map[*system][]*operation{}
	for _, s := range systems {
		all[s] = serialOperations(s)
	}
	for i := range all[systems[0]] {
		for _, s := range systems {
			repeat(s, all[s][i], *warm)
		}
		for range *rounds {
			for _, s := range systems {
				op := all[s][i]
				var call, cpu float64
				stolen := undisturbed(s, func() { call, cpu = repeat(s, op, *length) })
				s.note(op.name, "call_us", call)
				s.note(op.name, "cpu_us", cpu)
				s.note(op.name, "steal_percent", stolen)
			}
		}
	}
}

func serialOperations(s *system) []*operation {
	next := func(acknowledge func(jetstream.Msg) error) func(int) error {
		return func(int) error {
			message, err := s.worker.Next(jetstream.FetchMaxWait(5 * time.Second))
			if err != nil {
				return err
			}
			return acknowledge(message)
		}
	}
	all := append(operations(s),
		&operation{name: "bare-fsync", rate: 1, call: bareFsync(s)},
		&operation{name: "next-ack", call: next(jetstream.Msg.Ack)},
		&operation{name: "next-confirm", call: next(func(m jetstream.Msg) error { return m.DoubleAck(ctx) })})
	chosen := regexp.MustCompile(*only)
	return slices.DeleteFunc(all, func(op *operation) bool { return !chosen.MatchString(op.name) })
}

// repeat returns the microseconds of one call, and the servers' CPU time for it.
func repeat(s *system, op *operation, length time.Duration) (call, cpu float64) {
	if op.rate == 0 { // it consumes messages
		fill(s.js, "orders.", int(25_000*length.Seconds())-int(must(s.worker.Info(ctx)).NumPending))
	}
	first := op.calls
	before, _ := s.usage()
	for end := time.Now().Add(length); time.Now().Before(end); op.calls++ {
		check(op.call(op.calls))
	}
	after, _ := s.usage()
	calls := float64(op.calls - first)
	return float64(length.Microseconds()) / calls, float64((after - before).Microseconds()) / calls
}
