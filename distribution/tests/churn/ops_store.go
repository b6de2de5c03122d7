package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// unmountStore leaves a bare mount point under a busy server, and restarts the server with its store.
func (t turn) unmountStore() error {
	s := pick(t.choices, t.servers...)
	store := s.deployment.path(s.name + ".store")
	defer t.riskMemoryStreams(*replicas == 1)()
	defer t.beginServerOutage(refusalWithoutStore)()
	defer inBackground(t.ctx, t.surge)()
	t.note("%s loses its store", s.tag)
	before, err := s.log()
	endLoss, endRefusals := t.excuseLines(lossOf(store), s), t.excuseLines(refusalWithoutLeader, s)
	hasStopped := t.require("unmount the store", errors.Join(err, os.Rename(store, store+".volume"), os.Mkdir(store, 0o755))) &&
		t.require("notice the loss", s.awaitLog(len(before), "JetStream has lost its store", *patience)) &&
		t.require("stop "+s.tag, s.stop())
	endLoss()
	endRefusals()
	if hasStopped && t.require("leave the mount point empty", os.Remove(store)) &&
		t.require("mount the store", os.Rename(store+".volume", store)) &&
		t.require("start "+s.tag, s.start()) {
		t.awaitHealth()
	}
	return nil
}

// spoilBlock stops a busy server, zeroes a disk block of what it stores twice, and repairs the store. Nothing may be lost.
func (t turn) spoilBlock() error {
	s := t.servers[0]
	shard := filepath.Join(s.store(), "jetstream", "natrium")
	defer t.riskMemoryStreams(true)()
	defer t.beginServerOutage()()
	defer inBackground(t.ctx, t.surge)()
	if !t.require("stop "+s.tag, s.stop()) {
		return nil
	}
	if segments := must(filepath.Glob(filepath.Join(shard, "journal", "0*"))); len(segments) > 0 {
		for _, segment := range segments {
			t.require("zero a block", zeroFirstCopy(segment))
		}
		if output, err := t.command(t.ctx, "natrium", "store", "repair", shard).CombinedOutput(); err != nil {
			t.require("repair the store", fmt.Errorf("%w: %s", err, output))
		}
		t.require("delete the quarantine", os.RemoveAll(filepath.Join(shard, "quarantine")))
	}
	if t.require("start "+s.tag, s.start()) {
		t.awaitHealth()
	}
	return nil
}

// zeroFirstCopy changes a segment that begins with a checkpoint, or with the first stream of its store.
func zeroFirstCopy(segment string) error {
	const flags, number, header, checkpoint, block = 4, 16, 56, 2, 4096
	content, err := os.ReadFile(segment)
	at := bytes.Index(content, []byte("NRJ\x01"))
	if at < 0 || content[at+flags]&checkpoint == 0 && !bytes.HasPrefix(content[at+number:], []byte{1, 0, 0, 0}) {
		return err
	}
	clear(content[at+header:][:block])
	return os.WriteFile(segment, content, 0o600)
}
