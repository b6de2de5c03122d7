package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
)

// A presence is the first word of a status. The second is the number of the device's connection.
type presence string

const (
	online  presence = "online"  // the birth message
	offline presence = "offline" // the will
	parting presence = "parting" // the last message before a DISCONNECT
)

// A device retains its status, and reconnects to any server until it dies or leaves.
type device struct {
	fleet                 *fleet
	id                    string
	isPersistent, hasJobs bool

	lock       sync.Mutex
	uplink     *uplink
	attempt    int
	hasSession bool
	// wanted is what it publishes on each connection, and status what must be retained.
	wanted, status presence
	isAbsent       bool
	// excused are wills that MQTT allows while it is absent, although they are not its status.
	excused []string
}

func (d *device) topic() string             { return "status/" + d.id }
func (d *device) commands() string          { return "commands/" + d.id + "/#" }
func (d *device) payload(p presence) string { return fmt.Sprint(p, " ", d.attempt) }

func (d *device) locked(change func()) {
	d.lock.Lock()
	defer d.lock.Unlock()
	change()
}

func (d *device) step() {
	d.lock.Lock()
	defer d.lock.Unlock()
	if d.isAbsent || !d.uplink.isUp() && !d.connect() {
		return
	}
	if d.status != d.wanted {
		err := d.uplink.await(d.uplink.Publish(d.topic(), 1, true, d.payload(d.wanted)))
		d.fleet.note("  %s says %q: %v", d.id, d.payload(d.wanted), err)
		if err == nil {
			d.status = d.wanted
		}
	} else if d.hasJobs && d.status == online && rand.IntN(2) == 0 { // a refused job would end the connection before a DISCONNECT
		d.fleet.submitJob(d.uplink)
	}
}

func (d *device) connect() bool {
	d.attempt++
	d.status = offline
	s := d.fleet.anyServer()
	var err error
	d.uplink, err = openUplink(s, fleetOptions(d.id, !d.isPersistent).SetWill(d.topic(), d.payload(offline), 1, true))
	d.fleet.note("  %s makes connection %d to %s: %v", d.id, d.attempt, s.tag, err)
	if err != nil { // the server may yet accept this CONNECT, after a later one
		d.excused = append(d.excused, d.payload(offline))
		return false
	}
	d.fleet.count("connections", 1)
	if d.hasSession && !d.uplink.isResumed {
		d.fleet.fault("%s has lost its session", d.id)
	}
	if !d.hasSession && d.uplink.subscribe(d.commands(), 1) != nil {
		return false
	}
	d.hasSession = d.isPersistent
	return true
}

func (d *device) abandon(s *server) {
	d.lock.Lock()
	defer d.lock.Unlock()
	if d.uplink.isUp() && d.uplink.server == s {
		d.uplink.cut()
	}
}

// vanish lets it leave if it has said so, and die otherwise. A DISCONNECT to the victim of a fault may be lost.
func (d *device) vanish(victim *server) {
	d.lock.Lock()
	defer d.lock.Unlock()
	d.isAbsent = true
	if d.status == parting && d.uplink.isUp() {
		if d.uplink.server == victim {
			d.excused = append(d.excused, d.payload(offline))
		}
		d.uplink.leave()
		d.fleet.count("departures", 1)
	} else {
		d.uplink.cut()
		d.status = offline
		d.fleet.count("deaths", 1)
	}
	d.fleet.note("  %s is gone as %q", d.id, d.payload(d.status))
}

func (d *device) checkStatus(retained string) error {
	d.lock.Lock()
	defer d.lock.Unlock()
	isTrue := retained == d.payload(d.status)
	switch {
	case !d.isAbsent && (!d.uplink.isUp() || d.status != d.wanted):
		return fmt.Errorf("%s is not connected", d.id)
	case !d.isAbsent, d.status == offline: // its connections overlap, so any of them may have been the last to say so
		isTrue = strings.HasPrefix(retained, string(d.status))
	default:
		isTrue = isTrue || slices.Contains(d.excused, retained)
	}
	if !isTrue {
		return fmt.Errorf("%s is %q, but retained as %q", d.id, d.payload(d.status), retained)
	}
	return nil
}
