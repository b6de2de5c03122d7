package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
)

const (
	jobsTopic  = "jobs"
	sharedJobs = "$share/workers/" + jobsTopic
)

// A job is a QoS 1 message for the shared subscription. The historyLock guards it.
type job struct {
	reading
	isDone, isAtStuckWorker bool
}

func (f *fleet) submitJob(u *uplink) {
	j, id := &job{reading: reading{sent: never}}, 0
	f.record(func() { id, f.jobs = len(f.jobs), append(f.jobs, j) })
	sent := reading{now(), u.Publish(jobsTopic, 1, false, strconv.Itoa(id))}
	f.record(func() { j.reading = sent })
}

// A worker is a member of the shared subscription. One goroutine at a time uses it.
type worker struct {
	fleet                             *fleet
	id                                string
	isPersistent, isStuck, hasSession bool
	uplink                            *uplink
}

func (w *worker) connect() (err error) {
	if w.uplink.isUp() {
		return nil
	}
	s := w.fleet.anyServer()
	defer func() { w.fleet.note("  %s connects to %s: %v", w.id, s.tag, err) }()
	options := fleetOptions(w.id, !w.isPersistent).SetAutoAckDisabled(w.isStuck).SetDefaultPublishHandler(w.receive)
	if w.uplink, err = openUplink(s, options); err != nil {
		return err
	}
	if !w.hasSession {
		err = w.uplink.subscribe(sharedJobs, 1)
		w.hasSession = w.isPersistent && err == nil
	} else if !w.uplink.isResumed {
		w.fleet.fault("%s has lost its session", w.id)
	}
	return err
}

func (w *worker) receive(_ mqtt.Client, message mqtt.Message) {
	id, err := strconv.Atoi(string(message.Payload()))
	if w.fleet.require("read a job", err) {
		w.fleet.record(func() {
			j := w.fleet.jobs[id]
			j.isDone, j.isAtStuckWorker = j.isDone || !w.isStuck, w.isStuck
		})
		w.fleet.count(map[bool]string{false: "jobs", true: "jobs-stuck"}[w.isStuck], 1)
	}
}

// start returns once the worker has subscribed.
func (w *worker) start() (stop func()) {
	w.fleet.expect(w.id+" can subscribe", w.connect)
	return inBackground(w.fleet.ctx, func(ctx context.Context) {
		for sleep(ctx, 300*time.Millisecond) {
			_ = w.connect() // the diary has the error
		}
		w.uplink.cut()
	})
}

// awaitJobs waits for all jobs that are acknowledged by now, and for a new one.
func (f *fleet) awaitJobs(mayBeStuck bool) {
	begin := now()
	f.expect("every acknowledged job arrives", func() error {
		return f.judge(func() error {
			var missing []error
			hasNew := false
			for id, j := range f.jobs {
				hasNew = hasNew || j.isDone && j.sent > begin
				if j.sent < begin && j.isAcknowledged() && !j.isDone && !(mayBeStuck && j.isAtStuckWorker) {
					missing = append(missing, fmt.Errorf("job %d of %v is missing", id, j.sent))
				}
			}
			if !hasNew {
				missing = append(missing, fmt.Errorf("no job has arrived that is newer than %v", begin))
			}
			return firstOf(missing)
		})
	})
}

// firstOf shortens a list of errors, in which nil stands for none.
func firstOf(all []error) error {
	all = slices.DeleteFunc(all, func(err error) bool { return err == nil })
	if len(all) > 1 {
		return fmt.Errorf("%w, and %d more", all[0], len(all)-1)
	}
	return errors.Join(all...)
}
