package main

import (
	"bufio"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"syscall"
)

var hasQueues = flag.Bool("queues", false, "the first server copies each stream into a Chronicle queue, which another JVM tails")

//go:embed Tailer.java
var tailerSource []byte

// A tail is what the queue of a stream has shown since its last reset. The historyLock guards it.
type tail struct {
	last      int
	checksums map[int]uint32
}

func (r *round) queueOf(k kind) string {
	return r.path(fmt.Sprintf("queues/%d-%s", r.number, k.name))
}

// writeQueues writes the file that the first server includes, for the accounts that exist.
func (r *round) writeQueues(accounts map[string]bool) error {
	text := []byte("plugins { store-chronicle { queues: [\n")
	for _, k := range catalog() {
		if _, exists := accounts[r.accountName(k.tenant)]; exists && r.needs(k) {
			text = fmt.Appendf(text, "{account: %s, stream: %s, dir: %q, max_size: 1GB}\n", r.accountName(k.tenant), k.name, r.queueOf(k))
		}
	}
	return os.WriteFile(r.path("queues.conf"), append(text, "] } }\n"...), 0o644)
}

// churnWithQueues tails the queues during the operations. They must end up with each message that their streams have.
func (r *round) churnWithQueues() {
	command := exec.Command("java", "@natrium/plugins/store-chronicle.jvmargs", "-XX:TieredStopAtLevel=1",
		"-cp", "natrium/plugins/*:natrium/lib/*", "Tailer.java")
	command.Dir, command.Stderr = r.directory, r.deployment.diary
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	tails := make([]tail, len(r.streams))
	for i, s := range r.streams {
		command.Args = append(command.Args, r.queueOf(s.kind))
		tails[i].checksums = map[int]uint32{}
	}
	output, err := command.StdoutPipe()
	if !r.require("start the tailer", errors.Join(err, os.WriteFile(r.path("Tailer.java"), tailerSource, 0o644), command.Start())) {
		return
	}
	defer func() { r.note("the tailer ends: %v", errors.Join(command.Process.Kill(), command.Wait())) }()
	go func() {
		for lines := bufio.NewScanner(output); lines.Scan(); {
			r.require("tail the queues", r.judge(func() error { return r.takeDocument(tails, lines.Text()) }))
		}
	}()
	r.churn()
	for i := range tails {
		r.expect("the queue has the messages of "+r.streams[i].name, func() error {
			c, err := r.streams[i].read()
			return errors.Join(err, r.judge(func() error { return tails[i].compare(c) }))
		})
	}
}

func (r *round) takeDocument(tails []tail, line string) error {
	var number, first, last int
	var documentType string
	var checksum uint32
	if _, err := fmt.Sscan(line, &number, &documentType, &first, &last, &checksum); err != nil {
		return fmt.Errorf("%q: %w", line, err)
	}
	r.count("queue-"+documentType, 1)
	t := &tails[number]
	switch {
	case documentType == "reset":
		clear(t.checksums)
	case first != t.last+1:
		return fmt.Errorf("%q follows sequence %d of %s", line, t.last, r.streams[number].name)
	case documentType == "message":
		t.checksums[first] = checksum
	}
	t.last = last
	return nil
}

func (t *tail) compare(c contents) error {
	for _, e := range c.entries {
		if checksum, has := t.checksums[e.sequence]; !has || checksum != crc32.ChecksumIEEE(e.data) {
			return fmt.Errorf("it lacks %v, and has reached sequence %d", e, t.last)
		}
	}
	return nil
}
