package main

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nats-io/nats.go/jetstream"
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
		check(s.processes[i].Process.Signal(syscall.SIGUSR2))
		s.processes[i].Wait()
		s.processes[i] = launch(s.processes[i].Args...)
		eventually(func() (int, error) { return health(s.monitors[i]) })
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

func health(address string) (int, error) {
	answer, err := http.Get("http://" + address + "/healthz")
	if err != nil {
		return 0, err
	}
	answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		err = fmt.Errorf("/healthz says %s", answer.Status)
	}
	return answer.StatusCode, err
}
