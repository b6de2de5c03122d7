package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"
)

const (
	forkedStream  = "FORKED"
	adoptedStream = "ADOPTED"
	forkedCount   = 20
)

var divergenceReport = regexp.MustCompile(`(?mi)^.*\bdiverged\b.*$`)

// awaitComparisons gives the scrub the time to compare the streams as the operations have left them.
func (r *round) awaitComparisons() {
	if *replicas == 1 {
		return
	}
	before, err := r.comparisons()
	r.require("count the comparisons", err)
	r.count("comparisons", before)
	r.expect("the scrub compares replicas", func() error {
		after, err := r.comparisons()
		if err == nil && after-before < len(r.streams) {
			return fmt.Errorf("it has finished %d streams", after-before)
		}
		return err
	})
}

// comparisons counts from the start of each server.
func (r *round) comparisons() (sum int, err error) {
	for _, s := range r.servers {
		var answer struct {
			Data struct{ Replication struct{ Comparisons int } }
		}
		request := jsonRequest("$SYS.REQ.SERVER.PING.VARZ", object{"server_name": s.name})
		err = errors.Join(err, r.system.ask(request, throughAPI, &answer))
		sum += answer.Data.Replication.Comparisons
	}
	return sum, err
}

// returnOldDisk lets two servers go on alone, and then gives one of them its former disk. The other has a history
// of every group that the majority has forgotten, and must replace its replicas under load.
func (t turn) returnOldDisk() error {
	order := t.choices.Perm(len(t.servers))
	witness, forgetful, absent := t.servers[order[0]], t.servers[order[1]], t.servers[order[2]]
	defer t.holdStreams(func(k kind) bool { return !k.isInMemory() })()
	defer t.riskMemoryStreams(true)()
	c := t.connect(absent, idleAccount)
	if c == nil {
		return nil
	}
	defer c.Close()
	t.expect(forkedStream+" can be created", func() error {
		return c.api("STREAM.CREATE."+forkedStream, object{"name": forkedStream, "num_replicas": *replicas}, nil)
	})
	t.publishForked(c, "first")
	t.awaitHealth()
	defer t.beginServerOutage()()
	defer t.excuseLines(divergenceReport, witness)()
	t.note("  %s forgets what %s remembers", forgetful.tag, witness.tag)
	inParallel(t.servers, func(s *server) { t.require("stop "+s.tag, s.stop()) })
	t.writeLostHistory(witness, forgetful)
	if t.hasFailed() {
		return nil
	}
	inParallel([]*server{forgetful, absent}, func(s *server) { t.require("start "+s.tag, s.start()) })
	t.publishForked(c, "kept")
	t.require("start "+witness.tag, witness.start())
	defer inBackground(t.ctx, t.surge)()
	t.adoptForked(witness)
	t.awaitHealth()
	inParallel(t.streams, func(s *stream) { s.awaitReplicas(*replicas) })
	t.verifyForked(c, adoptedStream, "lost")
	t.verifyForked(c, forkedStream, "kept")
	t.deleteOrphans(witness)
	return nil
}

// writeLostHistory runs the servers on other ports, so that the streams of the round lose no acknowledged message.
func (t turn) writeLostHistory(witness, forgetful *server) {
	defer t.rollBackLater(t.path(forgetful.name + ".store"))()
	defer t.rollBackLater(t.path("archive"))()
	hidden := []*server{t.hide(witness), t.hide(forgetful)}
	if t.hasFailed() {
		return
	}
	inParallel(hidden, func(s *server) { t.require("start "+s.tag, s.start()) })
	if c := t.connect(hidden[0], idleAccount); c != nil {
		t.publishForked(c, "lost")
		c.Close()
	}
	inParallel(hidden, func(s *server) { t.require("stop "+s.tag, s.stop()) })
}

func (t turn) hide(s *server) *server {
	if at := &s.hidden; at.client == "" {
		t.require("find ports", t.ports.Assign(&at.client, &at.monitor, &at.mqtt))
	}
	twin := *s
	twin.client, twin.monitor, twin.mqtt = s.hidden.client, s.hidden.monitor, s.hidden.mqtt
	return &twin
}

func (t turn) rollBackLater(directory string) (rollBack func()) {
	t.require("copy "+directory, exec.Command("cp", "-a", directory, directory+".old").Run())
	return func() {
		t.require("roll back "+directory, errors.Join(os.RemoveAll(directory), os.Rename(directory+".old", directory)))
	}
}

func (t turn) publishForked(c *client, text string) {
	for i := range forkedCount {
		t.expect(forkedStream+" takes a message", func() error {
			header := nats.Header{"Nats-Msg-Id": {fmt.Sprint(text, i)}}
			return c.ask(&nats.Msg{Subject: forkedStream, Header: header, Data: []byte(text)}, toLeader, nil)
		})
	}
}

// verifyForked checks the messages behind the fork, and deletes the stream.
func (t turn) verifyForked(c *client, name, text string) {
	for sequence := forkedCount + 1; sequence <= 2*forkedCount; sequence++ {
		var answer struct{ Message struct{ Data []byte } }
		get := func() error { return c.api("STREAM.MSG.GET."+name, object{"seq": sequence}, &answer) }
		if t.expect(name+" has its messages", get) && string(answer.Message.Data) != text {
			t.fault("message %d of %s is %q instead of %q", sequence, name, answer.Message.Data, text)
		}
	}
	t.expect(name+" can be deleted", func() error { return unlessNotFound(c.api("STREAM.DELETE."+name, nil, nil)) })
}

type orphan struct{ Account, Stream, Diverged string }

func (o orphan) on(s *server) object {
	return object{"server": s.name, "account": o.Account, "stream": o.Stream}
}

func (t turn) orphansOf(s *server) ([]orphan, error) {
	var list struct{ Orphans []orphan }
	err := t.system.api("ORPHAN.LIST", object{"server": s.name}, &list)
	return list.Orphans, err
}

func (t turn) adoptForked(s *server) {
	var kept orphan
	t.expect(s.tag+" keeps its diverged replica", func() error {
		all, err := t.orphansOf(s)
		at := slices.IndexFunc(all, func(o orphan) bool { return strings.HasPrefix(o.Stream, forkedStream+"/") && o.Diverged != "" })
		if at < 0 {
			return errors.Join(err, fmt.Errorf("its orphans are %v", all))
		}
		kept = all[at]
		return nil
	})
	t.expect("the orphan can be adopted", func() error {
		return unlessNotFound(t.system.api("ORPHAN.ADOPT", with(kept.on(s), object{"name": adoptedStream}), nil))
	})
}

func (t turn) deleteOrphans(s *server) {
	t.expect("the orphans can be deleted", func() error {
		all, err := t.orphansOf(s)
		for _, o := range all {
			err = errors.Join(err, t.system.api("ORPHAN.DELETE", o.on(s), nil))
		}
		t.count("orphans", len(all))
		return err
	})
}
