package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"natrium.io/tests/rig"
)

// A trial migrates one random flow. It has its own two accounts on servers that all trials share.
type trial struct {
	*run
	accounts []*place
	site     *place // nil without a leaf node
	stages   []*stage
	forecast forecast
	// inDoubt has the payloads that an attempt without a PubAck may have stored.
	inDoubt map[string]bool
}

// A place is an account or the leaf node, with its connections before and after the switch.
type place struct {
	name          string
	before, after *side
}

// Each account imports what is published in the other, and the second can copy the streams of the first.
const trialAccounts = `
A%[1]d { jetstream: enabled, users: [{user: A%[1]d, password: %[2]q}]
  exports: [{stream: "out.>"}, {stream: "copies.>"}, {service: "$JS.API.>", response_type: stream}, {service: "$JS.FC.>"}]
  imports: [{stream: {account: B%[1]d, subject: "out.>"}, prefix: in}] }
B%[1]d { jetstream: enabled, users: [{user: B%[1]d, password: %[2]q}], exports: [{stream: "out.>"}]
  imports: [{stream: {account: A%[1]d, subject: "out.>"}, prefix: in}, {stream: {account: A%[1]d, subject: "copies.>"}},
    {service: {account: A%[1]d, subject: "$JS.API.>"}, to: "first.API.>"}, {service: {account: A%[1]d, subject: "$JS.FC.>"}}] }
`

const siteConfig = `server_name: %s, listen: %s, http: %s
jetstream { store_dir: %q, domain: site }
leafnodes { remotes: [%s] }
`

// checkFlows runs several trials at a time, since each mostly waits.
func (r *run) checkFlows() {
	var begun atomic.Uint64
	r.inLanes(3, func(int) {
		for i := begun.Add(1); i <= *flowCount && r.ctx.Err() == nil; i = begun.Add(1) {
			if t := r.newTrial(r.seed + i - 1); t.play() {
				t.report("passed")
			} else {
				r.fail("flow %d has failed", t.seed)
			}
		}
	})
}

func (r *run) newTrial(seed uint64) *trial {
	own := &run{seed: seed, label: fmt.Sprint("flow ", seed, ": "), random: rand.New(rand.NewPCG(seed, 1)), begin: r.begin,
		dir: r.dir, ports: checked(rig.ReservePorts()), origin: r.origin, target: r.target}
	own.ctx, own.cancel = context.WithCancel(r.ctx)
	own.diary = checked(os.Create(filepath.Join(r.dir, fmt.Sprint("diary", seed))))
	return &trial{run: own, inDoubt: map[string]bool{}}
}

func (t *trial) play() (passed bool) {
	t.guard(func() {
		t.connect()
		t.prepare()
		t.move()
		t.audit()
		if passed = t.failures.Load() == 0; passed && !*keep {
			t.deleteStreams()
		}
	})
	t.cancel()
	t.background.Wait()
	for _, p := range t.accounts {
		p.before.Close()
		p.after.Close()
	}
	if t.site != nil {
		t.site.before.stop()
	}
	must(t.ports.Close())
	must(t.diary.Close())
	return passed && t.failures.Load() == 0
}

func (t *trial) connect() {
	for _, letter := range []string{"A", "B"} {
		name := fmt.Sprint(letter, t.seed)
		t.accounts = append(t.accounts, &place{name, t.origin.as(t.run, name), t.target.as(t.run, name)})
	}
	if t.seed%2 == 0 {
		n := &node{name: fmt.Sprint("site", t.seed)}
		must(t.ports.Assign(&n.client, &n.monitor))
		leaf := &side{run: t.run, name: "leaf node", program: t.origin.program, nodes: []*node{n}}
		t.site = &place{"site", leaf, leaf}
		t.attachSite(t.origin)
		leaf.connect()
		leaf.awaitDomain("hub")
		t.accounts[0].before.awaitDomain("site")
	}
}

// attachSite starts the leaf node again with another hub, or with none.
func (t *trial) attachSite(hub *side) {
	leaf, remote := t.site.before, ""
	n := leaf.nodes[0]
	if n.process != nil {
		must(n.process.Stop(syscall.SIGTERM, *patience))
	}
	if hub != nil {
		remote = fmt.Sprintf(`{url: "nats://%s:%s@%s"}`, t.accounts[0].name, hub.password, rig.MachineNetwork().Hub(hub.nodes[0].leaf))
	}
	config := fmt.Appendf(nil, siteConfig, n.name, n.client, n.monitor, leaf.path(n, ".store"), remote)
	must(os.WriteFile(leaf.path(n, ".conf"), config, 0o600))
	leaf.launch(n)
	leaf.awaitHealth()
}

func (s *side) awaitDomain(domain string) {
	must(s.run.eventually("the domain "+domain, func() error {
		_, err := s.Request("$JS."+domain+".API.INFO", nil, requestTimeout)
		return err
	}))
}

func (t *trial) eachReader(step func(*reader)) {
	inParallel(t.run, t.stages, func(s *stage) { inParallel(t.run, s.readers, step) })
}

func (t *trial) publishers() []*stage {
	return slices.DeleteFunc(slices.Clone(t.stages), func(s *stage) bool { return s.feed != published })
}

func (t *trial) fill(count int) {
	inParallel(t.run, t.publishers(), func(s *stage) {
		for range count {
			s.publish()
		}
	})
}

func (t *trial) prepare() {
	t.drawFlow()
	for _, s := range t.stages {
		if s.create(); s.home != t.site {
			s.drawReaders()
		}
	}
	inParallel(t.run, t.stages, (*stage).awaitUpstreams)
	for _, isEarly := range []bool{true, false} {
		t.eachReader(func(c *reader) {
			if (c.policy == "all") == isEarly {
				c.create()
			}
		})
		t.fill(10 + t.random.IntN(10))
		inParallel(t.run, t.stages, (*stage).awaitFill)
	}
	t.eachReader(func(c *reader) {
		if c.isLive {
			c.work(c.stage.home.before, time.Duration(c.random.IntN(100))*time.Millisecond)
		} else {
			c.drawState()
		}
	})
}

func (t *trial) move() {
	if t.site != nil && pick(t.run, true, false, false) {
		t.note("the leaf node goes offline")
		t.attachSite(nil)
	}
	var publishers []func()
	for _, s := range t.publishers() {
		publishers = append(publishers, t.repeat(*pace, s.publishLive))
	}
	wanted := []configs{t.accounts[0].before.configs(), t.accounts[1].before.configs()}
	t.forecast = readForecast(t.require("status").lines)
	if t.seed%3 != 0 && t.interrupt() {
		for i, p := range t.accounts {
			p.before.checkConfigs(wanted[i])
		}
	}
	t.require("switch")
	inParallel(t.run, publishers, func(stop func()) { stop() })
	for i, p := range t.accounts {
		for _, s := range t.stages {
			if s.home == p {
				wanted[i][s.name+".num_replicas"] = fmt.Sprint(min(*originServers, *targetServers))
			}
		}
		p.after.checkConfigs(wanted[i])
	}
	if t.site != nil {
		t.attachSite(t.target)
	}
}

// interrupt ends a switch during its fence, and says whether the origin is to be as it was.
func (t *trial) interrupt() (isUndone bool) {
	f := &fault{phase: fencing, blow: pick(t.run, interruptCommand, killCommand), delay: time.Duration(t.random.IntN(3500)) * time.Millisecond}
	aborts := pick(t.run, true, false)
	e := t.command("switch", f)
	if !f.hasHit && e.status != 0 {
		must(fmt.Errorf("switch: %v", e))
	}
	if f.blow == killCommand && aborts {
		return t.command("abort").status == 0 // it refuses once the switch is decided
	}
	return e.hasPrinted("Undoing") && f.blow == interruptCommand
}

func (t *trial) command(step string, faults ...*fault) *execution {
	arguments := []string{"migrate", step, "--timeout", fmt.Sprintf("%.0fs", patience.Seconds())}
	if step == "switch" {
		arguments = append(arguments, "--drain", drain)
	}
	for i, p := range t.accounts {
		if i > 0 {
			arguments = append(arguments, "--and")
		}
		arguments = append(arguments, "--from", p.before.urls(false), "--to", p.after.urls(false))
		if step != "abort" && *targetServers < *originServers {
			arguments = append(arguments, "--replicas", "1")
		}
		if step != "abort" && slices.ContainsFunc(t.stages, func(s *stage) bool { return s.home == p && s.feed == imported }) {
			arguments = append(arguments, "--importers", string(imported)+"*")
		}
	}
	t.note("%s begins", step)
	e := t.execute(faults, installed("natrium"), arguments...)
	t.fenced.Store(nil)
	t.checkNoPassword("the output of "+step, strings.Join(e.lines, "\n"))
	return e
}

func (t *trial) require(step string) *execution {
	e := t.command(step)
	if e.status != 0 {
		must(fmt.Errorf("%s: %v", step, e))
	}
	return e
}

func (t *trial) audit() {
	t.fill(flowKeys)
	inParallel(t.run, t.stages, (*stage).awaitEnd)
	t.eachReader(func(c *reader) {
		c.work(c.stage.home.after, 0)
		c.audit()
	})
	inParallel(t.run, t.stages, func(s *stage) {
		if s.audit(); s.retention != "limits" {
			s.checkRetention()
		}
	})
}

// deleteStreams keeps the servers from slowing down with each trial.
func (t *trial) deleteStreams() {
	for _, p := range t.accounts {
		inParallel(t.run, []*side{p.before, p.after}, func(at *side) {
			for _, name := range append(at.streamNames(), stateStream) {
				at.insist("STREAM.DELETE."+name, nil, nil, codeNoStream)
			}
		})
	}
}
