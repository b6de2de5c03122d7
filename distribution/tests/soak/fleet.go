package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
)

const fleetSize = 200

// A listener is a device that remembers whether the message that it expects has come.
type listener struct {
	*device
	expected atomic.Pointer[string]
}

func (r *run) newListener(id string, isClean bool) *listener {
	l := &listener{device: r.newDevice(id, isClean)}
	l.receive = func(_ mqtt.Client, message mqtt.Message) {
		if text := l.expected.Load(); text != nil && *text == message.Topic()+" "+string(message.Payload()) {
			l.expected.CompareAndSwap(text, nil)
		}
	}
	return l
}

func (l *listener) expect(topic, text string) { l.expected.Store(new(topic + " " + text)) }

func (l *listener) checkArrival() error {
	if text := l.expected.Load(); text != nil {
		return pending{fmt.Errorf("lost: %s does not get %q", l.id, *text)}
	}
	return nil
}

// runFleet has devices retain their status in turn. One in ten then dies: its will must be retained,
// and a persistent session must get the command that was sent meanwhile.
func (r *run) runFleet(load context.Context) error {
	control := r.newListener("control", true)
	defer control.close()
	var devices []*listener
	for i := range fleetSize {
		d := r.newListener(fmt.Sprint("device", i), i%2 == 0)
		defer d.close()
		d.statusTopic, devices = "status/"+d.id, append(devices, d)
	}
	return repeat(load, 100*time.Millisecond, func(n uint64) error {
		d := devices[n%fleetSize]
		commands := "commands/" + d.id
		if n <= fleetSize && !d.isClean {
			if err := d.subscribe(commands); err != nil {
				return err
			}
		}
		r.count("MQTT statuses")
		if err := d.publish(d.statusTopic, 1, true, "online"); err != nil || control.random.IntN(10) > 0 {
			return err
		}
		d.die()
		if err := control.awaitRetained(d.statusTopic, "offline"); err != nil {
			return err
		}
		if r.count("MQTT wills"); d.isClean {
			return nil
		}
		d.expect(commands, fmt.Sprint(n))
		if err := control.publish(commands, 1, false, fmt.Sprint(n)); err != nil {
			return err
		}
		return d.do(d.checkArrival)
	})
}

func (l *listener) awaitRetained(topic, text string) error {
	l.expect(topic, text)
	return l.do(func() error {
		if err := awaitToken(l.Subscribe(topic, 0, nil)); err != nil {
			return err
		}
		if err := l.checkArrival(); err != nil {
			return err
		}
		return awaitToken(l.Unsubscribe(topic))
	})
}
