package main

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"sync"
	"syscall"
)

var qosSignals = map[string]syscall.Signal{"crash": syscall.SIGKILL, "restart": syscall.SIGTERM}

var qosWorkload = workload{play: playQoS, sizes: []int{1, 3}, operations: namesOf(qosSignals)}

const qosWindow = 10

// A qosFlow is a publisher and a subscriber of one MQTT version and QoS.
type qosFlow struct {
	topic      string
	level, qos byte
	peers      []*qosPeer

	lock                           sync.Mutex // guards the rest, and the peers
	isSubscribed                   bool
	quota                          int // how many messages the publisher may send
	sent, acknowledged, deliveries int
	received                       map[int]bool
	latest, disordered             int
	// Only for -workload commands. Without the map of reason codes, a publisher sends a refused message again.
	arrivals  []arrival
	refusals  map[int]byte
	oversized map[int]bool
}

// An arrival is a PUBLISH that the subscriber has passed to its application.
type arrival struct {
	number   int
	qos      byte
	isResent bool
}

func newFlow(c *scenario, topic string, level, qos byte) *qosFlow {
	f := &qosFlow{topic: fmt.Sprintf("%s/level%d/qos%d", topic, level, qos), level: level, qos: qos, received: map[int]bool{}}
	f.peers = []*qosPeer{{flow: f, scenario: c, isPublisher: true}, {flow: f, scenario: c, unreleased: map[uint16]bool{}}}
	return f
}

func (f *qosFlow) publisher() *qosPeer  { return f.peers[0] }
func (f *qosFlow) subscriber() *qosPeer { return f.peers[1] }

func (f *qosFlow) payload(number int) []byte {
	if f.oversized[number] {
		return fmt.Append(nil, number, " ", f.topic, strings.Repeat(" ", maxReportSize))
	}
	return fmt.Append(nil, number, " ", f.topic)
}

func playQoS(c *scenario) {
	c.settings = func(s *server) string {
		return s.plainConfig("") + fmt.Sprintf("mqtt { listen: %s, ack_wait: \"5s\" }\n", s.mqtt)
	}
	c.startAll()
	var flows []*qosFlow
	for _, level := range []byte{4, 5} {
		for _, qos := range []byte{1, 2} {
			f := newFlow(c, "flow", level, qos)
			f.quota = math.MaxInt
			flows = append(flows, f)
			defer f.report(c)
			defer inBackground(c.ctx, f.peers[0].run, f.peers[1].run)()
		}
	}
	for turn, name := range c.turns() {
		each(flows, (*qosFlow).awaitProgress)
		each(flows, func(f *qosFlow) { f.locked(pick(c.choices, f.peers...).cut) })
		each(flows, (*qosFlow).awaitProgress)
		if c.servers[turn%len(c.servers)].end(qosSignals[name]); isCluster() {
			each(flows, (*qosFlow).awaitProgress)
		}
		c.startAll()
	}
	for _, f := range flows {
		f.awaitProgress()
		f.locked(func() { f.quota = f.sent })
		f.await("is complete", func() bool { return len(f.received) == f.sent && f.acknowledged == f.sent })
	}
}

func (f *qosFlow) locked(step func()) {
	f.lock.Lock()
	defer f.lock.Unlock()
	step()
}

func (f *qosFlow) await(what string, isReached func() bool) {
	await(f.topic+" "+what, func() (err error) {
		f.locked(func() {
			err = unless(isReached(), "%d are sent, %d acknowledged and %d received", f.sent, f.acknowledged, len(f.received))
		})
		return err
	})
}

func (f *qosFlow) awaitProgress() {
	var before int
	f.locked(func() { before = len(f.received) })
	f.await("goes on", func() bool { return len(f.received) > before+3*qosWindow })
}

func (f *qosFlow) deliver(first byte, payload []byte) {
	word, _, _ := strings.Cut(string(payload), " ")
	number := must(strconv.Atoi(word))
	demand(number < f.sent, "nobody has sent %d to %s", number, f.topic)
	f.arrivals = append(f.arrivals, arrival{number, first >> 1 & 3, first&mqttDuplicate != 0})
	if f.deliveries++; !f.received[number] {
		if number < f.latest {
			f.disordered++
		}
		f.received[number], f.latest = true, number
	}
}

func (f *qosFlow) report(c *scenario) {
	lost, doubled := f.sent-len(f.received), f.deliveries-len(f.received)
	c.report(lost == 0 && (f.qos == 1 || doubled == 0), "%s: %d sent, %d lost, %d doubled, %d out of order", f.topic, f.sent, lost, doubled, f.disordered)
}
