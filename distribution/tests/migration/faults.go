package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"syscall"
	"time"
)

// A phase is a part of the migration. Its faults are timed by the command's traffic, which a slow machine does not change.
type phase struct {
	name   string
	offset uint64
	// line is what the command prints when the phase begins, if that is not at its start.
	line string
	// traffic is a number of bytes that the command is likely to exceed in it.
	traffic int64
}

var (
	firstCopy   = phase{"the first copy", 0, "", 8 << 20}
	secondCopy  = phase{"the second copy", 2, "", 1 << 20}
	aborting    = phase{"the abort", 3, "", 60 << 10}
	beforeFence = phase{"the switch before its fence", 4, "", 4 << 20}
	fencing     = phase{"the fence", 1, "Fencing", 200 << 10}
	opening     = phase{"the opening", 3, "Opening", 30 << 10}
)

type blow string

const (
	killCommand      blow = "kill of the command"
	interruptCommand blow = "Ctrl-C"
	killAtOrigin     blow = "kill of a leader of the origin"
	killAtTarget     blow = "kill of a leader of the target"
	cutFromOrigin    blow = "cut from the origin"
	cutFromTarget    blow = "cut from the target"
)

type fault struct {
	phase  phase
	blow   blow
	after  int64         // bytes
	delay  time.Duration // after those
	length time.Duration
	group  string // the stream whose leader dies, or "" for the meta group
	hasHit bool
}

func (f *fault) String() string { return fmt.Sprint(f.blow, " in ", f.phase.name) }

// faultsIn gives each phase each blow within five consecutive seeds. The phases of one step get different ones.
func (r *run) faultsIn(phases ...phase) (faults []*fault) {
	if !*withFaults {
		return nil
	}
	blows := []blow{killCommand, killAtOrigin, killAtTarget, cutFromOrigin, cutFromTarget}
	for _, p := range phases {
		faults = append(faults, r.newFault(p, blows[(r.seed+p.offset)%uint64(len(blows))]))
	}
	return faults
}

func (r *run) newFault(p phase, b blow) *fault {
	groups := []string{"", "ORDERS", "JOBS", "MERGED", stateStream}
	return &fault{phase: p, blow: b, after: 1 + r.random.Int64N(p.traffic), group: groups[r.random.IntN(len(groups))],
		length: time.Duration(r.random.IntN(2000)) * time.Millisecond}
}

// inject waits for the fault's moment, unless ctx ends first.
func (r *run) inject(ctx context.Context, f *fault, e *execution) {
	const tick = 2 * time.Millisecond
	carried := func() int64 { return r.origin.relay.Carried() + r.target.relay.Carried() }
	for f.phase.line != "" && !e.hasPrinted(f.phase.line) && sleep(ctx, tick) {
	}
	for due := carried() + f.after; carried() < due && sleep(ctx, tick); {
	}
	if f.hasHit = sleep(ctx, f.delay); !f.hasHit {
		return
	}
	r.report("fault: %v", f)
	switch f.blow {
	case killCommand:
		r.note("kill: %v", e.process.Kill())
	case interruptCommand:
		r.note("interrupt: %v", e.process.Signal(syscall.SIGINT))
	case killAtOrigin:
		r.origin.killLeader(f)
	case killAtTarget:
		r.target.killLeader(f)
	case cutFromOrigin:
		r.origin.cut(f)
	case cutFromTarget:
		r.target.cut(f)
	}
}

func (s *side) cut(f *fault) {
	s.relay.Cut()
	sleep(s.run.ctx, f.length)
	s.relay.Mend()
}

func (s *side) killLeader(f *fault) {
	leader := s.leaderOf(f.group)
	n := s.nodes[max(0, slices.IndexFunc(s.nodes, func(n *node) bool { return n.name == leader }))]
	must(n.process.Stop(syscall.SIGKILL, *patience))
	s.run.note("%s is killed", n.name)
	sleep(s.run.ctx, f.length)
	s.launch(n)
	s.awaitHealth()
}

// leaderOf falls back to the meta leader.
func (s *side) leaderOf(stream string) string {
	var info streamInfo
	if stream != "" && s.ask("STREAM.INFO."+stream, nil, &info) == nil {
		return info.Cluster.Leader
	}
	var status struct {
		Meta struct{ Leader string } `json:"meta_cluster"`
	}
	answer := checked((&http.Client{Timeout: *patience}).Get("http://" + s.nodes[0].monitor + "/jsz"))
	defer answer.Body.Close()
	must(json.NewDecoder(answer.Body).Decode(&status))
	return status.Meta.Leader
}
