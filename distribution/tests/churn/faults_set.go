package main

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

// setElement begins each payload of the set, so that faults find the messages in the files.
const setElement = "set-element"

// set adds unique values to a stream and at the end reads them from each replica.
type set struct {
	cluster *cluster
	js      nats.JetStreamContext
	config  nats.StreamConfig

	sync.Mutex
	acknowledged map[string]uint64
	reordered    int
	lastBegun    time.Time // of an addition that was acknowledged
}

func newSet(c *cluster, js nats.JetStreamContext, replicas int) *set {
	s := &set{cluster: c, js: js, acknowledged: map[string]uint64{}}
	s.config = nats.StreamConfig{Name: "SET", Replicas: replicas, Duplicates: 3 * time.Hour}
	addStream(js, &s.config)
	return s
}

func (s *set) scale(replicas int) {
	s.config.Replicas = replicas
	await("the stream is scaled", func() error {
		_, err := s.js.UpdateStream(&s.config)
		return err
	})
}

// adder sends each value with a message id until it is acknowledged.
func (s *set) adder(client int, js nats.JetStreamContext) func() error {
	var count, last uint64
	return func() error {
		id, began := fmt.Sprint(client, "-", count), time.Now()
		ack, err := js.Publish("SET", []byte(setElement+id), nats.MsgId(id), nats.RetryAttempts(0))
		if err != nil {
			return err
		}
		s.Lock()
		defer s.Unlock()
		if ack.Sequence <= last {
			s.reordered++
		}
		s.acknowledged[setElement+id], s.lastBegun = ack.Sequence, began
		count, last = count+1, ack.Sequence
		return nil
	}
}

// upload adds large values, which fill more than three segments.
func (s *set) upload(round int) {
	const window = 20
	for first := 0; first < 220; first += window {
		await("large values are acknowledged", func() error {
			var writers sync.WaitGroup
			var failures [window]error
			for i := range window {
				writers.Go(func() { failures[i] = s.addLarge(fmt.Sprint("upload-", round, "-", first+i)) })
			}
			writers.Wait()
			return errors.Join(failures[:]...)
		})
	}
}

func (s *set) addLarge(id string) error {
	value := setElement + id + strings.Repeat(".", 240_000)
	ack, err := s.js.Publish("SET", []byte(value), nats.MsgId(id))
	if err == nil {
		s.Lock()
		defer s.Unlock()
		s.acknowledged[value] = ack.Sequence
	}
	return err
}

func (s *set) awaitAcknowledgement() {
	since := time.Now()
	await("writes go on", func() error {
		s.Lock()
		defer s.Unlock()
		if s.lastBegun.Before(since) {
			return errors.New("none is acknowledged")
		}
		return nil
	})
}

// read gets each sequence from the leader.
func (s *set) read() map[uint64]string {
	var info *nats.StreamInfo
	await("the stream answers", func() (err error) {
		info, err = s.js.StreamInfo("SET")
		return err
	})
	values := map[uint64]string{}
	const window = 32
	for first := uint64(1); first <= info.State.LastSeq; first += window {
		await("messages are read", func() error {
			var readers sync.WaitGroup
			var failures [window]error
			for i := range uint64(window) {
				readers.Go(func() {
					message, err := s.js.GetMsg("SET", first+i)
					s.Lock()
					defer s.Unlock()
					if err == nil {
						values[first+i] = string(message.Data)
					} else if !errors.Is(err, nats.ErrMsgNotFound) {
						failures[i] = err
					}
				})
			}
			readers.Wait()
			return errors.Join(failures[:]...)
		})
	}
	return values
}

// check reads only the leader of a cluster that has not recovered.
func (s *set) check(recovered bool) {
	lost, doubled, agree := map[string]bool{}, map[string]bool{}, true
	var former map[uint64]string
	for _, replica := range s.cluster.servers[:s.config.Replicas] {
		if s.config.Replicas > 1 && recovered {
			s.cluster.elect(replica)
		}
		values, seen := s.read(), map[string]bool{}
		for value, sequence := range s.acknowledged {
			if values[sequence] != value {
				lost[value] = true
			}
		}
		for _, value := range values {
			if seen[value] {
				doubled[value] = true
			}
			seen[value] = true
		}
		agree, former = agree && (former == nil || maps.Equal(former, values)), values
	}
	s.cluster.report(len(lost)+len(doubled)+s.reordered == 0 && agree,
		"set: %d acknowledged, %d lost, %d doubled, %d reordered, replicas agree: %t",
		len(s.acknowledged), len(lost), len(doubled), s.reordered, agree)
}
