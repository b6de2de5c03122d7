package main

import (
	"bufio"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"time"
)

// A follower is a running `natrium migrate follow`.
type follower struct {
	command *exec.Cmd
	current chan struct{} // closed at its first complete pass
	ended   chan struct{}
}

const superseded = 3 // the exit status of follow after a takeover

func (r *run) follow(isRelayed bool, options ...string) *follower {
	arguments := []string{"migrate", "follow", "--from", r.origin.urls(isRelayed), "--to", r.target.urls(isRelayed)}
	f := &follower{child(r.ctx, installed("natrium"), append(arguments, options...)...), make(chan struct{}), make(chan struct{})}
	output := bufio.NewScanner(checked(f.command.StdoutPipe()))
	f.command.Stderr = f.command.Stdout
	must(f.command.Start())
	r.note("follow begins")
	onCurrent := sync.OnceFunc(func() { close(f.current) })
	r.background.Go(func() {
		defer close(f.ended)
		for output.Scan() {
			r.note("  follow | %s", output.Text())
			r.checkNoPassword("the output of follow", output.Text())
			if strings.HasPrefix(output.Text(), "Following") {
				onCurrent()
			}
		}
		r.note("follow has ended: %v", f.command.Wait())
	})
	return f
}

func (r *run) await(what string, event chan struct{}) {
	select {
	case <-event:
	case <-r.ctx.Done():
		must(r.ctx.Err())
	case <-time.After(*patience):
		must(fmt.Errorf("%s does not come", what))
	}
}

func (r *run) kill(f *follower) {
	select {
	case <-f.ended:
		must(fmt.Errorf("follow has ended by itself with %v", f.command.ProcessState))
	default:
	}
	must(f.command.Process.Kill())
	r.await("the end of follow", f.ended)
}

func (r *run) pauseUpTo(longest time.Duration) {
	sleep(r.ctx, time.Duration(r.random.Int64N(int64(longest))))
}

// checkStandby makes one takeover after the other on the same servers, each with streams of its own.
func (r *run) checkStandby() {
	for i := range *takeovers {
		r.checkTakeover(newSite(r, fmt.Sprint("T", i)), (int(r.seed)+i)%3, (int(r.seed)+i)%len(troubles))
		if r.failures.Load() > 0 {
			return
		}
	}
}

// How a takeover comes about.
const (
	followDies = iota
	originDies
	nothingDies // open runs beside a follow that goes on
)

func (r *run) checkTakeover(s *site, cause, trouble int) {
	s.create()
	v := s.newVault()
	stopLoad := s.load()
	options := []string{"--streams", s.pattern(), "--interval", "50ms", "--timeout", "2s"}
	f := r.follow(false, options...)
	for range r.random.IntN(2) {
		r.pauseUpTo(2500 * time.Millisecond)
		r.kill(f)
		f = r.follow(false, options...)
	}
	r.await("a complete pass", f.current)
	if *withTroubles {
		r.report("%s: the origin has %s", s.name, troubles[trouble].name)
		v.endure(troubles[trouble].strike, f)
	}
	if *withFaults {
		r.restartOne(r.sides()[r.random.IntN(2)])
	}
	r.pauseUpTo(500 * time.Millisecond)
	s.changeStreams()
	r.pauseUpTo(1500 * time.Millisecond)
	switch cause {
	case followDies:
		r.kill(f)
	case originDies:
		for _, n := range r.origin.nodes {
			must(n.process.Stop(syscall.SIGKILL, *patience))
		}
	}
	lost := time.Now()
	times := r.open(s)
	if cause != followDies {
		r.await("the end of follow", f.ended)
		if status := f.command.ProcessState.ExitCode(); status != superseded {
			r.fail("follow has ended with status %d", status)
		}
	}
	stopLoad()
	if cause == originDies {
		for _, n := range r.origin.nodes {
			r.origin.launch(n)
		}
	}
	v.check()
	summary := s.check(times)
	r.report("%s, %s: %.1f s old; %s", s.name, []string{"follow is killed", "the origin is killed", "beside follow"}[cause],
		lost.Sub(times[s.stream("JOBS")]).Seconds(), summary)
	r.origin.awaitHealth()
	inParallel(r, r.sides(), s.remove)
}

// restartOne makes leaders change in a cluster, and is an outage of a single server.
func (r *run) restartOne(s *side) {
	n := s.nodes[r.random.IntN(len(s.nodes))]
	r.note("restarting %s", n.name)
	must(n.process.Stop(syscall.SIGKILL, *patience))
	s.launch(n)
	s.awaitHealth()
	r.pauseUpTo(3 * time.Second)
}

var completeLine = regexp.MustCompile(`^(\S+): last complete at (\S+), `)

// open returns the time that the command reports for each stream. Only the stream that came late may lack one.
func (r *run) open(s *site) map[string]time.Time {
	e := r.execute(nil, installed("natrium"), "migrate", "open", "--to", r.target.urls(false), "--streams", s.pattern(),
		"--accept-loss", s.stream("LATE"), "--timeout", fmt.Sprintf("%.0fs", patience.Seconds()))
	if e.status != 0 {
		must(fmt.Errorf("open: %v", e))
	}
	times := map[string]time.Time{}
	for _, line := range e.lines {
		if found := completeLine.FindStringSubmatch(line); found != nil {
			times[found[1]] = checked(time.Parse(time.RFC3339Nano, found[2]))
		}
	}
	return times
}
