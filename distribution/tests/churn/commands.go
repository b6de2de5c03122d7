package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

var commandsWorkload = workload{play: playCommands, sizes: []int{3, 1}, operations: namesOf(plantOperations)}

// A plant has MQTT devices with stored sessions, which get commands through streams and publish reports to another stream.
// The main goroutine owns it, and shares the flows with the traffic.
type plant struct {
	*scenario
	app *client
	// The last device is commanded through AUDIT, and the others through COMMANDS.
	devices, sensors []*ledger
	// sendLock makes the order of the commands' numbers that of the connection.
	sendLock sync.Mutex
	// stored has the payloads that were read from REPORTS and $MQTT_rejects, and lastRead their last sequences.
	stored   map[string]string
	lastRead map[string]int
	backups  []backup
	// leaderChange is the end of the last operation that has changed leaders.
	leaderChange instant
}

var plantStreams = map[string]object{
	"COMMANDS": {"subjects": []string{"commands.>"}, "allow_msg_ttl": true},
	"AUDIT":    {"subjects": []string{"audit.>"}},
	"REPORTS":  {"subjects": []string{"reports.>"}},
}

func playCommands(c *scenario) {
	demand(isCluster() || !c.plan.has("move", "stepdown"), "move and stepdown need a cluster")
	c.settings = func(s *server) string {
		return s.plainConfig("") + fmt.Sprintf("server_tags: [%s]\nmqtt { listen: %s, stream_replicas: %d }\n", s.tag, s.mqtt, *replicas)
	}
	c.startAll()
	p := &plant{scenario: c, app: c.open(c.servers[0], appAccount), stored: map[string]string{}, lastRead: map[string]int{}}
	for _, name := range namesOf(plantStreams) {
		p.app.addStream(name, plantStreams[name])
	}
	var peers []task
	for _, level := range []byte{4, 5} {
		for _, qos := range []byte{1, 2} {
			device, sensor := newLedger(c, "commands", level, qos), newLedger(c, "reports", level, qos)
			p.devices, p.sensors = append(p.devices, device), append(p.sensors, sensor)
			peers = append(peers, device.subscriber().run, sensor.subscriber().run, sensor.publisher().run)
		}
	}
	p.devices = append(p.devices, newLedger(c, "audit", 5, 2))
	defer inBackground(c.ctx, append(peers, p.auditor().subscriber().run)...)()
	for _, l := range p.ledgers() {
		l.await("is subscribed", func() bool { return l.isSubscribed })
	}
	p.settle()
	for _, name := range c.turns() {
		p.operate(plantOperations[name])
	}
	for _, l := range p.ledgers() {
		l.locked(func() { c.count("deliveries", l.deliveries) })
	}
	for _, s := range c.servers {
		succeed(s.checkLog())
	}
}

func (p *plant) auditor() *ledger   { return p.devices[len(p.devices)-1] }
func (p *plant) ledgers() []*ledger { return slices.Concat(p.devices, p.sensors) }

// A stream may drop a message before sessions have it, if a leader has changed less than this before.
const leaderChangeShadow = 3 * time.Second

// operate does one operation while two devices are absent.
func (p *plant) operate(o plantOperation) {
	if o.changesLeaders {
		defer p.excuseLines(refusalWithoutLeader, p.servers...)()
		each(p.ledgers(), func(l *ledger) { l.locked(func() { l.mayRepeatBelow = math.MaxInt }) })
	} else {
		sleep(p.ctx, leaderChangeShadow-p.leaderChange.age())
	}
	for _, i := range p.choices.Perm(len(p.devices) - 1)[:2] {
		p.devices[i].leave()
	}
	p.amidTraffic(!o.isQuiet, func() { o.run(p) })
	p.settle()
	if o.changesLeaders {
		p.leaderChange = now()
		each(p.ledgers(), func(l *ledger) { l.locked(func() { l.mayRepeatBelow = l.sent }) })
	}
}

func (p *plant) amidTraffic(isWanted bool, step func()) {
	if isWanted {
		defer inBackground(p.ctx, every(20*time.Millisecond, func() {
			p.allowReports(1)
			p.command(1, nil, owedIfStored)
		}))()
	}
	step()
}

// settle brings the absent devices back, and waits until all have what they are owed. New commands come behind any that should not.
func (p *plant) settle() {
	each(p.devices, func(l *ledger) { l.locked(func() { l.subscriber().isAway = false }) })
	p.allowReports(1)
	p.store(3)
	p.awaitReports()
	for _, l := range p.ledgers() {
		await(l.topic+" gets its messages", func() error {
			demand(!p.hasFailed(), "%s is left unchecked", l.topic)
			return l.check()
		})
		l.await("is connected", func() bool { return l.subscriber().isConnected })
	}
}

// A promise says what a device is owed, given the answer to its command.
type promise func(answer error, isAway bool) debt

func owedIfStored(answer error, _ bool) debt {
	if answer == nil {
		return owed
	}
	return optional
}

// command sends a burst to each device, and counts the PubAcks. No other answer may come, because sessions suppress "no responders".
func (p *plant) command(count int, header nats.Header, rule promise) (stored int) {
	var sent []func() error
	p.sendLock.Lock()
	for i := range count {
		for _, l := range p.devices {
			number := l.nextNumber()
			if i == 0 && l == p.devices[0] {
				p.note("  %d commands from number %d", count, number)
			}
			answer := p.publish(l, number, header)
			sent = append(sent, func() error {
				err := answer(nil)
				l.locked(func() { l.debts[number] = rule(err, l.subscriber().isAway) })
				return err
			})
		}
	}
	p.sendLock.Unlock()
	for _, awaitAnswer := range sent {
		if awaitAnswer() == nil {
			stored++
		}
	}
	return stored
}

// publish returns a function that waits for the answer.
func (p *plant) publish(l *ledger, number int, header nats.Header) func(result any) error {
	answers, sent := make(chan *nats.Msg, 1), now()
	err := p.app.send(l.message(number, header), func(answer *nats.Msg) { answers <- answer })
	return func(result any) error {
		for err == nil && len(answers) == 0 {
			if sent.age() > 2*time.Second || !sleep(p.ctx, time.Millisecond) {
				err = errNoAnswer
			}
		}
		if err == nil {
			err = decode(<-answers, result)
		}
		if err != nil {
			p.note("  command %d of %s: %v", number, l.topic, err)
		}
		return err
	}
}

// store repeats a burst until the streams take all of it.
func (p *plant) store(count int) {
	await("the streams store commands", func() error {
		demand(!p.hasFailed(), "no more commands are sent")
		stored := p.command(count, nil, owedIfStored)
		return unless(stored == count*len(p.devices), "%d are stored", stored)
	})
}

func (p *plant) allowReports(count int) {
	for _, l := range p.sensors {
		l.locked(func() {
			l.quota = max(l.sent+count, min(l.quota+count, l.sent+2*qosWindow))
			l.publisher().fillWindow()
		})
	}
}

func (p *plant) awaitReports() {
	for _, l := range p.sensors {
		l.await("gets answers", l.isAnswered)
	}
	p.checkReports()
}

// checkReports gives the leaders one chance to show each acknowledged report, and books what the subscribers are owed.
func (p *plant) checkReports() {
	for _, l := range p.sensors {
		for _, number := range l.bookAnswers() {
			stream := "REPORTS"
			if l.oversized[number] {
				stream = "$MQTT_rejects"
			}
			if payload := string(l.payload(number)); p.stored[payload] != stream {
				p.readNew(stream)
				demand(p.stored[payload] == stream, "report %d of %s is acknowledged, but %s lacks it", number, l.topic, stream)
			}
		}
	}
}

func (p *plant) readNew(stream string) {
	for isAtEnd := false; !isAtEnd; {
		var got struct {
			Message struct {
				Seq  int
				Data []byte
			}
		}
		await(stream+" can be read", func() error {
			err := p.app.try(apiRequest("STREAM.MSG.GET."+stream, object{"seq": p.lastRead[stream] + 1, "next_by_subj": ">"}), &got)
			if isAtEnd = hasCode(err, codeNoMessage) || hasCode(err, codeStreamNotFound); isAtEnd {
				return nil
			}
			return err
		})
		if !isAtEnd {
			p.stored[string(got.Message.Data)], p.lastRead[stream] = stream, got.Message.Seq
		}
	}
}

func (l *ledger) message(number int, header nats.Header) *nats.Msg {
	return &nats.Msg{Subject: strings.ReplaceAll(l.topic, "/", "."), Header: header, Data: l.payload(number)}
}
