package main

import (
	"errors"
	"os"
	"regexp"
)

// lostStore matches what a server logs from the loss of its store until its next start.
var lostStore = regexp.MustCompile(`(?s)[^\n]*was deleted, replaced or unmounted.*?JetStream keeps streams in`)

// unmountStore leaves a bare mount point under a busy server, and restarts the server with its store.
func (t turn) unmountStore() error {
	s := pick(t.choices, t.servers...)
	store := s.deployment.path(s.name + ".store")
	defer t.riskMemoryStreams(*replicas == 1)()
	defer t.beginOutage(allAccounts)()
	defer inBackground(t.ctx, t.surge)()
	t.note("%s loses its store", s.tag)
	before, err := s.log()
	if t.require("unmount the store", errors.Join(err, os.Rename(store, store+".volume"), os.Mkdir(store, 0o755))) &&
		t.require("notice the loss", s.awaitLog(len(before), "JetStream has lost its store", *patience)) &&
		t.require("stop "+s.tag, s.stop()) &&
		t.require("leave the mount point empty", os.Remove(store)) &&
		t.require("mount the store", os.Rename(store+".volume", store)) &&
		t.require("start "+s.tag, s.start()) {
		t.awaitHealth()
	}
	return nil
}
