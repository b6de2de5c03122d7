package main

import (
	"context"
	"math"
	"sync"
	"time"
)

// An instant is the monotonic time since the start of the program.
type instant time.Duration

// never is the time of what has not happened yet.
const never instant = math.MaxInt64

const clockFormat = "15:04:05.000"

var programStart = time.Now()

func now() instant { return instant(time.Since(programStart)) }

func (i instant) age() time.Duration { return time.Duration(now() - i) }

func (i instant) String() string {
	if i == never {
		return "never"
	}
	return programStart.Add(time.Duration(i)).Format(clockFormat)
}

type period struct{ begin, end instant }

func fromNow() period { return period{now(), never} }

func (p period) overlaps(other period) bool { return p.begin <= other.end && other.begin <= p.end }

// sleep returns false if ctx has ended.
func sleep(ctx context.Context, length time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(length):
	}
	return ctx.Err() == nil
}

func inParallel[T any](items []T, step func(T)) {
	var group sync.WaitGroup
	for _, item := range items {
		group.Go(func() { step(item) })
	}
	group.Wait()
}

// A task runs until its context ends.
type task func(context.Context)

// inBackground starts the tasks; stop cancels them and waits for them.
func inBackground(parent context.Context, tasks ...task) (stop func()) {
	ctx, cancel := context.WithCancel(parent)
	var group sync.WaitGroup
	for _, run := range tasks {
		group.Go(func() { run(ctx) })
	}
	return func() {
		cancel()
		group.Wait()
	}
}

func every(pause time.Duration, step func()) task {
	return func(ctx context.Context) {
		for step(); sleep(ctx, pause); {
			step()
		}
	}
}
