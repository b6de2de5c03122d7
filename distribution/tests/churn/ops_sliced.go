package main

import (
	"fmt"
	"slices"
	"strconv"
	"sync"

	"github.com/nats-io/nats.go"
)

// slicedKeys is enough for a search or a rollup to take several rounds of a shard.
const slicedKeys = 40_000

// sliced has searches and a rollup of a large stream meet a disturbance. Without one, the stream is deleted under them.
func sliced(disturb func(turn) error) func(turn) error {
	return func(t turn) error {
		name := fmt.Sprint("SLICED", t.choices.Uint32())
		remove := func() error {
			if err := t.admin.api("STREAM.DELETE."+name, nil, nil); !hasCode(err, codeStreamNotFound) {
				return err
			}
			return nil
		}
		defer t.expect(name+" can be deleted", remove)
		if err := t.fillKeys(name); err != nil {
			return err
		}
		var requests sync.WaitGroup
		defer requests.Wait()
		for range 20 {
			requests.Go(func() { t.getLastKey(name) })
		}
		var rollupError error
		requests.Go(func() {
			rollupError = t.admin.ask(&nats.Msg{Subject: name + ".k.*", Header: nats.Header{nats.MsgRollup: {nats.MsgRollupSubject}}}, toLeader, nil)
		})
		t.pause()
		if disturb == nil {
			return remove()
		}
		err := disturb(t)
		requests.Wait()
		t.expect(name+" answers", func() error {
			count, err := t.countKeys(name)
			if err == nil && count != 2 && (rollupError == nil || count != slicedKeys+1) {
				t.fault("%s has %d messages after a rollup that ended with: %v", name, count, rollupError)
			}
			return err
		})
		return err
	}
}

// fillKeys ends with another subject, so that the last key is not the last message.
func (t turn) fillKeys(name string) error {
	config := object{"name": name, "subjects": []string{name + ".>"}, "num_replicas": *replicas, "allow_direct": true, "allow_rollup_hdrs": true}
	err := t.admin.api("STREAM.CREATE."+name, config, nil)
	for key := 1; key <= slicedKeys && err == nil; key++ {
		if message := nats.NewMsg(fmt.Sprint(name, ".k.", key)); key%2000 == 0 {
			err = t.admin.ask(message, toLeader, nil)
		} else {
			err = t.admin.PublishMsg(message)
		}
	}
	if err != nil {
		return err
	}
	return t.admin.ask(&nats.Msg{Subject: name + ".end", Header: nats.Header{nats.ExpectedLastSeqHdr: {strconv.Itoa(slicedKeys)}}}, toLeader, nil)
}

func (t turn) countKeys(name string) (int, error) {
	var info struct {
		State   struct{ Messages int }
		Cluster struct{ Leader string }
	}
	err := t.admin.api("STREAM.INFO."+name, nil, &info)
	if err == nil && isCluster() && info.Cluster.Leader == "" {
		err = fmt.Errorf("%s has no leader", name)
	}
	return info.State.Messages, err
}

// getLastKey must find the last key or the rollup, if the stream answers at all.
func (t turn) getLastKey(name string) {
	found, end, err := t.admin.fetch(apiRequest("DIRECT.GET."+name, object{"last_by_subj": name + ".k.*"}), 1)
	switch {
	case err != nil:
		t.note("  get from %s: %v", name, err)
	case end != nil:
		if statusOf(end) == "404" {
			t.fault("a get finds no key in %s", name)
		}
	case !slices.Contains([]string{strconv.Itoa(slicedKeys), strconv.Itoa(slicedKeys + 2)}, found[0].Header.Get(nats.JSSequence)):
		t.fault("the last key of %s is %v", name, found[0].Header)
	}
}
