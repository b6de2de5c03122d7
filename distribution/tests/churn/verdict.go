package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// A verdict collects what happens in a round. The first fault cancels ctx, which ends all waiting.
type verdict struct {
	ctx    context.Context
	cancel context.CancelFunc
	diary  io.Writer
	// isStrict demands one successful answer to each request, even of a cluster.
	isStrict atomic.Bool
	// keepsClients makes it a fault that a server closes a connection outside an outage.
	keepsClients atomic.Bool

	lock    sync.Mutex
	faults  int
	counts  map[string]int
	outages []*outage
}

// An outage is a period in which the tester has taken a service away, so that requests may be lost.
type outage struct {
	period
	account string // with -logins, the tag of a server
}

const (
	allAccounts      = ""
	maxPrintedFaults = 4
)

func newVerdict(diary io.Writer) *verdict {
	ctx, cancel := context.WithCancel(context.Background())
	return &verdict{ctx: ctx, cancel: cancel, diary: diary, counts: map[string]int{}}
}

func (v *verdict) note(format string, values ...any) {
	fmt.Fprintln(v.diary, now(), fmt.Sprintf(format, values...))
}

func (v *verdict) count(what string, amount int) {
	v.lock.Lock()
	defer v.lock.Unlock()
	v.counts[what] += amount
}

func (v *verdict) summary() string {
	v.lock.Lock()
	defer v.lock.Unlock()
	return strings.TrimPrefix(fmt.Sprint(v.counts), "map")
}

func (v *verdict) fault(format string, values ...any) {
	text := fmt.Sprintf(format, values...)
	v.note("FAULT %s", text)
	v.cancel()
	v.lock.Lock()
	defer v.lock.Unlock()
	if v.faults++; v.faults <= maxPrintedFaults {
		fmt.Println(now(), "FAULT", text)
	}
}

func (v *verdict) hasFailed() bool { return v.ctx.Err() != nil }

// expect repeats a step until it succeeds, and reports a fault if the patience ends first. An outage renews the patience.
func (v *verdict) expect(what string, step func() error) bool {
	begin := now()
	for pause := 20 * time.Millisecond; !v.hasFailed(); pause = min(2*pause, 300*time.Millisecond) {
		isLastTry := begin.age() > *patience && !v.hadOutage(allAccounts, period{now() - instant(*patience), never}) ||
			begin.age() > 3**patience
		err := step()
		if err == nil {
			if begin.age() > 2*time.Second {
				v.note("it took %.1f s until %s", begin.age().Seconds(), what)
			}
			return true
		}
		if isLastTry && !v.hasFailed() {
			v.fault("expected that %s: %v", what, err)
		}
		sleep(v.ctx, pause)
	}
	return false
}

// require reports a fault if a step that cannot be repeated has failed.
func (v *verdict) require(what string, err error) bool {
	if err != nil && !v.hasFailed() {
		v.fault("cannot %s: %v", what, err)
	}
	return err == nil
}

func (v *verdict) beginOutage(account string) (end func()) {
	v.lock.Lock()
	defer v.lock.Unlock()
	o := &outage{fromNow(), account}
	v.outages = append(v.outages, o)
	return func() {
		v.lock.Lock()
		defer v.lock.Unlock()
		o.end = now()
	}
}

func (v *verdict) hadOutage(account string, during period) bool {
	v.lock.Lock()
	defer v.lock.Unlock()
	return slices.ContainsFunc(v.outages, func(o *outage) bool {
		return o.overlaps(during) && (o.account == account || o.account == allAccounts || account == allAccounts)
	})
}
