package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"
)

// passSummary is what a server logs when it has gone through its declarations.
const passSummary = "Declared streams and consumers: "

// holdingStream runs an operation on the whole server that also changes its stream, and then withdraws the declaration.
func holdingStream(run func(turn) error) func(turn) error {
	return func(t turn) error {
		t.turnLock.Lock()
		defer t.turnLock.Unlock()
		if t.isInDoubt.Load() { // a late change could undo what the server creates
			return errNoAnswer
		}
		err := run(t)
		t.declared = nil
		t.configure(t.accounts())
		t.audit()
		return err
	}
}

// declare has the next reloads declare the stream and its consumers, with these changes.
func (t turn) declare(ofStream, ofConsumers object) {
	consumers := []object{}
	for _, c := range t.consumers {
		consumers = append(consumers, with(consumerConfig(c.name), ofConsumers))
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	stream := with(with(t.config(), ofStream), object{"consumers": consumers})
	t.require("write a declaration", encoder.Encode(object{"streams": []object{stream}}))
	t.declared = map[string]string{t.admin.account: strings.TrimSpace(text.String())}
}

// awaitPass runs a trigger, and expects a summary that begins with the text.
func (t turn) awaitPass(trigger func() error, summary string) {
	s := t.servers[0]
	before, err := s.log()
	if err = errors.Join(err, trigger()); err == nil {
		err = s.awaitLog(len(before), passSummary+summary, *patience)
	}
	t.require("apply the declaration of "+t.name, err)
}

func (t turn) reloadUnderLoad() error {
	defer inBackground(t.ctx, t.surge)()
	return errors.Join(t.writeAccounts(t.accounts()), t.servers[0].reload())
}

// declareOtherwise declares limits and filters that would lose messages if the server applied them.
func (t turn) declareOtherwise() error {
	t.declare(object{"max_msgs": 1}, object{"filter_subject": t.subject(filteredKey)})
	t.awaitPass(t.reloadUnderLoad, fmt.Sprintf("0 created, 0 as declared, %d different", 1+len(t.consumers)))
	return nil
}

func (t turn) deleteDeclared() error { return t.deleteAmidReloads(t.reloadUnderLoad) }

func (t turn) deleteDeclaredBeforePlugin() error {
	return t.deleteAmidReloads(func() error { return t.reloadPluginOf(t.servers[0]) })
}

// deleteAmidReloads lets deletions race with a reload. The trigger must then bring back the stream and its consumers.
func (t turn) deleteAmidReloads(trigger func() error) error {
	t.declare(nil, nil)
	loss := t.beginRemoval("deletion of a declared stream", everything)
	stop := inBackground(t.ctx, every(pick[time.Duration](t.choices, 1, 20)*time.Millisecond, func() { t.delete() }))
	t.awaitPass(t.reloadUnderLoad, "")
	stop()
	t.delete()
	if t.isInDoubt.Load() { // a late deletion could hit the stream that the server creates
		t.endRemoval(loss, unlimited)
		t.startOver()
		return errNoAnswer
	}
	t.awaitPass(trigger, fmt.Sprintf("%d created", 1+len(t.consumers)))
	for _, c := range t.consumers {
		t.require("find the declared "+c.String(), t.admin.api(c.subject("INFO"), nil, nil))
	}
	t.endRemoval(loss, 0)
	if isCluster() {
		t.awaitReplicas(*replicas)
	}
	if t.copy != nil && t.copy.role == mirror { // a mirror does not follow a new origin
		t.copy.recreate(0)
	}
	return nil
}

// restoreDeclared reloads in the middle of a restore, which must succeed whole.
func (t turn) restoreDeclared() error {
	t.declare(nil, nil)
	t.duringUpload = func() { t.awaitPass(t.reloadUnderLoad, "") }
	return t.restore()
}
