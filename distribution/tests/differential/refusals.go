package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
)

const (
	diskSize              int64 = 2 << 30
	tooManyRequests             = "error 10167"
	insufficientResources       = "error 10023"
)

// kilobyteMessages makes messages that differ from each other, so that each can be found in a stream.
func (r *run) kilobyteMessages(s *stream, count int) []*nats.Msg {
	return r.messages(s, count, func(s *stream, m *nats.Msg, _ int) {
		m.Header.Set("Number", strconv.Itoa(s.sent))
		m.Data = make([]byte, 1024)
		checked(r.Read(m.Data))
	})
}

// overload sends a full stream more at once than a small heap lets wait.
func (r *run) overload(*stream) {
	const count = 10_000
	s := r.defineStream("overloaded")
	s.config["max_msgs"] = count
	r.create(s)
	defer r.remove(s)
	r.publish(s, r.messages(s, count))
	r.seal(s)
	all := r.kilobyteMessages(s, count)
	r.log("%s overload", s.name)
	r.reconcile(s, all, r.candidate.flood(s, all), tooManyRequests, "error "+noAnswer)
	r.counts["overloads"]++
}

// flood publishes without a window. Those that are shed have no answer. Answers keep the order of the publishes,
// so the stream's rejection of a later probe shows that no more will come.
func (c *side) flood(s *stream, all []*nats.Msg) []*nats.Msg {
	requests := c.newRequests(len(all))
	defer requests.inbox.Unsubscribe()
	for i, m := range all {
		must(requests.send(i, m))
	}
	c.awaitIngest(s.name, s.prefix+".probe")
	for requests.receive(100*time.Millisecond) == nil {
	}
	return requests.answers
}

// fillDisk takes the free space from all servers of the candidate. Reads must go on, and publishes once there is space.
func (r *run) fillDisk(*stream) {
	s := r.streamOfKind("plain")
	if s == nil || !*mount {
		return
	}
	all := r.kilobyteMessages(s, 6000)
	r.awaitDeliveriesLogged()
	r.log("%s full disk", s.name)
	for _, n := range r.nodes {
		n.fillDisk()
	}
	answers := r.candidate.pipeline(all)
	for _, other := range r.streams {
		if other != s && *servers == 1 { // in a cluster, the leaders are moving
			r.batchGet(other)
		}
	}
	for _, n := range r.nodes {
		n.freeDisk()
	}
	r.awaitSpace()
	refusals := []string{insufficientResources, tooManyRequests}
	if *servers > 1 {
		refusals = append(refusals, "error "+noAnswer)
	}
	r.reconcile(s, all, answers, refusals...)
	r.counts["full_disks"]++
}

// fillDisk first shrinks the tmpfs, so that filling it takes little memory.
func (n *node) fillDisk() {
	const headroom = 48 << 20 // for what the server writes meanwhile
	var disk syscall.Statfs_t
	must(syscall.Statfs(n.store(), &disk))
	n.resizeDisk(int64(disk.Blocks-disk.Bfree)*int64(disk.Bsize) + headroom)
	filler := checked(os.Create(filepath.Join(n.store(), "filler")))
	defer filler.Close()
	for block := make([]byte, 1<<20); ; {
		_, err := filler.Write(block)
		if errors.Is(err, syscall.ENOSPC) {
			return
		}
		must(err)
	}
}

func (n *node) freeDisk() {
	must(os.Remove(filepath.Join(n.store(), "filler")))
	n.resizeDisk(diskSize)
}

func (n *node) resizeDisk(size int64) {
	execute("mount", "--options-mode", "ignore", "-o", fmt.Sprint("remount,size=", size), n.store())
}

func (r *run) awaitSpace() {
	for _, name := range ballastNames() {
		if !await(func() bool { return decode(r.candidate.Request(name, nil, 2*time.Second)).show() == "" }) {
			panic(name + " takes no publish although there is space again")
		}
	}
	for _, n := range r.nodes {
		n.awaitHealth()
	}
	r.awaitLeaders()
}

// reconcile follows publishes that only the candidate got, and that it may refuse. It must have what it acknowledged, in order,
// and nothing that it rejected. The reference then gets what was stored, and the two must be equal again.
func (r *run) reconcile(s *stream, all, answers []*nats.Msg, refusals ...string) {
	sequences := map[string]int{}
	for _, m := range choose(r.candidate.list(s.name), s.last+1) {
		sequences[m.body] = m.seq
	}
	var accepted []*nats.Msg
	var wrong []string
	for i, m := range all {
		seq, isStored := sequences[digest(m.Header, m.Data)]
		answer := decode(answers[i], nil).show("seq")
		if isStored {
			accepted = append(accepted, m)
		}
		switch {
		case isStored && answer == fmt.Sprint("seq=", seq):
		case !isStored && slices.Contains(refusals, answer):
			r.counts["refused"]++
		case answers[i] == nil && *servers > 1: // a change of leader leaves the outcome unknown
		default:
			wrong = append(wrong, fmt.Sprintf("publish %d got %s and has sequence %d", i, answer, seq))
		}
	}
	r.log("%s stored %d of %d", s.name, len(accepted), len(all))
	r.expect(s, "refused publishes", nil, wrong)
	r.expect(s, "replay to the reference", make([]string, len(accepted)), r.reference.answers(accepted))
	r.compareAll(s)
}
