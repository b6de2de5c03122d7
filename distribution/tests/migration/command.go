package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"
)

// drain is short, because some workers never finish.
const drain = "500ms"

// An execution is one run of a command.
type execution struct {
	process *os.Process
	lock    sync.Mutex
	lines   []string

	status    int // -1 if it was killed
	wall, cpu time.Duration
	peakKB    int
}

func (e *execution) String() string {
	return fmt.Sprintf("exit status %d: %s", e.status, strings.Join(e.lines[max(0, len(e.lines)-4):], " | "))
}

func (e *execution) hasPrinted(prefix string) bool {
	e.lock.Lock()
	defer e.lock.Unlock()
	return slices.ContainsFunc(e.lines, func(line string) bool { return strings.HasPrefix(line, prefix) })
}

// execute returns when the command has ended and its faults are mended.
func (r *run) execute(faults []*fault, program string, arguments ...string) *execution {
	ctx, cancel := context.WithTimeout(r.ctx, 5**patience)
	var injections sync.WaitGroup
	defer injections.Wait()
	defer cancel()
	command, begin := child(ctx, program, arguments...), time.Now()
	output := bufio.NewScanner(checked(command.StdoutPipe()))
	command.Stderr = command.Stdout
	must(command.Start())
	e := &execution{process: command.Process}
	defer r.repeat(50*time.Millisecond, func() { e.peakKB = max(e.peakKB, peakKB(command.Process.Pid)) })()
	for _, f := range faults {
		injections.Go(func() { r.guard(func() { r.inject(ctx, f, e) }) })
	}
	for output.Scan() {
		if strings.HasPrefix(output.Text(), fencing.line) {
			r.fenced.CompareAndSwap(nil, new(time.Now()))
		}
		r.note("  | %s", output.Text())
		e.lock.Lock()
		e.lines = append(e.lines, output.Text())
		e.lock.Unlock()
	}
	must(output.Err())
	if err := command.Wait(); !errors.As(err, new(*exec.ExitError)) {
		must(err)
	}
	state := command.ProcessState
	e.status, e.wall, e.cpu = state.ExitCode(), time.Since(begin), state.UserTime()+state.SystemTime()
	if ctx.Err() != nil {
		must(fmt.Errorf("%s does not end: %v", program, e))
	}
	return e
}

func (s *side) cli(arguments ...string) *execution {
	return s.run.execute(nil, "nats", append([]string{"--no-context", "--server", s.urls(false), "--timeout", patience.String()}, arguments...)...)
}

func (r *run) migrate(step string, faults []*fault, options ...string) *execution {
	r.note("%s begins", step)
	arguments := []string{"migrate", step, "--from", r.origin.urls(*withFaults), "--to", r.target.urls(*withFaults),
		"--timeout", fmt.Sprintf("%.0fs", patience.Seconds())}
	if step == "switch" {
		arguments = append(arguments, "--drain", drain)
	}
	e := r.execute(faults, installed("natrium"), append(arguments, options...)...)
	r.report("%s: exit status %d after %.1f s, peak RSS %d MB", step, e.status, e.wall.Seconds(), e.peakKB>>10)
	r.checkNoPassword("the output of "+step, strings.Join(e.lines, "\n"))
	return e
}

// complete repeats a step until it succeeds. Only an attempt that a fault has hit may fail.
func (r *run) complete(step string, faults []*fault, options ...string) {
	for {
		e, planned := r.migrate(step, faults, options...), len(faults)
		faults = slices.DeleteFunc(faults, func(f *fault) bool { return f.hasHit })
		if e.status == 0 {
			break
		}
		if len(faults) == planned || e.status > 1 {
			must(fmt.Errorf("%s: %v", step, e))
		}
		if e.status == 1 {
			r.report("%s gave up with %v", step, e)
		}
	}
	for _, f := range faults {
		r.report("the step ended before its fault: %v", f)
	}
	if step != "abort" {
		r.checkNoPassword("the configuration of "+stateStream, fmt.Sprint(r.target.info(stateStream).Config))
		r.target.scan(stateStream, func(m storedMessage) { r.checkNoPassword(stateStream, m.Subject+string(m.Header)+string(m.Data)) })
	}
}
