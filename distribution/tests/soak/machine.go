package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"
	"natrium.io/tests/rig"
)

// probeMachine times work that no server takes part in, which tells a slower machine from a slower server.
func (r *run) probeMachine(load context.Context) error {
	runtime.LockOSThread() // for the thread's CPU clock
	defer runtime.UnlockOSThread()
	file, err := os.Create(r.path("data/probe"))
	if err != nil {
		return err
	}
	shuffled := rand.New(rand.NewPCG(1, 1)).Perm(10_000)
	numbers, block := make([]int, len(shuffled)), make([]byte, 4096)
	err = repeat(load, 100*time.Millisecond, func(uint64) error {
		before, beforeErr := threadCPUTime()
		copy(numbers, shuffled)
		slices.Sort(numbers)
		after, afterErr := threadCPUTime()
		r.sorts.add(after - before)

		begin := time.Now()
		_, writeErr := file.WriteAt(block, 0)
		syncErr := file.Sync()
		r.fsyncs.add(time.Since(begin))
		return errors.Join(beforeErr, afterErr, writeErr, syncErr)
	})
	return errors.Join(err, file.Close())
}

func threadCPUTime() (time.Duration, error) {
	var now unix.Timespec
	err := unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &now)
	return time.Duration(now.Nano()), err
}

// A cpuMeter turns a counter in /proc into the share of a core since the last reading. Only the main goroutine uses it.
type cpuMeter struct {
	ticks float64
	since time.Time
}

// percent relies on Linux counting 100 ticks per second.
func (m *cpuMeter) percent(ticks float64, err error) (float64, error) {
	if err != nil {
		return 0, err
	}
	share := (ticks - m.ticks) / time.Since(m.since).Seconds()
	*m = cpuMeter{ticks, time.Now()}
	return share, nil
}

// stolenTicks is the time in which the host of a virtual machine ran something else.
func stolenTicks() (float64, error) {
	stolen, err := rig.StealTime()
	return 100 * stolen.Seconds(), err
}

// processTicks is the user and system time of a process.
func (s *server) processTicks() (float64, error) {
	spent, err := s.process.CPUTime()
	return 100 * spent.Seconds(), err
}
