package main

import (
	"fmt"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"natrium.io/tests/rig"
)

// rolling restarts each server but the clients' own through lame duck mode, twice, while 12 streams get publishes.
// The publishers do not retry.
func rolling(systems []*system) {
	for range *rounds {
		for _, s := range systems {
			roll(s)
		}
	}
}

func roll(s *system) {
	_, js := s.connect()
	var streams []jetstream.Stream
	var done atomic.Bool
	var publishers sync.WaitGroup
	var guard sync.Mutex
	var calls, failed int
	var longest time.Duration
	for n := range 12 {
		streams = append(streams, must(js.CreateStream(ctx, jetstream.StreamConfig{Name: fmt.Sprint("S", n), Replicas: *servers})))
	}
	for n := range streams {
		publishers.Go(func() {
			for ; !done.Load(); time.Sleep(20 * time.Millisecond) {
				began := time.Now()
				_, err := js.Publish(ctx, fmt.Sprint("S", n), payload, jetstream.WithRetryAttempts(0))
				guard.Lock()
				calls, longest = calls+1, max(longest, time.Since(began))
				if err != nil {
					failed++
				}
				guard.Unlock()
			}
		})
	}
	for step := range 2 * (*servers - 1) {
		time.Sleep(*warm)
		i := 1 + step%(*servers-1)
		check(s.processes[i].Stop(syscall.SIGUSR2, 5*time.Minute))
		s.processes[i] = s.launch(i)
		eventually(func() (any, error) { return nil, rig.Health(s.monitors[i], "", time.Minute) })
	}
	time.Sleep(*length)
	done.Store(true)
	publishers.Wait()
	leaders, most := map[string]int{}, 0
	for _, stream := range streams {
		leader := must(stream.Info(ctx)).Cluster.Leader
		leaders[leader]++
		most = max(most, leaders[leader])
	}
	s.note("publish", "calls", float64(calls))
	s.note("publish", "failed", float64(failed))
	s.note("publish", "max_us", float64(longest.Microseconds()))
	s.note("publish", "most_leaders", float64(most))
}
