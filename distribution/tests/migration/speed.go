package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A method is a way to get the origin's streams to the target.
type method struct {
	name     string
	transfer func() []*execution
	undo     func()
	seconds  []float64
}

// compareSpeed moves an idle origin again and again. The methods take turns to go first, since the target warms up.
func (r *run) compareSpeed() {
	r.createStreams()
	r.fillStreams()
	directory := filepath.Join(r.dir, "backup")
	copying := &method{name: "copy",
		transfer: func() []*execution { return []*execution{r.migrate("copy", nil)} },
		undo:     func() { r.complete("abort", nil) },
	}
	restoring := &method{name: "backup and restore",
		transfer: func() []*execution {
			return []*execution{r.origin.cli("backup", "account", "--force", directory), r.target.cli("backup", "restore", "account", directory)}
		},
		undo: func() {
			for _, name := range r.target.streamNames() {
				r.target.insist("STREAM.DELETE."+name, nil, nil, codeNoStream)
			}
			must(os.RemoveAll(directory))
		},
	}
	methods := []*method{copying, restoring}
	for range *speedRounds {
		for _, m := range methods {
			r.measure(m)
			m.undo()
		}
		slices.Reverse(methods)
	}
	r.report("medians: copy %.1f s, backup and restore %.1f s", copying.median(), restoring.median())
}

func (m *method) median() float64 {
	sorted := slices.Sorted(slices.Values(m.seconds))
	return (sorted[len(sorted)/2] + sorted[(len(sorted)-1)/2]) / 2
}

func (r *run) measure(m *method) {
	names := r.origin.streamNames()
	begin, originCPU, targetCPU := time.Now(), r.origin.cpuSeconds(), r.target.cpuSeconds()
	cpu, peak := 0.0, 0
	for _, e := range m.transfer() {
		if e.status != 0 {
			must(fmt.Errorf("%s: %v", m.name, e))
		}
		cpu, peak = cpu+e.cpu.Seconds(), max(peak, e.peakKB)
	}
	inParallel(r, names, r.awaitReplicas)
	wall := time.Since(begin).Seconds()
	m.seconds = append(m.seconds, wall)
	r.report("%s: %.1f s; CPU of the command %.1f s, the origin %.1f s, the target %.1f s; peak RSS %d MB",
		m.name, wall, cpu, r.origin.cpuSeconds()-originCPU, r.target.cpuSeconds()-targetCPU, peak>>10)
}

func (r *run) awaitReplicas(stream string) {
	wanted := r.origin.info(stream).State.Messages
	must(r.eventually("the replicas of "+stream, func() error {
		info := r.target.info(stream)
		isCurrent := info.State.Messages >= wanted && len(info.Cluster.Replicas) == *originServers-1
		for _, replica := range info.Cluster.Replicas {
			isCurrent = isCurrent && replica.Current && replica.Lag == 0
		}
		if !isCurrent {
			return fmt.Errorf("%d of %d messages, %+v", info.State.Messages, wanted, info.Cluster)
		}
		return nil
	}))
}

func (s *side) cpuSeconds() (sum float64) {
	const ticksPerSecond = 100
	for _, n := range s.nodes {
		_, stat, _ := strings.Cut(string(checked(os.ReadFile(fmt.Sprintf("/proc/%d/stat", n.process.Pid)))), ") ")
		for _, ticks := range strings.Fields(stat)[11:13] { // utime and stime
			sum += checked(strconv.ParseFloat(ticks, 64)) / ticksPerSecond
		}
	}
	return sum
}

// peakKB is 0 once the process has ended. The figure of wait4 is of no use: it includes the checker's memory before the exec.
func peakKB(pid int) int {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	_, rest, found := strings.Cut(string(status), "VmHWM:")
	if err != nil || !found {
		return 0
	}
	return checked(strconv.Atoi(strings.Fields(rest)[0]))
}
