package main

import (
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

//go:embed Saboteur.java
var saboteurSource []byte

const saboteurManifest = "Plugin-Id: saboteur\nPlugin-Version: 1.0.0\nPlugin-Class: Saboteur\nPlugin-Requires: >=1.1.0\n"

// installSaboteur builds the plugin that fails other plugins.
func (d *deployment) installSaboteur() error {
	if *loginsFlag != "" || *workloadFlag != "" {
		return nil
	}
	if err := errors.Join(os.WriteFile(d.path("Saboteur.java"), saboteurSource, 0o644),
		os.WriteFile(d.path("saboteur.mf"), []byte(saboteurManifest), 0o644)); err != nil {
		return err
	}
	for _, words := range [][]string{
		{"javac", "-proc:none", "--release", "25", "-cp", "natrium/lib/*", "Saboteur.java"},
		{"jar", "cfm", "natrium/plugins/saboteur.jar", "saboteur.mf", "Saboteur.class"},
	} {
		command := exec.Command(words[0], words[1:]...)
		command.Dir = d.directory
		if output, err := command.CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w: %s", words[0], err, output)
		}
	}
	return nil
}

// hidePlugins deletes the servers' copies of their plugins, and has one fail while the plugins directory is away.
func (t turn) hidePlugins() error {
	s := t.servers[0]
	plugins, away := s.deployment.path("natrium/plugins"), s.deployment.path("natrium/away")
	before, logErr := s.log()
	copies, err := filepath.Glob(s.deployment.path("natrium-plugins-*"))
	for _, folder := range copies {
		err = errors.Join(err, os.RemoveAll(folder))
	}
	// The rename of a watched directory raises no event in it.
	if !t.require("hide the plugins", errors.Join(logErr, err, os.Rename(plugins, away), os.WriteFile(away+"/event", nil, 0o644))) {
		return nil
	}
	defer sleep(t.ctx, 4*time.Second) // the servers see the jars again before a next turn hides them
	defer func() { t.require("bring the plugins back", os.Rename(away, plugins)) }()
	t.require("keep the plugins", s.awaitLog(len(before), "run on without their jars", *patience))
	return t.failPlugin()
}

// failPlugin stops a plugin without a drain, and waits until the server has restarted it.
func (t turn) failPlugin() error {
	s := pick(t.choices, t.servers...)
	plugin := pick(t.choices, "jetstream", "jetstream", "store-chronicle", "tcp")
	system := t.connect(s, systemAccount)
	if t.hasFailed() {
		return nil
	}
	defer system.Close()
	if isCluster() && plugin == "jetstream" { // memory replicas recover from their peers
		defer t.riskMemoryStreams(*replicas == 1)()
	}
	defer sleep(t.ctx, 500*time.Millisecond)
	if plugin == "tcp" {
		defer t.beginServerOutage()()
	} else {
		defer t.beginServerOutage(refusalWithoutStore)()
	}
	defer inBackground(t.ctx, t.surge)()
	t.note("%s fails on %s", plugin, s.tag)
	before, err := s.log()
	err = errors.Join(err, system.Publish("fail."+system.ConnectedServerId()+"."+plugin, nil))
	if t.require("fail "+plugin, err) &&
		t.require("restart "+plugin, s.awaitLog(len(before), "Plugin "+plugin+" restarted", *patience)) {
		t.awaitHealth()
	}
	return nil
}
