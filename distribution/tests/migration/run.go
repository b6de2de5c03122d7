package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"natrium.io/tests/rig"
)

// A run is one migration. It has its own servers, unless it is part of a trial.
type run struct {
	seed           uint64
	label          string     // begins each line that it prints
	random         *rand.Rand // for the main goroutine
	begin          time.Time
	dir            string
	diary          *os.File
	ports          *rig.Ports
	origin, target *side
	streams        []*stream
	objects        map[string]digest

	ctx        context.Context
	cancel     context.CancelFunc
	background sync.WaitGroup
	failures   atomic.Int64
	// fenced is when a switch first announced its fence. It is nil again after an abort.
	fenced atomic.Pointer[time.Time]
	// mayBeOpen is false as long as the target must serve no client.
	mayBeOpen atomic.Bool
}

const maxPrintedFailures = 20

func newRun(seed uint64) *run {
	r := &run{seed: seed, random: rand.New(rand.NewPCG(seed, 0)), begin: time.Now(), objects: map[string]digest{}}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	r.dir = checked(os.MkdirTemp("", "natrium-migration-"))
	r.diary = checked(os.Create(filepath.Join(r.dir, "diary")))
	r.ports = checked(rig.ReservePorts())
	origin := *originProgram
	if origin == "natrium" {
		origin = installed("nats-server")
	}
	r.origin = r.newSide("origin", origin, *originServers, *originDelay)
	r.target = r.newSide("target", installed("nats-server"), *targetServers, *targetDelay)
	return r
}

func (r *run) sides() []*side { return []*side{r.origin, r.target} }

func (r *run) play() (passed bool) {
	r.guard(func() {
		inParallel(r, r.sides(), (*side).start)
		if *speedRounds > 0 {
			r.compareSpeed()
		} else if *takeovers > 0 {
			r.checkStandby()
		} else if *ageTime > 0 {
			r.measureAge()
		} else if *withCatalog {
			inParallel(r, []func(){r.checkMigration, r.checkFlows}, func(check func()) { check() })
		} else {
			r.checkFlows()
		}
	})
	r.cancel()
	r.background.Wait()
	for _, s := range r.sides() {
		s.stop()
	}
	must(r.ports.Close())
	must(r.diary.Close())
	if passed = r.failures.Load() == 0; passed && !*keep {
		must(os.RemoveAll(r.dir))
	}
	return passed
}

func (r *run) note(format string, values ...any) {
	fmt.Fprintln(r.diary, time.Now().Format("15:04:05.000"), fmt.Sprintf(format, values...))
}

func (r *run) report(format string, values ...any) {
	r.note(format, values...)
	fmt.Printf("%6.1f %s%s\n", time.Since(r.begin).Seconds(), r.label, fmt.Sprintf(format, values...))
}

// fail lets the run go on, so that it shows all that is wrong.
func (r *run) fail(format string, values ...any) {
	if r.failures.Add(1) <= maxPrintedFailures {
		r.report("WRONG "+format, values...)
	} else {
		r.note("WRONG "+format, values...)
	}
}

// guard ends the run if the step gives up with must.
func (r *run) guard(step func()) {
	defer func() {
		problem := recover()
		if _, isBug := problem.(runtime.Error); isBug {
			panic(problem)
		}
		if problem != nil && r.ctx.Err() == nil {
			r.fail("%v", problem)
			r.cancel()
		}
	}()
	step()
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func checked[T any](value T, err error) T {
	must(err)
	return value
}

func inParallel[T any](r *run, items []T, step func(T)) {
	var group sync.WaitGroup
	for _, item := range items {
		group.Go(func() { r.guard(func() { step(item) }) })
	}
	group.Wait()
	must(r.ctx.Err())
}

// inLanes runs the same step several times at once.
func (r *run) inLanes(count int, step func(lane int)) {
	lanes := make([]int, count)
	for i := range lanes {
		lanes[i] = i
	}
	inParallel(r, lanes, step)
}

// repeat runs a step in the background until the run ends, or until stop, which waits for it.
func (r *run) repeat(pause time.Duration, step func()) (stop func()) {
	ctx, cancel := context.WithCancel(r.ctx)
	done := make(chan struct{})
	r.background.Go(func() {
		defer close(done)
		for sleep(ctx, pause) {
			r.guard(step)
		}
	})
	return func() {
		cancel()
		<-done
	}
}

// eventually repeats a step until it succeeds or the patience ends.
func (r *run) eventually(what string, step func() error) error {
	for end := time.Now().Add(*patience); ; {
		err := step()
		if err == nil {
			return nil
		}
		if time.Now().After(end) || !sleep(r.ctx, 100*time.Millisecond) {
			return fmt.Errorf("%s: %w", what, err)
		}
	}
}

func (r *run) expect(what string, step func() error) {
	if err := r.eventually(what, step); err != nil {
		must(r.ctx.Err())
		r.fail("%v", err)
	}
}

// sleep returns false if ctx has ended.
func sleep(ctx context.Context, length time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(length):
	}
	return ctx.Err() == nil
}
