package main

import (
	"errors"
	"time"

	"github.com/nats-io/nats.go"
)

func (t turn) anyConsumer() *consumer { return pick(t.choices, t.consumers...) }

func (t turn) deleteConsumer() error {
	c := t.anyConsumer()
	if t.isInterest() {
		defer c.suspend(&c.maySkipUntil)()
	}
	defer c.suspend(&c.mayRepeatUntil)()
	defer c.resetConfig()
	err := t.changeUnderLoad(c.subject("DELETE"), nil)
	if err == nil && t.hasSoleInterest() {
		t.expectOnly("")
	}
	t.pause()
	return err
}

func (t turn) filterConsumer() error {
	c, filter := t.anyConsumer(), t.subject(filteredKey)
	defer c.suspend(&c.maySkipUntil)()
	defer c.resetConfig()
	err := t.changeUnderLoad(c.subject("CREATE"), c.request(object{"filter_subject": filter}))
	if err == nil && t.hasSoleInterest() {
		t.expectOnly(filter)
	}
	t.pause()
	return err
}

func (t turn) updateConsumer() error {
	c := t.anyConsumer()
	changes := pick(t.choices, object{"max_ack_pending": 3}, object{"ack_wait": 10 * time.Millisecond},
		object{"max_deliver": 1}, object{"metadata": object{}})
	if changes["max_deliver"] != nil || changes["metadata"] != nil {
		defer c.suspend(&c.maySkipUntil)()
	}
	defer c.resetConfig()
	defer t.pause()
	t.note("  update of %v: %v", c, changes)
	return t.changeUnderLoad(c.subject("CREATE"), c.request(changes))
}

func (t turn) pauseConsumer() error {
	c := t.anyConsumer()
	err := t.changeUnderLoad(c.subject("PAUSE"), object{"pause_until": time.Now().Add(time.Second)})
	t.pause()
	return errors.Join(err, t.changeUnderLoad(c.subject("PAUSE"), nil))
}

func (t turn) resetConsumer() error {
	c, request := t.anyConsumer(), object{}
	defer c.suspend(&c.mayRepeatUntil)()
	if t.choices.IntN(2) == 0 {
		info, err := t.info()
		if err != nil {
			return err
		}
		request["seq"] = max(1, info.State.Last-pick(t.choices, 0, 20, 200))
		defer c.suspend(&c.maySkipUntil)()
	}
	return t.changeUnderLoad(c.subject("RESET"), request)
}

// disconnect leaves requests, a pull, a push consumer and half an atomic batch behind.
func (t turn) disconnect() error {
	c, err := dial(t.verdict, t.anyServer(), t.admin.account)
	if err != nil {
		return err
	}
	defer c.Close()
	defer inBackground(t.ctx, t.surge)()
	inbox := nats.NewInbox()
	_, err = c.SubscribeSync(inbox + ".*")
	push := object{"deliver_subject": inbox + ".push", "ack_policy": "none", "flow_control": true,
		"idle_heartbeat": time.Second, "inactive_threshold": 200 * time.Millisecond}
	for _, request := range append(t.apiQueries(),
		apiRequest(t.anyConsumer().subject("MSG.NEXT"), object{"batch": pullBatch}),
		apiRequest("CONSUMER.CREATE."+t.name, object{"stream_name": t.name, "config": push}),
		&nats.Msg{Subject: t.subject(0), Header: nats.Header{"Nats-Batch-Id": {inbox}, "Nats-Batch-Sequence": {"1"}}},
	) {
		request.Reply = inbox + ".answer"
		err = errors.Join(err, c.PublishMsg(request))
	}
	sleep(t.ctx, time.Duration(t.choices.IntN(3000))*time.Microsecond)
	return err
}
