package main

import (
	"errors"
	"fmt"
	"os"
	"time"
)

func (t turn) removeAccount() error {
	accounts := t.accounts()
	delete(accounts, t.accountName(away))
	return t.reloadBriefly(accounts)
}

func (t turn) disableJetStream() error {
	accounts := t.accounts()
	accounts[t.accountName(away)] = false
	return t.reloadBriefly(accounts)
}

func (t turn) reloadBriefly(accounts map[string]bool) error {
	defer sleep(t.ctx, 300*time.Millisecond) // for some traffic between two outages
	defer t.beginOutage(t.accountName(away))()
	defer inBackground(t.ctx, t.surge)()
	t.configure(accounts)
	t.pause()
	t.configure(t.accounts())
	t.awaitHealth()
	return nil
}

func (t turn) reloadPlugin() error { return t.reloadPluginOf(pick(t.choices, t.servers...)) }

func (t turn) reloadPluginOf(s *server) error {
	system, idle := t.connect(s, systemAccount), t.connect(s, idleAccount)
	if t.hasFailed() {
		return nil
	}
	defer system.Close()
	// A client that has used the plugin and then stays idle must not keep its classes.
	t.idleClients = append(t.idleClients, idle.Conn)
	t.expect("an idle client gets its account info", func() error { return idle.api("INFO", nil, nil) })
	defer sleep(t.ctx, 500*time.Millisecond)
	defer inBackground(t.ctx, t.surge)()
	t.require("reload the plugin of "+s.tag, system.reloadPlugin("jetstream"))
	s.firstPluginReload = min(s.firstPluginReload, now())
	t.awaitHealth()
	return nil
}

func (c *client) reloadPlugin(id string) error {
	subject := fmt.Sprintf("$SYS.REQ.SERVER.%s.PLUGIN.RELOAD", c.ConnectedServerId())
	answer, err := c.RequestMsg(jsonRequest(subject, object{"id": id}), 2**patience)
	if err != nil {
		return err
	}
	return decode(answer, nil)
}

// changePlugins waits until each server has logged the effect of a change in the plugins directory.
func (r *round) changePlugins(action func(), logged string) {
	before := map[*server]int{}
	for _, s := range r.servers {
		before[s] = len(must(s.log()))
	}
	action()
	inParallel(r.servers, func(s *server) { r.require(s.tag+" follows the file", s.awaitLog(before[s], logged, *patience)) })
}

func (r *round) putPlugin(name string, content []byte) {
	next := r.path(name)
	r.require("install "+name, errors.Join(os.WriteFile(next, content, 0o644), os.Rename(next, r.path("natrium/plugins/"+name))))
}

// awaitLeakReports waits until each server would have logged that its first unloaded plugin is still held.
func (r *round) awaitLeakReports() {
	const reportDelay = 34 * time.Second
	for _, s := range r.servers {
		if s.firstPluginReload != never {
			sleep(r.ctx, reportDelay-s.firstPluginReload.age())
		}
	}
}

func (t turn) crash() error {
	s := pick(t.choices, t.servers...)
	defer t.riskMemoryStreams(*replicas == 1)()
	defer t.beginServerOutage()()
	defer inBackground(t.ctx, t.surge)()
	sleep(t.ctx, 5*time.Millisecond)
	if t.require("kill "+s.tag, s.kill()) && t.require("start "+s.tag, s.start()) {
		t.awaitHealth()
	}
	return nil
}

// holdStreams keeps operations off the chosen streams, and waits until they have all their replicas.
func (r *round) holdStreams(isChosen func(kind) bool) (release func()) {
	var held []*stream
	for _, s := range r.streams {
		if isChosen(s.kind) && s.origin == nil { // a copy has the lock of its origin
			s.turnLock.Lock()
			held = append(held, s)
		}
		if isChosen(s.kind) && isCluster() {
			s.awaitReplicas(*replicas)
		}
	}
	return func() {
		for _, s := range held {
			s.turnLock.Unlock()
		}
	}
}

// riskMemoryStreams prepares for a server to lose its memory. If streams may be lost with it, end creates them anew.
func (r *round) riskMemoryStreams(mayBeLost bool) (end func()) {
	release := r.holdStreams(kind.isInMemory)
	losses := map[*stream]*removal{}
	for _, s := range r.streams {
		if mayBeLost && s.isInMemory() {
			losses[s] = s.beginRemoval("loss of memory", everything)
		}
	}
	return func() {
		defer release()
		for s, loss := range losses {
			s.recreate(0)
			s.endRemoval(loss, unlimited)
		}
	}
}
