package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

// A stream is the tester's side of a stream: its connections, its history, and the requests that change it.
type stream struct {
	*round
	kind
	history
	origin, copy *stream
	consumers    []*consumer
	load, admin  *client

	// turnLock is held for an operation and its audit. A stream shares it with its copy.
	turnLock  *sync.Mutex
	sendLock  sync.Mutex
	random    *rand.Rand
	allowance allowance
	// isInDoubt is set for good when a change has an unknown outcome, because that may take effect at any later time.
	isInDoubt atomic.Bool
}

type streamState struct {
	Messages, Bytes int
	Last            int `json:"last_seq"`
}

type leadership struct {
	Leader string
	Since  string `json:"leader_since"`
}

type streamInfo struct {
	Created string
	State   struct {
		streamState
		Archive struct {
			Name, Error string
			Chunks      int
			RemoteBytes int `json:"remote_bytes"`
		}
	}
	Cluster struct {
		leadership
		Name     string
		Desired  object
		Replicas []struct {
			Name    string
			Current bool
		}
	}
}

func (info streamInfo) isSettled(replicas int) bool {
	group := info.Cluster
	isSettled := group.Leader != "" && group.Desired == nil && len(group.Replicas) == replicas-1
	for _, replica := range group.Replicas {
		isSettled = isSettled && replica.Current
	}
	return isSettled
}

func (s *stream) info() (info streamInfo, err error) {
	err = s.admin.api("STREAM.INFO."+s.name, nil, &info)
	return info, err
}

// change sends an administrative request.
func (s *stream) change(subject string, body object) error {
	err := s.admin.api(subject, body, nil)
	s.note("  %s: %v", subject, err)
	s.doubtIfIndefinite(err)
	return err
}

func (s *stream) doubtIfIndefinite(err error) {
	if isIndefinite(err) && !s.isInDoubt.Swap(true) {
		s.count("in-doubt", 1)
	}
}

// changeUnderLoad sends an administrative request amid publishes and reads.
func (s *stream) changeUnderLoad(subject string, body object) error {
	defer inBackground(s.ctx, s.surge)()
	sleep(s.ctx, 2*time.Millisecond)
	s.stragglers.Go(func() {
		for range 3 {
			s.query()
			s.checkRead()
		}
	})
	return s.change(subject, body)
}

func (s *stream) update(changes object) error {
	s.note("  update of %s: %.60v", s.name, fmt.Sprint(changes))
	return s.changeUnderLoad("STREAM.UPDATE."+s.name, with(s.config(), changes))
}

func (s *stream) resetConfig() {
	s.expect(s.name+" takes its first configuration", func() error {
		err := s.update(nil)
		if err != nil && s.isInDoubt.Load() {
			return s.mend()
		}
		return err
	})
}

func (s *stream) create() bool {
	return s.expect(s.name+" can be created", func() error { return s.change("STREAM.CREATE."+s.name, s.config()) })
}

func (s *stream) createConsumers() {
	for _, c := range s.consumers {
		c.resetConfig()
	}
}

func (s *stream) delete() bool {
	return s.expect(s.name+" can be deleted", func() error {
		return unlessNotFound(s.changeUnderLoad("STREAM.DELETE."+s.name, nil))
	})
}

func unlessNotFound(err error) error {
	if hasCode(err, codeStreamNotFound) {
		return nil
	}
	return err
}

// mend undoes what a change with an unknown outcome may have done late.
func (s *stream) mend() error {
	err := s.change("STREAM.UPDATE."+s.name, s.config())
	if hasCode(err, codeStreamNotFound) {
		err = s.change("STREAM.CREATE."+s.name, s.config())
	}
	for _, c := range s.consumers {
		err = errors.Join(err, s.change(c.subject("CREATE"), c.request(nil)))
	}
	return err
}

// recreate deletes the stream, pauses, and creates it again.
func (s *stream) recreate(pause time.Duration) {
	// An interest stream drops messages until its consumers are back.
	loss := s.beginRemoval("deletion", everything)
	if s.delete() && sleep(s.ctx, pause) && s.create() {
		s.createConsumers()
	}
	s.endRemoval(loss, 0)
	if s.origin != nil {
		s.record(s.forgetCopies)
	}
	if s.copy != nil && s.copy.role == mirror { // a mirror does not follow a new origin
		s.copy.recreate(0)
	}
}

func (s *stream) beginRemoval(cause string, matches func(*publish) bool) *removal {
	r := &removal{fromNow(), cause, matches, unlimited}
	s.record(func() { s.removals = append(s.removals, r) })
	return r
}

func (s *stream) endRemoval(r *removal, maxSurvivors int) {
	s.record(func() { r.end, r.maxSurvivors = s.endOfEffects(), maxSurvivors })
}

// endOfEffects is the time after which the requests so far change nothing more.
func (s *stream) endOfEffects() instant {
	if s.isInDoubt.Load() || s.hasFailed() {
		return never
	}
	return now()
}

func (s *stream) awaitReplicas(count int) (info streamInfo, ok bool) {
	ok = s.expect(fmt.Sprint(s.name, " has ", count, " current replicas"), func() (err error) {
		if info, err = s.info(); err != nil {
			return err
		}
		if !info.isSettled(count) {
			return fmt.Errorf("%+v", info.Cluster)
		}
		return nil
	})
	return info, ok
}

func (s *stream) apiQueries() []*nats.Msg {
	return []*nats.Msg{
		apiRequest("STREAM.INFO."+s.name, object{"subjects_filter": s.subject(filteredKey)}),
		apiRequest("CONSUMER.LIST."+s.name, nil),
		apiRequest("CONSUMER.INFO."+s.name+"."+plainConsumer, nil),
		apiRequest("STREAM.MSG.GET."+s.name, object{"last_by_subj": s.subject(filteredKey)}),
	}
}

// reader keeps gets off the leaf node's connection. Their answers can exceed max_payload, which closes it, as in nats-server.
func (s *stream) reader() *client {
	if s.isLinked {
		return s.admin
	}
	return s.load
}

// query reads something. Any answer will do, and the client reports silence.
func (s *stream) query() {
	var err error
	switch queries, choice := s.apiQueries(), rand.IntN(7); choice {
	case 4:
		_, _, err = s.reader().fetch(apiRequest("DIRECT.GET."+s.name, object{"last_by_subj": s.subject(2)}), 1)
	case 5:
		_, _, err = s.reader().fetch(apiRequest("DIRECT.GET."+s.name, object{"multi_last": []string{s.subject(2), s.subject(3)}}), 3)
	case 6:
		_, _, err = s.reader().fetch(apiRequest("DIRECT.GET."+s.name+"."+s.subject(2), nil), 1)
	default:
		err = s.reader().ask(queries[choice], throughAPI, nil)
	}
	if isIndefinite(err) {
		s.note("  query of %s: %v", s.name, err)
	}
}
