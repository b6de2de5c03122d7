package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

type backup struct {
	Config, State json.RawMessage
	data          []byte
}

func (b backup) request() object { return object{"config": b.Config, "state": b.State} }

const backupChunk = 4096

// backUp abandons the backup after maxChunks, which may be unlimited.
func (s *stream) backUp(maxChunks int) (backup, error) {
	defer inBackground(s.ctx, s.surge)()
	return s.admin.backUp(s.name, maxChunks)
}

func (c *client) backUp(name string, maxChunks int) (b backup, err error) {
	begin, chunks := now(), make(chan *nats.Msg, 4096)
	subscription, err := c.ChanSubscribe(nats.NewInbox(), chunks)
	if err != nil {
		return b, err
	}
	defer subscription.Unsubscribe()
	request := object{"deliver_subject": subscription.Subject, "chunk_size": backupChunk, "window_size": 2 * backupChunk}
	err = c.api("STREAM.SNAPSHOT."+name, request, &b)
	for count := 0; err == nil && count != maxChunks; count++ {
		var chunk *nats.Msg
		if chunk, err = c.await("the backup of "+name, toLeader, begin, chunks); err != nil || statusOf(chunk) == "204" {
			break
		}
		if len(chunk.Data) == 0 {
			return b, decode(chunk, nil)
		}
		if b.data = append(b.data, chunk.Data...); chunk.Reply != "" {
			err = chunk.Respond(nil)
		}
	}
	return b, err
}

// upload restores a backup, and calls halfway in the middle of it.
func (s *stream) upload(b backup, halfway func()) error {
	err := s.admin.restore(s.name, b, halfway)
	s.note("  upload of %s: %v", s.name, err)
	s.doubtIfIndefinite(err)
	return err
}

func (c *client) restore(name string, b backup, halfway func()) error {
	var session struct {
		Subject string `json:"deliver_subject"`
	}
	err := c.api("STREAM.RESTORE."+name, b.request(), &session)
	chunks := slices.Collect(slices.Chunk(b.data, min(len(b.data)/2+1, 16*backupChunk)))
	for i, chunk := range append(chunks, nil) {
		if err != nil {
			break
		}
		if i == len(chunks)/2 {
			halfway()
		}
		err = c.ask(&nats.Msg{Subject: session.Subject, Data: chunk}, throughAPI, nil)
	}
	return err
}

func (t turn) abandonBackup() error {
	_, err := t.backUp(t.choices.IntN(3))
	return err
}

// restore backs the stream up, deletes it and restores it. Only what came between backup and deletion may be lost.
func (t turn) restore() error {
	t.audit()
	during := fromNow()
	b, err := t.backUp(unlimited)
	if err != nil {
		return err
	}
	for _, c := range t.consumers {
		defer c.suspend(&c.mayRepeatUntil)()
	}
	defer t.noteResumption()
	if t.canCopyAgain() {
		t.delete()
	} else {
		gap := t.beginRemoval("restore", func(p *publish) bool { return p.confirmed > during.begin })
		t.delete()
		if isCluster() && gap.begin.age() >= deletionTimeout {
			defer t.endRemoval(gap, unlimited)
		} else {
			t.endRemoval(gap, unlimited)
		}
	}
	if t.isInDoubt.Load() { // a late deletion could hit the restored stream
		t.startOver()
		return errNoAnswer
	}
	if t.copy != nil && t.copy.role != deadLetters { // it would copy the restored stream again, or not at all
		t.copy.recreate(0)
	}
	if err = t.uploadAmidClients(b); err != nil {
		if !t.hasFailed() && !t.mayFailRestore(err, during) {
			// Reported last, so that the checks below can tell what the failure has cost.
			defer t.fault("%s: the restore failed: %v", t.name, err)
		}
		if t.isInDoubt.Load() || t.upload(b, func() {}) != nil {
			t.startOver()
			return err
		}
	}
	if isCluster() {
		t.awaitReplicas(*replicas)
	}
	t.awaitCopies()
	return err
}

const (
	// uploadTimeout is a little less than the server waits for the next chunk.
	uploadTimeout = 4 * time.Second
	// After interestTimeout, a server names the subject for an upload though it has no route to it yet.
	interestTimeout = 500 * time.Millisecond
	// After deletionTimeout, a cluster confirms a deletion though slow replicas may still take publishes.
	deletionTimeout = time.Second
)

var errStalled = errors.New("the machine stalled during the upload")

func (t turn) mayFailRestore(err error, during period) bool {
	return errors.Is(err, errStalled) || t.hadOutage(t.admin.account, during) || isCluster() && isIndefinite(err)
}

func (t turn) startOver() {
	t.recreate(0)
	if t.copy != nil {
		t.copy.recreate(0)
	}
}

// uploadAmidClients uploads slowly, while applications make sure of their stream and consumers.
func (t turn) uploadAmidClients(b backup) error {
	delay := pick[time.Duration](t.choices, 20, 300) * time.Millisecond
	if t.role == deadLetters || t.copy != nil { // long enough for the server's own retries
		delay = 1500 * time.Millisecond
	}
	requests := []func() error{
		func() error { return t.update(nil) },
		func() error { return t.changeUnderLoad("STREAM.PURGE."+t.name, nil) },
		func() error { return t.change("STREAM.RESTORE."+t.name, b.request()) },
	}
	for _, c := range t.consumers {
		requests = append(requests, func() error { return t.changeUnderLoad(c.subject("CREATE"), c.request(nil)) })
	}
	meddle := pick(t.choices, requests...)
	if t.choices.IntN(3) == 0 || t.role == deadLetters { // the server's own clients alone
		meddle = nil
	}
	begin, wasAccepted := now(), false
	err := t.upload(b, func() {
		if t.duringUpload != nil {
			t.duringUpload()
		}
		sleep(t.ctx, delay)
		wasAccepted = meddle != nil && meddle() == nil
	})
	if t.isInDoubt.Load() { // the purge may come late
		t.beginRemoval("request during a restore", everything)
	}
	switch {
	case err != nil && begin.age() > uploadTimeout,
		isCluster() && errors.Is(err, nats.ErrNoResponders) && begin.age() > interestTimeout:
		return errors.Join(err, errStalled)
	case wasAccepted:
		return fmt.Errorf("an application could change the half-restored stream, and the upload ended with: %v", err)
	}
	return err
}
