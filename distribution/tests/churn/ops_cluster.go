package main

import (
	"bytes"
	"context"
	"fmt"
	"syscall"
	"time"
)

func (t turn) stepDown() error {
	defer t.awaitReplicas(*replicas)
	defer inBackground(t.ctx, t.surge)()
	subject := "STREAM.LEADER.STEPDOWN." + t.name
	if t.hasConsumers() && t.choices.IntN(3) == 0 {
		subject = t.anyConsumer().subject("LEADER.STEPDOWN")
	}
	return t.admin.api(subject, nil, nil)
}

func (t turn) stepDownMeta() error {
	defer sleep(t.ctx, 500*time.Millisecond)
	return t.system.api("META.LEADER.STEPDOWN", nil, nil)
}

func (t turn) resetReplicas() {
	t.resetConfig()
	t.awaitReplicas(*replicas)
}

// scale takes half of its changes back before they are complete.
func (t turn) scale() error {
	defer t.resetReplicas()
	count := 1 + (*replicas+t.choices.IntN(2))%3
	err := t.update(object{"num_replicas": count})
	if err == nil && t.choices.IntN(2) == 0 {
		t.awaitReplicas(count)
		t.audit()
	}
	return err
}

func (t turn) move() error {
	defer t.resetReplicas()
	placement := object{"tags": []string{pick(t.choices, t.servers...).tag}}
	for _, step := range []object{{"num_replicas": 1}, {"num_replicas": 1, "placement": placement}} {
		if err := t.update(step); err != nil {
			return err
		}
		t.awaitReplicas(1)
	}
	t.audit()
	// One update cannot both move and scale.
	t.expect(t.name+" gives up its placement", func() error { return t.update(object{"num_replicas": 1}) })
	if isSupercluster() { // that was a move to the first cluster
		t.awaitReplicas(1)
	}
	return nil
}

// removePeer scales to two replicas first, so that a server is free to take over.
func (t turn) removePeer() error {
	defer t.resetReplicas()
	if err := t.update(object{"num_replicas": 2}); err != nil {
		return err
	}
	info, ok := t.awaitReplicas(2)
	if !ok {
		return errNoAnswer
	}
	peer := pick(t.choices, info.Cluster.Leader, info.Cluster.Replicas[0].Name)
	err := t.changeUnderLoad("STREAM.PEER.REMOVE."+t.name, object{"peer": peer})
	t.awaitReplicas(2)
	t.audit()
	return err
}

// balance empties a server, and has the command fill it again. That skips the streams which others change meanwhile.
func (t turn) balance() error {
	s := pick(t.choices, t.servers...)
	if err := t.system.api("SERVER.EVACUATE", object{"peer": s.name}, nil); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(t.ctx, 3**patience)
	defer cancel()
	url := fmt.Sprintf("nats://%s:%[1]s@%s", systemAccount, s.client)
	command := t.command(ctx, "natrium", "balance", "--apply", "--server", url)
	output, err := command.CombinedOutput()
	t.note("  balance: %v\n%s", err, output)
	if err != nil && (!bytes.Contains(output, []byte("for a new plan")) || trouble.Match(output)) {
		t.require("run balance", fmt.Errorf("%w: %s", err, output))
	}
	return err
}

// freeze stops a server for longer than an election takes, so that it comes back as a deposed leader.
func (t turn) freeze() error {
	s := pick(t.choices, t.servers...)
	if isCluster() { // a single server only answers late
		defer t.beginServerOutage()()
	}
	t.note("  %s freezes", s.tag)
	t.require("freeze "+s.tag, s.process.Signal(syscall.SIGSTOP))
	sleep(t.ctx, 4500*time.Millisecond)
	t.require("resume "+s.tag, s.process.Signal(syscall.SIGCONT))
	t.awaitHealth()
	return nil
}

func (r *round) removeServer(system *client, name string) {
	r.expect(name+" can be removed", func() error {
		const codeNotAMember = 10044
		if err := system.api("SERVER.REMOVE", object{"peer": name}, nil); !hasCode(err, codeNotAMember) {
			return err
		}
		return nil
	})
}

// replaceServer removes a server for good, and starts one with another name and an empty store.
func (t turn) replaceServer() error {
	s := pick(t.choices, t.servers...)
	defer t.holdStreams(func(kind) bool { return true })()
	t.awaitHealth()
	defer t.beginServerOutage()()
	former := s.name
	s.name = fmt.Sprint(s.tag, "-", time.Now().Unix())
	if !t.require("stop "+former, s.stop()) || !t.require("start "+s.name, s.start()) {
		return nil
	}
	t.removeServer(t.system, former)
	inParallel(t.streams, func(s *stream) { s.awaitReplicas(*replicas) })
	t.awaitHealth()
	return nil
}
