package main

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

func (r *run) checkMigration() {
	r.createStreams()
	for _, c := range r.consumers(func(c *consumer) bool { return !c.isLate() }) {
		c.work(r.origin)
		c.work(r.target)
		r.repeat(time.Second, c.sampleFloor)
	}
	live := slices.DeleteFunc(slices.Clone(r.streams), func(s *stream) bool { return !s.isPublishedTo() })
	for _, name := range []string{"EMPTIED", "SHORTENED", "DELETED", "RECREATED"} {
		r.addStream(kind{name: name})
	}
	r.fillStreams()
	var publishers []func()
	for _, s := range live {
		publishers = append(publishers, r.repeat(*pace, func() { s.publish(true) }))
	}

	wanted := r.origin.configs()
	r.complete("copy", r.faultsIn(firstCopy))
	r.origin.checkConfigs(wanted)
	former := map[string]int{}
	for _, name := range []string{"DELETED", "RECREATED"} {
		former[name] = r.target.info(name).State.Messages
	}
	r.changeOrigin()
	wanted = r.origin.configs()
	r.complete("copy", r.faultsIn(secondCopy))
	r.complete("status", nil, "--verify")
	r.checkSetAside(former)
	if *withFaults && r.seed%2 == 0 {
		r.checkAbort(wanted, live)
	}
	r.streamNamed("KV_leases").awaitExpiry(r.origin)
	r.mayBeOpen.Store(true)
	r.complete("switch", r.faultsIn(beforeFence, fencing, opening))
	r.reportDowntime(live)
	r.complete("switch", nil)
	if result := r.migrate("abort", nil); result.status != 1 {
		r.fail("abort after the switch: %v", result)
	}
	inParallel(r, publishers, func(stop func()) { stop() })
	r.target.checkConfigs(wanted)
	r.checkTarget()
}

func (r *run) createStreams() {
	for _, k := range r.catalog() {
		if s := r.addStream(k); s.isConsumed() {
			s.watchConsumers()
		}
	}
	inParallel(r, r.consumers(func(c *consumer) bool { return !c.wantsOnlyNew() }), (*consumer).create)
	// An interest stream drops what is consumed before its source has connected.
	must(r.eventually("the sources of MERGED", func() error {
		var info struct {
			Sources []struct{ Active time.Duration }
		}
		r.origin.insist("STREAM.INFO.MERGED", nil, &info)
		if len(info.Sources) < 2 || min(info.Sources[0].Active, info.Sources[1].Active) < 0 {
			return errors.New("they do not connect")
		}
		return nil
	}))
}

func (r *run) fillStreams() {
	inParallel(r, r.streams, (*stream).fill)
	r.fillObjects()
	inParallel(r, r.streams, func(s *stream) { s.awaitRest(r.origin) })
	inParallel(r, r.consumers((*consumer).wantsOnlyNew), (*consumer).create)
	messages, bytes := r.origin.usage()
	r.report("the origin, version %s, has %d messages of %d MB", r.origin.ConnectedServerVersion(), messages, bytes>>20)
}

func (s *side) usage() (messages, bytes int) {
	for _, name := range s.streamNames() {
		state := s.info(name).State
		messages, bytes = messages+state.Messages, bytes+state.Bytes
	}
	return messages, bytes
}

// checkAbort kills a switch during its fence, and expects abort to leave both sides as they were.
func (r *run) checkAbort(wanted configs, live []*stream) {
	r.mayBeOpen.Store(true)
	result := r.migrate("switch", []*fault{r.newFault(fencing, killCommand)})
	if result.hasPrinted(opening.line) {
		r.report("the kill came too late for an abort")
		return
	}
	if !result.hasPrinted(fencing.line) {
		must(fmt.Errorf("switch: %v", result))
	}
	r.mayBeOpen.Store(false)
	r.complete("abort", r.faultsIn(aborting))
	r.fenced.Store(nil)
	r.origin.checkConfigs(wanted)
	if left := r.target.streamNames(); len(left) > 0 {
		r.fail("abort has left %v at the target", left)
	}
	aborted := time.Now()
	r.awaitPubAcks(live, func(s *stream) bool { return s.lastAtOrigin.After(aborted) })
	r.complete("copy", nil)
}

func (r *run) awaitPubAcks(live []*stream, hasOne func(*stream) bool) {
	for _, s := range live {
		must(r.eventually(s.name, func() (err error) {
			record(func() {
				if !hasOne(s) {
					err = errors.New("its publisher gets no PubAck")
				}
			})
			return err
		}))
	}
}

func (r *run) reportDowntime(live []*stream) {
	r.awaitPubAcks(live, func(s *stream) bool { return !s.firstAtTarget.IsZero() })
	fenced := r.fenced.Load()
	if fenced == nil {
		must(errors.New("the switch has announced no fence"))
	}
	worst := slices.MaxFunc(live, func(a, b *stream) int { return a.firstAtTarget.Compare(b.firstAtTarget) })
	downtime := worst.firstAtTarget.Sub(*fenced)
	r.report("from the fence to the first PubAck at the target: %.2f s (%s, the worst)", downtime.Seconds(), worst.name)
	if *maxDowntime > 0 && downtime > *maxDowntime {
		r.fail("the downtime is over %v", *maxDowntime)
	}
}

func (r *run) checkTarget() {
	inParallel(r, r.streams, func(s *stream) {
		for i := 0; i < 3*keyCount && s.isPublishedTo(); i++ { // enough for the filtered consumers
			s.publish(true)
		}
	})
	inParallel(r, r.streams, func(s *stream) {
		s.awaitRest(r.target)
		s.checkRetries(s.audit())
	})
	r.checkObjects()
	for _, c := range r.consumers((*consumer).isLate) {
		if c.settings["pause_until"] != nil {
			r.target.insist("CONSUMER.PAUSE."+c.String(), nil, nil)
		}
		c.work(r.target)
	}
	inParallel(r, r.consumers(nil), (*consumer).checkDeliveries)
	inParallel(r, r.streams, func(s *stream) {
		if s.isConsumed() {
			s.awaitEmpty()
			if int(s.seenCreations.Load()) < len(s.consumers) {
				s.fail("the watch on %s has missed the checker's own consumers", s.name)
			}
		}
		s.reportFindings()
	})
	if r.failures.Load() == 0 {
		r.streamNamed("ADDED").checkAudit()
	}
}

func (s *stream) awaitEmpty() {
	s.expect(s.name, func() error {
		if left := s.target.info(s.name).State.Messages; left > 0 {
			return fmt.Errorf("it keeps %d messages that all consumers are done with", left)
		}
		return nil
	})
}
