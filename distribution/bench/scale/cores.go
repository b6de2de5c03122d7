// The scenario about how the work spreads over a server's threads.

package main

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// cores keeps one stream busy, and then 64, each from its own connection.
// In the other order, the sealing of the 64 would count for the one.
func cores(r *run) {
	r.start()
	var publishers []*run
	for i := range 64 {
		r.create(jetstream.StreamConfig{Name: fmt.Sprint("S", i)})
		nc, _ := r.connect()
		defer nc.Close()
		publishers = append(publishers, &run{nc: nc})
	}
	n := scaled(64_000) * len(publishers)
	measure := func(name string, active []*run) {
		publishEach(active, n) // for the compilers
		r.byThread(name, n, func() { publishEach(active, n) })
	}
	measure("hot", publishers[:1])
	measure("busy", publishers)
	expect("messages", r.count("S0"), 2*n+2*n/len(publishers))
	expect("messages", r.count("S63"), 2*n/len(publishers))
}

// publishEach sends n messages in all. Each publisher has the stream of its index.
func publishEach(publishers []*run, n int) {
	var all sync.WaitGroup
	problems := make([]error, len(publishers))
	for i, publisher := range publishers {
		all.Add(1)
		go func() {
			defer all.Done()
			defer func() {
				if problem := recover(); problem != nil {
					problems[i] = fmt.Errorf("%v", problem)
				}
			}()
			m := message(200, "S%d.event", i)
			problems[i] = publisher.publish(n/len(publishers), func(int) nats.Msg { return m })
		}()
	}
	all.Wait()
	check(errors.Join(problems...))
}

// byThread is timed, and also notes the CPU time for each of n messages and the busiest thread's share of it.
// Both leave out the compilers.
func (r *run) byThread(name string, n int, work func()) {
	before, total := r.threads(), -r.cpu()
	r.timed(name, work)
	total += r.cpu()
	var busiest time.Duration
	for id, thread := range r.threads() {
		if spent := thread.cpu - before[id].cpu; thread.isCompiler {
			total -= spent
		} else {
			busiest = max(busiest, spent)
		}
	}
	r.note(name+"_ns_per_message", int(total)/n)
	r.noteRatio(name+"_top_thread_percent", 100*int(busiest), int(total))
}
