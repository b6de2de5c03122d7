package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
)

type plantOperation struct {
	run func(*plant)
	// isQuiet operations make their own traffic.
	isQuiet, changesLeaders bool
}

var plantOperations = map[string]plantOperation{
	"purge":        {run: (*plant).purge},
	"limit":        {run: (*plant).limit},
	"transform":    {run: editing(object{"subject_transform": object{"src": "commands.>", "dest": "renamed.>"}})},
	"subjects":     {run: editing(object{"subjects": []string{"other.>", "commands.*.*"}})},
	"retention":    {run: editing(object{"retention": "interest"})},
	"restore":      {run: (*plant).restore, isQuiet: true},
	"source":       {run: (*plant).source},
	"message-id":   {run: (*plant).repeatIDs, isQuiet: true},
	"expire":       {run: (*plant).expire, isQuiet: true},
	"full":         {run: (*plant).fill, isQuiet: true},
	"full-reports": {run: (*plant).fillReports, isQuiet: true},
	"oversized":    {run: (*plant).sendOversized, isQuiet: true},
	"stepdown":     {run: (*plant).stepDown, changesLeaders: true},
	"move":         {run: (*plant).move, changesLeaders: true},
	"crash":        {run: (*plant).crash, changesLeaders: true},
}

// update gives a stream its first configuration with these changes.
func (p *plant) update(name string, changes object) {
	p.note("  %s gets %v", name, changes)
	p.app.insist("STREAM.UPDATE."+name, with(with(object{"name": name, "num_replicas": *replicas, "allow_direct": true}, plantStreams[name]), changes), nil)
}

func (p *plant) purge() {
	for range 5 {
		p.store(3)
		p.app.insist("STREAM.PURGE.COMMANDS", pick(p.choices, nil, object{"keep": 1}, object{"filter": "commands.*.qos2"}), nil)
	}
}

func (p *plant) limit() {
	p.update("COMMANDS", pick(p.choices, object{"max_msgs_per_subject": 1}, object{"max_msgs": 3}))
	p.store(50)
	p.update("COMMANDS", nil)
}

// editing changes COMMANDS, and takes the change back.
func editing(changes object) func(*plant) {
	return func(p *plant) {
		for _, step := range []object{changes, nil} {
			p.update("COMMANDS", step)
			p.store(3)
		}
	}
}

// restore takes any backup so far, so the stream uses sequences again.
func (p *plant) restore() {
	p.amidTraffic(true, func() {
		p.backups = append(p.backups, must(p.app.backUp("COMMANDS", unlimited)))
		p.store(5)
	})
	p.store(5)
	begin := now()
	succeed(p.app.api("STREAM.DELETE.COMMANDS", nil, nil))
	for _, l := range p.devices[:len(p.devices)-1] {
		if isCluster() && begin.age() >= deletionTimeout { // a slow replica may still take commands
			break
		}
		number := l.nextNumber()
		l.locked(func() { l.debts[number] = map[bool]debt{true: forbidden, false: owedLoosely}[l.subscriber().isAway] })
		succeed(p.app.PublishMsg(l.message(number, nil)))
	}
	b := pick(p.choices, p.backups...)
	await("COMMANDS is restored", func() error { return p.app.restore("COMMANDS", b, func() {}) })
}

func (p *plant) source() {
	before := p.app.state("AUDIT").Last
	p.update("AUDIT", object{"sources": []object{{"name": "COMMANDS"}}})
	p.app.addStream("MIRROR", object{"mirror": object{"name": "COMMANDS"}})
	p.store(5)
	last := p.app.state("COMMANDS").Last
	await("the copies have the commands", func() error {
		sourced := p.app.try(apiRequest("STREAM.MSG.GET.AUDIT", object{"seq": before + 1, "next_by_subj": "commands.>"}), nil)
		return errors.Join(sourced, unless(p.app.state("MIRROR").Last >= last, "the mirror is behind"))
	})
	p.update("AUDIT", nil)
	succeed(p.app.api("STREAM.DELETE.MIRROR", nil, nil))
}

// repeatIDs uses each ID in two streams, and twice in each.
func (p *plant) repeatIDs() {
	for _, device := range p.devices[:len(p.devices)-1] {
		header := nats.Header{nats.MsgIdHdr: {nats.NewInbox()}}
		for _, l := range []*ledger{device, p.auditor()} {
			number := l.nextNumber()
			await("a command is a duplicate", func() error {
				var ack struct{ Duplicate bool }
				return errors.Join(p.publish(l, number, header)(&ack), unless(ack.Duplicate, "it is not"))
			})
			l.locked(func() { l.debts[number] = owed })
		}
	}
}

func (p *plant) expire() {
	unlessAway := func(_ error, isAway bool) debt { return map[bool]debt{true: forbidden, false: optional}[isAway] }
	p.command(2, nats.Header{"Nats-TTL": {"1s"}}, unlessAway)
	if p.choices.IntN(2) == 0 {
		p.update("COMMANDS", object{"max_age": time.Second})
		defer p.update("COMMANDS", nil)
		p.command(2, nil, unlessAway)
	}
	sleep(p.ctx, 2*time.Second) // MQTT counts whole seconds
}

func (p *plant) fill() {
	p.update("COMMANDS", object{"max_msgs": p.app.state("COMMANDS").Messages + 5, "discard": "new"})
	stored := p.command(5, nil, func(answer error, isAway bool) debt {
		if hasCode(answer, codeStoreFailed) && !isAway {
			return owedLoosely
		}
		return owedIfStored(answer, isAway)
	})
	demand(stored < 5*len(p.devices), "a full stream takes all commands")
	p.update("COMMANDS", nil)
}

// fillReports leaves room for less than one sensor sends. Each must get the reason code, or be closed and try again.
func (p *plant) fillReports() {
	const quotaExceeded = 0x97
	p.update("REPORTS", object{"max_msgs": p.app.state("REPORTS").Messages + qosWindow/2, "discard": "new"})
	sent, connections := map[*ledger]int{}, map[*ledger]int{}
	for _, l := range p.sensors {
		l.locked(func() { sent[l], connections[l] = l.sent, l.publisher().connections })
	}
	p.allowReports(qosWindow)
	for _, l := range p.sensors {
		l.await("is refused", func() bool {
			for number, code := range l.refusals {
				demand(number < sent[l] || code == quotaExceeded, "report %d of %s gets the code %x", number, l.topic, code)
			}
			hasReasonCode := l.level == 5 && l.qos == 1 // a PUBCOMP has none
			return l.isAnswered() || !hasReasonCode && l.publisher().connections > connections[l]+2
		})
	}
	p.checkReports()
	p.update("REPORTS", nil)
}

const maxReportSize = 1000

// sendOversized has the sensors of MQTT 3.1.1 send a report that never fits, amid others.
func (p *plant) sendOversized() {
	p.update("REPORTS", object{"max_msg_size": maxReportSize})
	for _, l := range p.sensors {
		number := p.choices.IntN(qosWindow)
		l.locked(func() { l.oversized[l.sent+number] = l.level == 4 })
	}
	p.allowReports(qosWindow)
	p.awaitReports()
	p.update("REPORTS", nil)
}

func (p *plant) stepDown() {
	streams := []string{"COMMANDS", "REPORTS", "$MQTT_msgs"}
	for _, i := range p.choices.Perm(len(streams)) {
		p.app.insist("STREAM.LEADER.STEPDOWN."+streams[i], nil, nil)
		p.awaitGroup(streams[i], *replicas, "")
		p.store(3)
	}
}

// move takes both streams to one replica, to a certain server, and back. One update cannot both move and scale.
func (p *plant) move() {
	tag := pick(p.choices, p.servers...).tag
	for _, step := range []struct {
		count int
		tag   string
	}{{1, ""}, {1, tag}, {1, ""}, {*replicas, ""}} {
		changes := object{"num_replicas": step.count}
		if step.tag != "" {
			changes["placement"] = object{"tags": []string{step.tag}}
		}
		streams := []string{"COMMANDS", "REPORTS"}
		each(streams, func(name string) { p.update(name, changes) })
		each(streams, func(name string) { p.awaitGroup(name, step.count, step.tag) })
		p.store(3)
	}
}

// awaitGroup takes any leader if none is named.
func (p *plant) awaitGroup(stream string, count int, leader string) {
	await(fmt.Sprint(stream, " has ", count, " current replicas"), func() error {
		var info streamInfo
		if err := p.app.try(apiRequest("STREAM.INFO."+stream, nil), &info); err != nil {
			return err
		}
		return unless(info.isSettled(count) && (leader == "" || leader == info.Cluster.Leader), "%+v", info.Cluster)
	})
}

func (p *plant) crash() {
	p.store(3)
	s := pick(p.choices, p.servers...)
	p.note("  %s crashes", s.tag)
	s.crash()
	p.startAll()
}
