package main

import (
	"bytes"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
)

// A session is a persistent MQTT session. It must get what an MQTT sensor publishes and what a stream stores.
type session struct {
	commands *stream

	connectionLock     sync.Mutex
	subscriber, sensor mqtt.Client
	generation         int
	allowance          allowance
	// deletionEnd is the instant at which a new session worked after an MQTT stream was last deleted.
	deletionEnd atomic.Int64
	// replaced is the subscriber's last connection that another one has taken over.
	replaced atomic.Value

	// The round's historyLock guards the rest.
	readings []reading
	received map[string]bool
	// owedSince is when the session was subscribed, or its stored messages were last removed.
	owedSince instant
}

type reading struct {
	sent  instant
	token mqtt.Token
}

const readingsTopic = "readings"

func awaitToken(token mqtt.Token) error {
	if !token.WaitTimeout(*patience) {
		return errNoAnswer
	}
	return token.Error()
}

func (r reading) isAcknowledged() bool {
	select {
	case <-r.token.Done():
		return r.token.Error() == nil
	default:
		return false
	}
}

func mqttOptions(s *server, account, clientID string) *mqtt.ClientOptions {
	options := mqtt.NewClientOptions().AddBroker("tcp://" + s.mqtt).SetProtocolVersion(4).SetClientID(clientID).
		SetUsername(account).SetPassword(account).SetAutoReconnect(false).SetConnectTimeout(*patience).SetWriteTimeout(time.Second)
	if hasLargeMessages() { // the server may slow a publisher down, and the client must not hang up for that
		options.SetWriteTimeout(*patience).SetPingTimeout(*patience)
	}
	return options
}

// noteLoss allows the end of a connection that was taken over, or whose stream was deleted.
func (m *session) noteLoss(c mqtt.Client, reason error) {
	isDeleted := instant(m.deletionEnd.Load()).age() < mqttTimeout
	if !isDeleted && c != m.replaced.Load() {
		m.commands.noteClosedWithin(mqttTimeout, "a client of the MQTT session", m.commands.admin.account, reason)
	}
}

func (m *session) dial(clientID string, isClean bool) (mqtt.Client, error) {
	c := mqtt.NewClient(mqttOptions(m.commands.anyServer(), m.commands.admin.account, clientID).
		SetCleanSession(isClean).SetDefaultPublishHandler(m.receive).SetConnectionLostHandler(m.noteLoss))
	err := awaitToken(c.Connect())
	m.commands.note("  MQTT connection of %s: %v", clientID, err)
	return c, err
}

func (m *session) connectSubscriber() (err error) {
	m.subscriber, err = m.dial(fmt.Sprint("subscriber", m.generation), false)
	return err
}

func isOpen(c mqtt.Client) bool { return c != nil && c.IsConnectionOpen() }

func hangUp(c mqtt.Client) {
	if isOpen(c) {
		c.Disconnect(100)
	}
}

func receipt(topic, id string) string { return strings.ReplaceAll(topic, "/", ".") + " " + id }

func (m *session) receive(_ mqtt.Client, message mqtt.Message) {
	word, _, _ := bytes.Cut(message.Payload(), []byte(" "))
	id := string(word)
	m.commands.count("mqtt-received", 1)
	m.commands.record(func() { m.received[receipt(message.Topic(), id)] = true })
}

// subscribe begins a new session.
func (m *session) subscribe() {
	m.connectionLock.Lock()
	defer m.connectionLock.Unlock()
	m.generation++
	m.commands.expect("an MQTT client can subscribe", func() error {
		hangUp(m.subscriber)
		if err := m.connectSubscriber(); err != nil {
			return err
		}
		token := m.subscriber.SubscribeMultiple(map[string]byte{readingsTopic: 1, m.commands.name + "/k/+": 1}, nil)
		if err := awaitToken(token); err != nil {
			return err
		}
		for filter, granted := range token.(*mqtt.SubscribeToken).Result() {
			if granted != 1 {
				return fmt.Errorf("%s got the code %d", filter, granted)
			}
		}
		return nil
	})
	m.commands.record(func() { m.owedSince = m.commands.endOfEffects() })
}

// step publishes at QoS 1 and 2, after it has reconnected the clients that the server has closed.
func (m *session) step() {
	m.connectionLock.Lock()
	defer m.connectionLock.Unlock()
	if isOpen(m.subscriber) || m.connectSubscriber() == nil {
		m.publishReadings()
	}
}

func (m *session) publishReadings() {
	if !isOpen(m.sensor) {
		var err error
		if m.sensor, err = m.dial("sensor", true); err != nil {
			return
		}
	}
	isLarge := m.allowance.isDue()
	for _, qos := range []byte{1, 2} {
		sent, payload := now(), []byte(strconv.Itoa(len(m.readings)))
		if isLarge {
			payload = largePayload(len(m.readings), m.allowance.draw(maxMQTTPayload))
		}
		token := m.sensor.Publish(readingsTopic, qos, false, payload)
		m.commands.record(func() { m.readings = append(m.readings, reading{sent, token}) })
	}
}

// awaitDeliveries waits until the session has all that it is owed by now, and the sensor gets acknowledgements.
func (m *session) awaitDeliveries() {
	s, begin := m.commands, now()
	s.expect("the MQTT session gets its messages", func() error {
		m.step()
		return s.judge(func() error {
			isOwed := func(sent instant) bool { return m.owedSince < sent && sent < begin }
			for _, p := range s.publishes {
				if p.outcome == stored && isOwed(p.sent) && !m.received[receipt(p.subject, strconv.Itoa(p.id))] && !s.mayBeRemoved(p) {
					return fmt.Errorf("%v is missing", p)
				}
			}
			for id, r := range m.readings {
				if r.isAcknowledged() && r.sent > begin {
					return nil
				}
				if r.isAcknowledged() && isOwed(r.sent) && !m.received[receipt(readingsTopic, strconv.Itoa(id))] {
					return fmt.Errorf("reading %d of %v is missing", id, r.sent)
				}
			}
			return errors.New("no new reading is acknowledged")
		})
	})
}

func (m *session) close() {
	hangUp(m.subscriber)
	hangUp(m.sensor)
}

// resumeSession reconnects the subscriber to any server, after a pause or by a takeover.
func (t turn) resumeSession() error {
	m := t.session
	m.connectionLock.Lock()
	defer m.connectionLock.Unlock()
	defer inBackground(t.ctx, t.surge)()
	defer hangUp(m.subscriber)
	if t.choices.IntN(2) == 0 {
		hangUp(m.subscriber)
	}
	m.publishReadings()
	t.pause()
	m.replaced.Store(m.subscriber)
	return m.connectSubscriber()
}

// changeMQTTStream purges or deletes a stream of the MQTT plugin. A new session must work afterwards.
func (t turn) changeMQTTStream() error {
	m := t.session
	m.awaitDeliveries()
	name, verb := pick(t.choices, "$MQTT_msgs", "$MQTT_sess", "$MQTT_qos2in"), pick(t.choices, "PURGE", "DELETE")
	if verb == "DELETE" {
		m.deletionEnd.Store(int64(never))
		defer func() { m.deletionEnd.Store(int64(now())) }()
	}
	defer m.subscribe()
	m.step()
	return t.changeUnderLoad("STREAM."+verb+"."+name, nil)
}
