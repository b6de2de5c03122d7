package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync/atomic"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
)

const (
	sleeperID  = "sleeper"
	queueLimit = 20
)

// fleetLimits has further keys of the mqtt block. With a small window, a stuck worker soon has no room.
func fleetLimits() (keys string) {
	if fleetHas("stuck-worker") {
		keys += ", max_ack_pending: 16"
	}
	if fleetHas("queue-limit") {
		keys += fmt.Sprint(", max_queued_messages: ", queueLimit)
	}
	return keys
}

// A shownSession is an element of /mqttz.
type shownSession struct {
	State          string
	Persistent     bool
	Connection     struct{ Server string }
	Subscriptions  []struct{ Filter string }
	Queue          struct{ Messages, Dropped int }
	Will           struct{ Topic string }
	LastDisconnect struct{ Reason string } `json:"last_disconnect"`
}

func (s shownSession) isStored() bool { return s.State != "" && s.State != "ended" }

// lookUp gives the zero value if there is no such session.
func (s *server) lookUp(clientID string) (found shownSession, err error) {
	answer, err := (&http.Client{Timeout: *patience}).Get("http://" + s.monitor + "/mqttz?client_id=" + clientID)
	if err != nil {
		return found, err
	}
	defer answer.Body.Close()
	var document struct {
		Sessions []shownSession
		Errors   []string
	}
	if err := json.NewDecoder(answer.Body).Decode(&document); err != nil {
		return found, fmt.Errorf("status %s: %w", answer.Status, err)
	}
	if len(document.Errors) > 0 || len(document.Sessions) > 1 {
		return found, fmt.Errorf("%s shows %+v", s.tag, document)
	}
	return append(document.Sessions, found)[0], nil
}

// lookUpAny may fail during a fault, but must not deny a persistent session without an error.
func (f *fleet) lookUpAny() {
	d, s, hasSession := f.devices[rand.IntN(len(f.devices))], f.anyServer(), false
	d.locked(func() { hasSession = d.hasSession })
	if shown, err := s.lookUp(d.id); err != nil {
		f.note("  lookup of %s: %v", d.id, err)
		f.count("lookups-failed", 1)
	} else if f.count("lookups", 1); hasSession && !shown.Persistent {
		f.fault("%s shows the persistent session of %s as %+v", s.tag, d.id, shown)
	}
}

func (f *fleet) awaitLookups(devices []*device) {
	for _, d := range devices {
		s := f.anyServer()
		f.expect(s.tag+" shows the true session of "+d.id, func() error {
			shown, err := s.lookUp(d.id)
			if err == nil && !d.matches(shown) {
				return fmt.Errorf("it shows %+v", shown)
			}
			return err
		})
	}
}

func (d *device) matches(shown shownSession) bool {
	d.lock.Lock()
	defer d.lock.Unlock()
	switch {
	case d.isAbsent && !d.isPersistent:
		return !shown.isStored()
	case shown.Persistent != d.isPersistent || len(shown.Subscriptions) != 1 || shown.Subscriptions[0].Filter != d.commands():
		return false
	case d.isAbsent:
		return shown.State == "absent" && shown.Will.Topic == "" && shown.LastDisconnect.Reason != ""
	}
	return shown.State == "connected" && d.uplink.isUp() && shown.Connection.Server == d.uplink.server.name && shown.Will.Topic == d.topic()
}

// openSession subscribes a persistent session to the jobs. It returns nil if the round has failed.
func (f *fleet) openSession(clientID string) (u *uplink) {
	f.expect(clientID+" can subscribe", func() (err error) {
		options := fleetOptions(clientID, false).SetWill("wills/"+clientID, "gone", 1, true)
		if u, err = openUplink(f.anyServer(), options.SetDefaultPublishHandler(func(mqtt.Client, mqtt.Message) {})); err != nil {
			return err
		}
		return u.subscribe(jobsTopic, 1)
	})
	return u
}

// prepareDeletion opens a session, connected or absent, that an operator tries to delete from the midst of a fault on.
func (f *fleet) prepareDeletion() (begin, await func()) {
	id, deleted := fmt.Sprint("doomed-", f.choices.Uint32()), make(chan struct{})
	u := f.openSession(id)
	if f.choices.IntN(2) == 0 {
		u.cut()
	}
	begin = func() {
		go func() {
			defer close(deleted)
			f.expect(id+" can be deleted", func() error { return f.deleteSession(id) })
		}()
	}
	return begin, func() {
		select {
		case <-deleted:
		case <-f.ctx.Done():
		}
		f.expect(id+" is gone, and its will published", func() error {
			shown, err := f.anyServer().lookUp(id)
			if u.isUp() || shown.isStored() {
				return fmt.Errorf("it is shown as %+v, and connected: %v", shown, u.isUp())
			}
			_, noWill := readRetained(f.anyServer(), "wills/"+id, 1)
			return errors.Join(err, noWill)
		})
		f.count("deletions", 1)
	}
}

func (f *fleet) deleteSession(clientID string) error {
	admin, err := dial(f.verdict, f.anyServer(), fleetAccount)
	if err != nil {
		return err
	}
	defer admin.Close()
	err = admin.ask(jsonRequest("$MQTT.API.SESSION.DELETE", object{"client_id": clientID}), throughAPI, nil)
	f.note("  deletion of %s: %v", clientID, err)
	if refused, ok := errors.AsType[*refusal](err); ok && refused.Description == "session not found" { // an earlier try has worked
		return nil
	}
	return err
}

// leaveSleeper leaves a session behind that is owed all jobs.
func (f *fleet) leaveSleeper() {
	if u := f.openSession(sleeperID); u != nil {
		u.leave()
	}
}

// wakeSleeper expects a full queue and a count of the drops, once no more jobs come.
func (f *fleet) wakeSleeper() {
	f.expect("the queue of the absent session is at its limit", func() error {
		shown, err := f.anyServer().lookUp(sleeperID)
		if err == nil && (shown.Queue.Messages != queueLimit || shown.Queue.Dropped == 0) {
			return fmt.Errorf("it is %+v", shown.Queue)
		}
		if err == nil {
			f.count("dropped", shown.Queue.Dropped)
		}
		return err
	})
	var received atomic.Int64
	var u *uplink
	f.expect("the absent session gets its queue", func() (err error) {
		if !u.isUp() {
			count := func(mqtt.Client, mqtt.Message) { received.Add(1) }
			u, err = openUplink(f.anyServer(), fleetOptions(sleeperID, false).SetDefaultPublishHandler(count))
			sleep(f.ctx, 500*time.Millisecond) // for messages beyond the limit
		}
		if err == nil && received.Load() != queueLimit {
			return fmt.Errorf("it got %d messages", received.Load())
		}
		return err
	})
}
