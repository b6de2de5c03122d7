package main

import (
	"fmt"
	"slices"
	"strings"
)

// A debt says how often a subscriber may get a message. No debt allows a repeat, except at QoS 1.
type debt int

const (
	optional debt = iota
	forbidden
	// owed messages have the subscription's QoS, and keep their order.
	owed
	// owedLoosely messages may have QoS 0, and any order.
	owedLoosely
)

// A ledger compares what the subscriber of a flow gets with what it is owed. The lock of the flow guards it.
type ledger struct {
	*qosFlow
	debts map[int]debt
	// Below this number a leader has changed, so QoS 1 may repeat a message without the DUP flag.
	mayRepeatBelow int
}

func newLedger(c *scenario, topic string, level, qos byte) *ledger {
	l := &ledger{qosFlow: newFlow(c, topic, level, qos), debts: map[int]debt{}}
	l.refusals, l.oversized = map[int]byte{}, map[int]bool{}
	return l
}

func (l *ledger) nextNumber() (number int) {
	l.locked(func() { number, l.sent = l.sent, l.sent+1 })
	return number
}

// leave waits until the server has closed the connection, so that nothing later is in flight to the device.
func (l *ledger) leave() {
	device := l.subscriber()
	l.await("is connected", func() bool {
		if device.isAway = device.isConnected; device.isAway {
			device.send(mqttDisconnect)
		}
		return device.isAway
	})
	l.await("is closed", func() bool { return !device.isConnected })
	device.scenario.note("  %s is absent", device.id())
}

func (l *ledger) isAnswered() bool { return l.sent == l.quota && len(l.publisher().inFlight) == 0 }

// bookAnswers turns the new answers to the publisher into debts, and returns the numbers that were acknowledged.
func (l *ledger) bookAnswers() (acknowledged []int) {
	l.locked(func() {
		for number := range l.sent {
			_, isBooked := l.debts[number]
			switch {
			case isBooked || slices.ContainsFunc(l.publisher().inFlight, func(m *qosMessage) bool { return m.number == number }):
			case l.refusals[number] != 0:
				l.debts[number] = forbidden
			default: // reports that are sent again can be reordered
				l.debts[number], acknowledged = owedLoosely, append(acknowledged, number)
			}
		}
	})
	return acknowledged
}

const maxListed = 10

// check returns an error while a message is missing. A wrong delivery ends the scenario.
func (l *ledger) check() error {
	l.lock.Lock()
	defer l.lock.Unlock()
	seen, latest, wrong := map[int]bool{}, -1, map[string][]int{}
	for _, a := range l.arrivals {
		isInOrder, kind := a.number > latest, ""
		if l.debts[a.number] == owed {
			latest = max(latest, a.number)
		}
		switch {
		case l.debts[a.number] == forbidden:
			kind = "although refused, expired or without a stream"
		case seen[a.number]:
			if l.qos == 2 || !a.isResent && a.number >= l.mayRepeatBelow {
				kind = "again"
			}
		case l.debts[a.number] == owed && a.qos != l.qos:
			kind = "at another QoS"
		case l.debts[a.number] == owed && l.qos == 2 && !isInOrder:
			kind = "out of order"
		}
		if seen[a.number] = true; kind != "" && len(wrong[kind]) < maxListed {
			wrong[kind] = append(wrong[kind], a.number)
		}
	}
	demand(len(wrong) == 0, "%s gets messages %s", l.topic, strings.TrimPrefix(fmt.Sprint(wrong), "map"))
	var missing []int
	for number := range l.sent {
		if l.debts[number] >= owed && !seen[number] {
			missing = append(missing, number)
		}
	}
	return unless(missing == nil, "%d are missing, beginning with %v", len(missing), missing[:min(len(missing), maxListed)])
}
