package main

import (
	"fmt"
	"net"
	"net/url"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
)

// fleetTimeout is shorter than a freeze, so a frozen server finds CONNECTs that their clients have given up.
const fleetTimeout = 6 * time.Second

// An uplink is one MQTT connection, whose socket the tester can close. One goroutine at a time uses it.
type uplink struct {
	mqtt.Client
	server    *server
	socket    net.Conn
	isResumed bool
	isCut     bool
}

func fleetOptions(clientID string, isClean bool) *mqtt.ClientOptions {
	return mqtt.NewClientOptions().SetProtocolVersion(4).SetClientID(clientID).SetCleanSession(isClean).
		SetUsername(fleetAccount).SetPassword(fleetAccount).
		SetAutoReconnect(false).SetKeepAlive(0).SetConnectTimeout(fleetTimeout).SetWriteTimeout(time.Second)
}

func openUplink(s *server, options *mqtt.ClientOptions) (*uplink, error) {
	socket, err := net.DialTimeout("tcp", s.mqtt, fleetTimeout)
	if err != nil {
		return nil, err
	}
	options.AddBroker("tcp://" + s.mqtt).SetCustomOpenConnectionFn(func(*url.URL, mqtt.ClientOptions) (net.Conn, error) { return socket, nil })
	u := &uplink{Client: mqtt.NewClient(options), server: s, socket: socket}
	token := u.Connect()
	if err := u.await(token); err != nil {
		return nil, err
	}
	u.isResumed = token.(*mqtt.ConnectToken).SessionPresent()
	return u, nil
}

func (u *uplink) isUp() bool { return u != nil && !u.isCut && u.IsConnectionOpen() }

// cut ends the connection without a DISCONNECT.
func (u *uplink) cut() {
	if u != nil {
		_ = u.socket.Close() // fails only if the client has closed it
		u.isCut = true
		u.Disconnect(0)
	}
}

func (u *uplink) leave() { u.Disconnect(uint(fleetTimeout.Milliseconds())) }

// await gives the connection up unless the server answers.
func (u *uplink) await(token mqtt.Token) error {
	err := errNoAnswer
	if token.WaitTimeout(fleetTimeout) {
		err = token.Error()
	}
	if err != nil {
		u.cut()
	}
	return err
}

func (u *uplink) subscribe(filter string, qos byte) error {
	token := u.Subscribe(filter, qos, nil)
	if err := u.await(token); err != nil {
		return err
	}
	for _, granted := range token.(*mqtt.SubscribeToken).Result() {
		if granted != qos {
			u.cut()
			return fmt.Errorf("%s got the code %d", filter, granted)
		}
	}
	return nil
}

// readRetained gives what a new subscriber is told, by topic.
func readRetained(s *server, filter string, count int) (map[string]string, error) {
	messages := make(chan mqtt.Message, 2*count)
	u, err := openUplink(s, fleetOptions("", true).SetDefaultPublishHandler(func(_ mqtt.Client, message mqtt.Message) {
		if message.Retained() {
			messages <- message
		}
	}))
	if err != nil {
		return nil, err
	}
	defer u.leave()
	found := map[string]string{}
	for err = u.subscribe(filter, 0); err == nil && len(found) < count; {
		select {
		case message := <-messages:
			found[message.Topic()] = string(message.Payload())
		case <-time.After(fleetTimeout):
			err = fmt.Errorf("only %d of %d messages are retained", len(found), count)
		}
	}
	return found, err
}
