package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
)

func (t turn) deleteStream() error {
	t.recreate(t.pauseLength())
	return nil
}

// nearTheEnd is at least 2, because a purge takes lower sequences for none.
func (t turn) nearTheEnd() (int, error) {
	info, err := t.info()
	return max(2, info.State.Last+pick(t.choices, -200, -20, -1, 0, 0, 5)), err
}

// remove sends a request that removes the matching messages, except for maxSurvivors of them.
func (t turn) remove(verb string, request object, matches func(*publish) bool, maxSurvivors int) error {
	r := t.beginRemoval(fmt.Sprint(verb, " ", request), matches)
	t.note("  %s of %s", r.cause, t.name)
	err := t.changeUnderLoad("STREAM."+verb+"."+t.name, request)
	if err != nil {
		maxSurvivors = unlimited
	}
	t.endRemoval(r, maxSurvivors)
	return err
}

func (t turn) purge() error {
	t.fill()
	request, matches := object{}, everything
	switch t.choices.IntN(5) {
	case 0:
		const kept = 10
		return t.remove("PURGE", object{"keep": kept}, everything, kept)
	case 1:
		sequence, err := t.nearTheEnd()
		if err != nil {
			return err
		}
		return t.remove("PURGE", object{"seq": sequence}, func(p *publish) bool { return p.sequence < sequence }, 0)
	case 2:
		subject := t.subject(filteredKey)
		request, matches = object{"filter": subject}, func(p *publish) bool { return p.subject == subject }
	}
	err := t.remove("PURGE", request, matches, 0)
	if err == nil && !t.isBucket() && !t.isInDoubt.Load() { // nothing else removes the new first messages
		t.audit(t.checkFreshStart(matches))
	}
	return err
}

func (t turn) deleteMessage(options object) error {
	sequence, err := t.nearTheEnd()
	if err != nil {
		return err
	}
	matches := func(p *publish) bool { return p.sequence == sequence || p.sequence == 0 }
	return t.remove("MSG.DELETE", with(options, object{"seq": sequence}), matches, 0)
}

func (t turn) seal() error {
	err := t.update(object{"sealed": true})
	if err == nil {
		late := t.publish(acknowledged)
		t.pause()
		t.audit(func(contents) error {
			if late[0].outcome == stored {
				return fmt.Errorf("%v came after the seal", late[0])
			}
			return nil
		})
	}
	t.recreate(0)
	return err
}

func (t turn) updateBriefly(changes object) error {
	err := t.update(changes)
	t.pause()
	t.resetConfig()
	return err
}

func (t turn) narrowSubjects() error {
	return t.updateBriefly(object{"subjects": []string{pick(t.choices, "elsewhere."+t.name, t.subject(filteredKey))}})
}

// editSource gives the source another filter that matches the same messages, so none may be lost or copied twice.
func (t turn) editSource() error {
	edited := with(t.config()["sources"].([]object)[0], object{"filter_subject": t.originName + pick(t.choices, ".>", ".k.>")})
	return t.updateBriefly(object{"sources": []object{edited}})
}

// overlapSubjects alternates between two sets of subjects that both match all publishes, so none may be dropped.
func (t turn) overlapSubjects() error {
	subjects := []string{t.subject("*")}
	for i := range 200 {
		subjects = append(subjects, fmt.Sprint(t.name, ".unused", i))
	}
	during := fromNow()
	before, err := t.info()
	first, hasBegun := t.probe()
	for range 2 {
		err = errors.Join(err, t.update(object{"subjects": subjects}))
		t.resetConfig()
	}
	last, hasEnded := t.probe()
	if err != nil || !hasBegun || !hasEnded || !t.wasUndisturbed(before, during) {
		return err
	}
	t.record(func() {
		for _, p := range t.publishes[first.id:last.id] {
			if errors.Is(p.problem, nats.ErrNoResponders) {
				t.fault("%s: an update of the subjects dropped %v", t.name, p)
				return
			}
			// The next audit must find it, unless large messages may have filled the queue: that drops what it cannot refuse.
			if p.reply == wantsNothing && p.outcome == unknown && !hasLargeMessages() {
				p.outcome, p.confirmed = stored, now()
			}
		}
	})
	return nil
}

// wasUndisturbed says whether the stream has had one leader and no outage since it gave that info.
func (t turn) wasUndisturbed(before streamInfo, during period) bool {
	after, err := t.info()
	return err == nil && after.Cluster.leadership == before.Cluster.leadership &&
		!t.isInDoubt.Load() && !t.hadOutage(t.admin.account, during)
}

func (t turn) lowerLimits() error {
	t.fill()
	choices := []object{{"max_msgs": 5}, {"max_bytes": 2000}, {"max_msgs_per_subject": 1}, {"discard": "new", "max_msgs": 20}}
	if t.isPublishedTo() {
		choices = append(choices, object{"max_msg_size": 150}, object{"duplicate_window": shortWindow},
			object{"max_age": 2 * shortWindow, "duplicate_window": shortWindow})
	}
	limits := pick(t.choices, choices...)
	if limits["duplicate_window"] != nil {
		t.record(func() { t.minWindow = shortWindow })
	}
	if limits["discard"] != nil || limits["max_msg_size"] != nil || limits["duplicate_window"] != nil && limits["max_age"] == nil {
		return t.updateBriefly(limits) // these remove nothing
	}
	r := t.beginRemoval(fmt.Sprint("limit ", limits), everything)
	err := t.updateBriefly(limits)
	maxSurvivors, isCounted := limits["max_msgs"].(int)
	if err != nil || !isCounted {
		maxSurvivors = unlimited
	}
	t.endRemoval(r, maxSurvivors)
	return err
}

func (t turn) switchFeatures() error {
	choices := []object{{"allow_direct": false}, {"compression": "s2"}}
	if t.isPublishedTo() {
		choices = append(choices, object{"no_ack": true},
			object{"republish": object{"src": t.name + ".>", "dest": "again." + t.name + ".>"}})
	}
	if t.settings["allow_atomic"] != nil {
		choices = append(choices, object{"allow_atomic": false, "allow_batched": false})
	}
	if t.hasArchive() {
		choices = append(choices, object{"metadata": nil})
	}
	if t.role == source {
		choices = append(choices, object{"sources": nil})
	}
	features := pick(t.choices, choices...)
	if _, ok := features["sources"]; ok {
		defer t.noteResumption()
	}
	if features["no_ack"] != nil {
		silence := fromNow()
		t.record(func() { t.silences = append(t.silences, &silence) })
		defer t.record(func() { silence.end = t.endOfEffects() })
	}
	return t.updateBriefly(features)
}

func (t turn) switchRetention() error {
	if t.isInterest() {
		return t.updateBriefly(object{"retention": "limits"})
	}
	t.fill()
	defer t.endRemoval(t.beginRemoval("interest retention", t.mayBeConsumed), unlimited)
	defer t.resetConfig()
	err := t.update(object{"retention": "interest"})
	if err == nil && !t.hasConsumers() && t.isPublishedTo() && !t.feedsMQTT() {
		t.expectOnly("")
	}
	t.pause()
	return err
}

func (t turn) expectOnly(subject string) {
	if !t.isInDoubt.Load() {
		t.eventually("drops what no consumer wants", checkOnly(subject))
	}
}

// collide sends requests that contradict each other at the same time. Each must be answered.
func (t turn) collide() error {
	type request struct {
		subject string
		body    object
	}
	choices := []request{
		{"STREAM.DELETE." + t.name, nil},
		{"STREAM.CREATE." + t.name, t.config()},
		{"STREAM.PURGE." + t.name, object{"keep": 1}},
		{"STREAM.UPDATE." + t.name, with(t.config(), object{"max_msgs": 5})},
		{"STREAM.MSG.DELETE." + t.name, object{"seq": 1}},
		{"STREAM.SNAPSHOT." + t.name, object{"deliver_subject": nats.NewInbox()}},
	}
	for _, c := range t.consumers {
		defer c.suspend(&c.mayRepeatUntil)()
		choices = append(choices, request{c.subject("DELETE"), nil}, request{c.subject("CREATE"), c.request(nil)})
	}
	t.fill()
	defer t.endRemoval(t.beginRemoval("collision", everything), unlimited)
	stopSurge := inBackground(t.ctx, t.surge)
	results := make(chan error)
	const requestCount = 5
	for range requestCount {
		sleep(t.ctx, time.Duration(t.choices.IntN(2))*time.Millisecond)
		r := pick(t.choices, choices...)
		go func() { results <- t.change(r.subject, r.body) }()
	}
	for range requestCount {
		<-results // refusals are expected, and are in the diary
	}
	stopSurge()
	t.recreate(0)
	return nil
}
