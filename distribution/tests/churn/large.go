package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
	"github.com/nats-io/nats.go"
)

var largeFor = flag.Duration("large", 0, "in place of -turns, operate for so long amid messages up to max_payload, MQTT devices and a leaf node")

func hasLargeMessages() bool { return *largeFor > 0 }

const (
	maxPayload = 1 << 20
	// maxMQTTPayload leaves room for the topic and the server's headers, which count against max_payload.
	maxMQTTPayload = maxPayload - 256
	// largeRate is in bytes a second for each publisher. Every audit reads a whole stream, so more would leave no time for operations.
	largeRate = 128 << 10
	// devicesPerTask are idle most of the time, so that what a connection keeps of its last message adds up.
	devicesPerTask = 100
)

// This leaf node has streams and MQTT clients of its own. It does not include the hub's accounts, because they declare streams.
const edgeConfig = `server_name: leaf, listen: %s, http: %s
jetstream { store_dir: %q, max_file: 4GB, file_shards: %d, domain: %s }
mqtt { listen: %s }
log_rate_limit: 50
include remotes.conf
`

const edgeAccounts = `system_account: SYS
accounts {
  SYS { users: [{user: SYS, password: SYS}] }
  IDLE { jetstream: enabled, users: [{user: IDLE, password: IDLE}] }
  %[1]s { jetstream: enabled, users: [{user: %[1]s, password: %[1]s}] }
}
`

// linkedKinds have their publisher, their worker and their copy on the other side of the leaf node's connection.
func linkedKinds() []kind {
	bursts, one := []burst{acknowledged, unacknowledged, withIDs}, []string{plainConsumer}
	return []kind{
		{name: "HUB", isLinked: true, bursts: bursts, durables: one},
		{name: "HUB_MIRROR", isLinked: true, isAtLeaf: true, role: mirror, originName: "HUB"},
		{name: "EDGE", isLinked: true, isAtLeaf: true, bursts: bursts, durables: one},
		{name: "EDGE_SOURCE", isLinked: true, role: source, originName: "EDGE"},
	}
}

// withoutRestarts keeps the processes, because a restart would give back what a server has piled up.
func withoutRestarts(all []operation) []operation {
	return slices.DeleteFunc(all, func(o operation) bool {
		return slices.Contains([]string{"crash", "sliced-crash", "store-vanishes", "bad-block"}, o.name)
	})
}

var noise = func() []byte {
	data := make([]byte, 2*maxPayload)
	_, _ = rand.NewChaCha8([32]byte{}).Read(data) // it cannot fail
	return data
}()

// largePayload begins with its ID. Every second one cannot be compressed.
func largePayload(id, size int) []byte {
	word := fmt.Append(nil, id, " ")
	if id%2 == 0 {
		return bytes.Repeat(word, 1+size/len(word))[:size]
	}
	return append(word, noise[id%maxPayload:][:size-len(word)]...)
}

// largeSize has sizes on both sides of 64 KiB, up to which the server tends to keep its buffers.
func largeSize(limit int) int {
	const least = 20_000
	return []int{least, least, 60_000, 200_000, least + rand.IntN(limit-least), limit}[rand.IntN(6)]
}

// An allowance keeps a publisher's large messages to the largeRate.
type allowance struct{ next instant }

func (a *allowance) isDue() bool { return hasLargeMessages() && now() >= a.next }

func (a *allowance) draw(limit int) (size int) {
	size = largeSize(limit)
	a.next = max(a.next, now()) + instant(time.Duration(size)*time.Second/largeRate)
	return size
}

// enlarge makes a whole burst large now and then. It spares what would soon be full:
// memory streams, whose limit is a share of the heap, and the bystander, which nothing purges.
func (s *stream) enlarge(publishes []*publish) {
	if !s.allowance.isDue() || len(publishes) != burstLength || s.isInMemory() || s.isCounter() || s.role == bystander {
		return
	}
	for _, p := range publishes {
		p.size = s.allowance.draw(maxPayload - (&nats.Msg{Header: p.header}).Size())
	}
	s.count("large-publishes", len(publishes))
}

// noteClosed judges the end of a connection that its client has not asked for.
func (v *verdict) noteClosed(who, account string, reason any) {
	v.noteClosedWithin(2*time.Second, who, account, reason) // until the client or the log tells of it
}

// noteClosedWithin is for a connection that may end a while after its cause.
func (v *verdict) noteClosedWithin(delay time.Duration, who, account string, reason any) {
	if v.keepsClients.Load() && !v.hadOutage(account, period{now() - instant(delay), never}) {
		v.fault("%s was closed: %v", who, reason)
	}
}

// largeTasks are the traffic beside that of the streams.
func (r *round) largeTasks() []task {
	hub := r.servers[0]
	return []task{
		every(time.Second, r.echo(hub, r.leaf)), every(time.Second, r.echo(r.leaf, hub)),
		r.devices(hub, "a"), r.devices(hub, "b"), r.devices(r.leaf, "c"),
	}
}

// watchProcesses returns a step that ends the round as soon as a server has ended, or the leaf node has lost its connection.
func (r *round) watchProcesses() func() {
	seen := len(must(r.leaf.log()))
	return func() {
		for _, s := range r.processes() {
			if !s.isRunning() {
				r.fault("%s has exited", s.tag)
			}
		}
		for line := range strings.Lines(must(r.leaf.log())[seen:]) {
			if seen += len(line); strings.Contains(line, "Leafnode connection closed") {
				r.noteClosed("the leaf node", r.accountName(home), strings.TrimSpace(line))
			}
		}
	}
}

// echo returns a step that sends a core message over the leaf node's connection, and expects it back.
func (r *round) echo(from, to *server) func() {
	asker, responder := r.connect(from, r.accountName(home)), r.connect(to, r.accountName(home))
	if r.hasFailed() {
		return func() {}
	}
	subject := "echo." + to.tag
	_, err := responder.Subscribe(subject, func(request *nats.Msg) {
		if err := request.Respond(request.Data); err != nil {
			r.note("  an echo was not sent: %v", err)
		}
	})
	r.require("subscribe to "+subject, err)
	return func() {
		request := &nats.Msg{Subject: subject, Data: largePayload(rand.IntN(maxPayload), largeSize(maxPayload))}
		r.expect(to.tag+" echoes", func() error {
			answers, end, err := asker.fetch(request, 1)
			switch {
			case err != nil:
				return err
			case end != nil:
				return decode(end, nil)
			case !bytes.Equal(answers[0].Data, request.Data):
				r.fault("%s echoes %.40q as %.40q", to.tag, request.Data, answers[0].Data)
			}
			r.count("echoes", 1)
			return nil
		})
	}
}

// devices take turns to retain a report and to read it back. Their account is out of reach of the operation mqtt-streams.
func (r *round) devices(s *server, prefix string) task {
	clients, id := make([]mqtt.Client, devicesPerTask), 0
	return func(ctx context.Context) {
		defer each(clients, hangUp)
		every(500*time.Millisecond, func() {
			id++
			c, name := &clients[id%len(clients)], fmt.Sprint(prefix, id%len(clients))
			report := largePayload(id, largeSize(maxMQTTPayload))
			connected := func(step func(mqtt.Client, string, []byte) error) func() error {
				return func() error {
					if !isOpen(*c) {
						*c = mqtt.NewClient(mqttOptions(s, idleAccount, name).SetConnectionLostHandler(func(_ mqtt.Client, err error) {
							r.noteClosedWithin(mqttTimeout, "the MQTT device "+name, idleAccount, err)
						}))
						if err := awaitToken((*c).Connect()); err != nil {
							return err
						}
					}
					return step(*c, "reports/"+name, report)
				}
			}
			if r.expect(name+" can retain a report", connected(retain)) && r.expect(name+" gets its report", connected(checkRetained)) {
				r.count("mqtt-reports", 1)
			}
		})(ctx)
	}
}

func retain(c mqtt.Client, topic string, report []byte) error {
	return awaitToken(c.Publish(topic, 1, true, report))
}

func checkRetained(c mqtt.Client, topic string, report []byte) error {
	found := make(chan []byte, 1)
	err := awaitToken(c.Subscribe(topic, 0, func(_ mqtt.Client, message mqtt.Message) {
		select {
		case found <- message.Payload():
		default:
		}
	}))
	if err != nil {
		return err
	}
	select {
	case payload := <-found:
		if !bytes.Equal(payload, report) {
			err = fmt.Errorf("%.20q is retained in place of %.20q", payload, report)
		}
	case <-time.After(10 * time.Second):
		err = errors.New("nothing is retained")
	}
	return errors.Join(err, awaitToken(c.Unsubscribe(topic)))
}
