package main

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// steady runs all operations together at fixed rates, while a worker consumes ORDERS.
// A call starts on schedule, whether or not earlier ones have returned.
func steady(systems []*system) {
	all := map[*system][]*operation{}
	for _, s := range systems {
		populate(s)
		defer must(s.worker.Consume(func(m jetstream.Msg) { check(m.Ack()) })).Stop()
		all[s] = operations(s)
	}
	var warming sync.WaitGroup
	for _, s := range systems {
		for _, op := range all[s] {
			warming.Go(func() { pace(op, *warm) })
		}
	}
	warming.Wait()
	for range *rounds {
		for _, s := range systems {
			measure(s, all[s])
		}
	}
}

func measure(s *system, all []*operation) {
	waits, failed := make([][]time.Duration, len(all)), make([]int64, len(all))
	var before time.Duration
	stolen := undisturbed(s, func() {
		before, _ = s.usage()
		var running sync.WaitGroup
		for i, op := range all {
			running.Go(func() {
				calls, failures := pace(op, *length)
				waits[i] = nil
				failed[i] += failures
				for _, c := range calls {
					waits[i] = append(waits[i], c.took)
					if *slow > 0 && c.took > *slow {
						fmt.Printf("%-8s %-13s slow at=%s us=%d\n", s.name, op.name, c.began.UTC().Format("15:04:05.000000"), c.took.Microseconds())
					}
				}
			})
		}
		running.Wait()
	})
	after, resident := s.usage()
	for i, op := range all {
		slices.Sort(waits[i])
		at := func(share float64) float64 {
			return float64(waits[i][int(share*float64(len(waits[i])-1))].Microseconds())
		}
		s.note(op.name, "p50_us", at(.5))
		s.note(op.name, "p99_us", at(.99))
		s.note(op.name, "p999_us", at(.999))
		s.note(op.name, "max_us", at(1))
		s.note(op.name, "failed", float64(failed[i]))
	}
	s.note("servers", "cores", (after-before).Seconds()/length.Seconds())
	s.note("servers", "rss_mb", float64(resident))
	s.note("servers", "steal_percent", stolen)
}

type timedCall struct {
	began time.Time
	took  time.Duration
}

// pace returns its calls, and how many of them failed.
func pace(op *operation, length time.Duration) ([]timedCall, int64) {
	gap := time.Duration(float64(time.Second) / op.rate / *scale)
	waits := make([]timedCall, max(1, length/gap))
	var calls sync.WaitGroup
	var failed atomic.Int64
	first := time.Now()
	for n := range waits {
		time.Sleep(time.Until(first.Add(time.Duration(n) * gap)))
		began := time.Now()
		calls.Go(func() {
			if op.call(op.calls+n) != nil {
				failed.Add(1)
			}
			waits[n] = timedCall{began, time.Since(began)}
		})
	}
	calls.Wait()
	op.calls += len(waits)
	return waits, failed.Load()
}

// populate gives the servers the state of a large installation, and reports the longest wait of a request meanwhile.
func populate(s *system) {
	if *size == 0 {
		return
	}
	nc, js := s.connect()
	bystander, _ := s.connect()
	var done atomic.Bool
	var watching sync.WaitGroup
	watching.Go(func() {
		var longest time.Duration
		for ; !done.Load(); time.Sleep(2 * time.Millisecond) {
			began := time.Now()
			must(bystander.Request("echo", nil, time.Minute))
			longest = max(longest, time.Since(began))
		}
		s.note("while-filling", "max_us", float64(longest.Microseconds()))
	})
	unused := make(chan *nats.Msg)
	for n := range int(*size * 100_000) {
		must(nc.ChanSubscribe(fmt.Sprintf("device.%d.commands.*", n), unused))
	}
	check(nc.FlushTimeout(time.Minute))
	for n := range int(*size * 10) {
		name := fmt.Sprint("T", n)
		tenant := must(js.CreateStream(ctx, jetstream.StreamConfig{Name: name, Subjects: []string{name + ".>"}, Replicas: *servers}))
		for c := range 100 {
			must(tenant.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: fmt.Sprint("c", c), FilterSubject: fmt.Sprintf("%s.%d.>", name, c)}))
		}
	}
	fill(js, "$KV.B.user.", int(*size*1_000_000))
	done.Store(true)
	watching.Wait()
}
