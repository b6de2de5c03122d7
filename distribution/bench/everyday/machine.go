package main

import (
	"fmt"
	"os"
	"runtime"
	"syscall"
	"time"

	"natrium.io/tests/rig"
)

const (
	// maxSteal is the percentage of the machine's CPU time that its host may take from a round that counts.
	maxSteal = 2
	maxTries = 5
)

// undisturbed runs a round, and runs it again if the host has stolen too much of it. It returns the percentage of the last try.
func undisturbed(s *system, round func()) float64 {
	for try := 1; ; try++ {
		began, before := time.Now(), must(rig.StealTime())
		round()
		stolen := 100 * (must(rig.StealTime()) - before).Seconds() / time.Since(began).Seconds() / float64(runtime.NumCPU())
		if stolen <= maxSteal {
			return stolen
		}
		if try == maxTries {
			fmt.Printf("%-8s lost %.1f %% of a round to the host; it counts, because %d tries were no better\n", s.name, stolen, try)
			return stolen
		}
		fmt.Printf("%-8s lost %.1f %% of a round to the host, and repeats it\n", s.name, stolen)
	}
}

// bareFsync is what any server has to do for a durable publish: one write into a file that has its blocks, and an fsync.
func bareFsync(s *system) func(int) error {
	const size = 1 << 20
	file := must(os.Create(s.dir + "/bare"))
	page := make([]byte, os.Getpagesize())
	for range size / len(page) {
		must(file.Write(page))
	}
	return func(n int) error {
		must(file.WriteAt(payload, int64(n*len(payload)%size)))
		return syscall.Fdatasync(int(file.Fd()))
	}
}
