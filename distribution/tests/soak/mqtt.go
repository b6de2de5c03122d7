package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/url"
	"strconv"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
)

// A device is an MQTT client that connects to any server when it has no connection. One goroutine owns it.
type device struct {
	mqtt.Client
	id      string
	isClean bool
	receive mqtt.MessageHandler
	servers []*server
	random  *rand.Rand
	socket  net.Conn
	// statusTopic, if set, retains its will.
	statusTopic string
}

func (r *run) newDevice(id string, isClean bool) *device {
	return &device{id: id, isClean: isClean, servers: r.cluster, random: newRandom(id, 0), receive: func(mqtt.Client, mqtt.Message) {}}
}

func awaitToken(token mqtt.Token) error {
	if !token.WaitTimeout(2 * requestTimeout) {
		return pending{errors.New("no answer")}
	}
	return token.Error()
}

func (d *device) connect() error {
	if d.Client != nil && d.IsConnectionOpen() {
		return nil
	}
	options := mqtt.NewClientOptions().AddBroker("tcp://"+pick(d.random, d.servers).mqtt).
		SetProtocolVersion(4).SetClientID(d.id).SetCleanSession(d.isClean).SetUsername(loadAccount).SetPassword(loadAccount).
		SetWill("gone/"+d.id, "gone", 0, false).SetAutoReconnect(false).SetConnectTimeout(requestTimeout).
		SetWriteTimeout(requestTimeout).SetDefaultPublishHandler(d.receive).
		SetCustomOpenConnectionFn(func(broker *url.URL, _ mqtt.ClientOptions) (_ net.Conn, err error) {
			d.socket, err = net.DialTimeout("tcp", broker.Host, requestTimeout)
			return d.socket, err
		})
	if d.statusTopic != "" {
		options.SetWill(d.statusTopic, "offline", 1, true)
	}
	d.Client = mqtt.NewClient(options)
	return awaitToken(d.Connect())
}

func (d *device) do(step func() error) error {
	return retry(func() error {
		if err := d.connect(); err != nil {
			return of(d.id, err)
		}
		return of(d.id, step())
	})
}

func (d *device) subscribe(filter string) error {
	return d.do(func() error {
		token := d.Subscribe(filter, 1, nil)
		if err := awaitToken(token); err != nil {
			return err
		}
		if code := token.(*mqtt.SubscribeToken).Result()[filter]; code != 1 {
			return fmt.Errorf("%s got the code %d", filter, code)
		}
		return nil
	})
}

func (d *device) publish(topic string, qos byte, isRetained bool, text string) error {
	return d.do(func() error { return awaitToken(d.Publish(topic, qos, isRetained, text)) })
}

// die ends the connection without a DISCONNECT.
func (d *device) die() {
	_ = d.socket.Close() // fails only if the client has closed it
	d.Client = nil
}

func (d *device) close() {
	if d.Client != nil && d.IsConnectionOpen() {
		d.Disconnect(100)
	}
}

// useSession expects each acknowledged reading in a session that moves between the servers. QoS 1 allows duplicates.
func (r *run) useSession(load context.Context) error {
	sensor, subscriber, received := r.newDevice("thermometer", true), r.newDevice("subscriber", false), newLedger()
	defer sensor.close()
	defer subscriber.close()
	subscriber.receive = func(_ mqtt.Client, message mqtt.Message) {
		n, err := strconv.ParseUint(string(message.Payload()), 10, 64)
		r.check("an MQTT reading", err)
		received.add(n)
	}
	if err := subscriber.subscribe("readings/+"); err != nil {
		return err
	}
	var last uint64
	awaitReadings := func(lag uint64) error {
		return subscriber.do(func() error { return received.checkUpTo(last, lag) })
	}
	err := repeat(load, 4*publishInterval(), func(n uint64) error {
		if subscriber.random.IntN(50) == 0 {
			subscriber.close()
		}
		if err := sensor.publish(fmt.Sprint("readings/", n), byte(1+n%2), false, fmt.Sprint(n)); err != nil {
			return err
		}
		last = n
		r.count("MQTT messages acknowledged")
		return awaitReadings(retained() / 4)
	})
	if err != nil {
		return err
	}
	return awaitReadings(0)
}

// sendMQTTVisitors makes sessions and retained messages under ever new names, and removes them.
func (r *run) sendMQTTVisitors(load context.Context) error {
	return repeat(load, 2*time.Second, func(n uint64) error {
		d := r.newDevice(fmt.Sprint("visitor", n), n%2 == 0)
		defer d.close()
		topic := "visits/" + d.id
		err := errors.Join(d.subscribe(topic), d.publish(topic, 1, true, "here"), d.publish(topic, 1, true, ""))
		r.count("MQTT visitors")
		if d.isClean {
			return err
		}
		d.close()
		d.isClean = true
		return errors.Join(err, retry(d.connect))
	})
}
