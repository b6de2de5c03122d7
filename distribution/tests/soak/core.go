package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// A coreFlow stays within one server, so each message must arrive once, intact and in order, whatever is reloaded.
type coreFlow struct {
	name, from, to, queue    string
	subscribers, batch, size int
	// roams is for clients whose transport is reloaded. They finish their batch when the server asks them to leave.
	roams bool
}

func (r *run) coreFlows() []coreFlow {
	steady, plain, webSocket := r.steady.client, r.reloaded.client, "ws://"+r.reloaded.websocket
	return []coreFlow{
		{name: "fan", from: plain, to: plain, subscribers: 3, batch: 4 * *rate, size: 128},
		{name: "group", from: steady, to: steady, queue: "group", subscribers: 4, batch: 2 * *rate, size: 128},
		{name: "large", from: steady, to: steady, subscribers: 1, batch: 1, size: 60_000},
		{name: "tls", from: "tls://" + plain, to: "tls://" + plain, subscribers: 2, batch: *rate, size: 512},
		{name: "websocket", from: webSocket, to: webSocket, subscribers: 2, batch: *rate, size: 128, roams: true},
	}
}

func (r *run) dial(url string, options ...nats.Option) (*nats.Conn, error) {
	if strings.HasPrefix(url, "tls:") {
		options = append(options, nats.RootCAs(r.path("certificate.pem")))
	}
	return nats.Connect(url, append(options, nats.UserInfo(loadAccount, loadAccount), nats.NoReconnect(), nats.Timeout(patience))...)
}

// playCore replaces the connections of a flow every minute.
func (r *run) playCore(load context.Context, f coreFlow) error {
	return repeat(load, time.Second, func(visit uint64) error {
		tries := 0
		play := func() error {
			tries++
			return r.visit(load, f, fmt.Sprint("core.", f.name, ".", visit, ".", tries))
		}
		if f.roams {
			return retry(play)
		}
		return play()
	})
}

func (r *run) visit(load context.Context, f coreFlow, prefix string) error {
	stay, leave := context.WithTimeout(load, time.Minute)
	defer leave()
	publisher, err := r.dial(f.from, nats.LameDuckModeHandler(func(*nats.Conn) { leave() }))
	if err != nil {
		return err
	}
	defer publisher.Close()
	var inboxes []chan *nats.Msg
	for i := range f.subscribers {
		connection, err := r.dial(f.to)
		if err != nil {
			return err
		}
		defer connection.Close()
		inboxes = append(inboxes, make(chan *nats.Msg, 2*f.batch))
		_, badFlow := connection.ChanQueueSubscribe(prefix+[]string{".*", ".>"}[i%2], f.queue, inboxes[i])
		_, badEcho := connection.Subscribe(fmt.Sprint("echo.", i, ".", prefix), func(request *nats.Msg) {
			_ = request.Respond(request.Data) // the requester reports the silence
		})
		if err := errors.Join(badFlow, badEcho, connection.FlushTimeout(patience)); err != nil {
			return err
		}
	}
	return repeat(stay, 250*time.Millisecond, func(n uint64) error {
		r.count("batches of core messages")
		return f.exchange(publisher, inboxes, prefix, n)
	})
}

// exchange sends a batch, and then a request to each subscriber, whose answer shows that the batch has arrived.
func (f coreFlow) exchange(publisher *nats.Conn, inboxes []chan *nats.Msg, prefix string, n uint64) error {
	data, places := payload(f.name, n, f.size), map[string]int{}
	for i := range f.batch {
		subject := fmt.Sprint(prefix, ".", n, "-", i)
		places[subject] = i + 1
		if err := publisher.PublishMsg(&nats.Msg{Subject: subject, Header: nats.Header{"Flow": {f.name}}, Data: data}); err != nil {
			return err
		}
	}
	copies, wanted := map[string]int{}, len(inboxes)
	for i, inbox := range inboxes {
		answer, err := publisher.Request(fmt.Sprint("echo.", i, ".", prefix), data, patience)
		if err != nil {
			return err
		}
		for previous := 0; len(inbox) > 0; {
			message := <-inbox
			if places[message.Subject] <= previous || !bytes.Equal(message.Data, data) || message.Header.Get("Flow") != f.name {
				return violationf("%s is doubled, out of order or altered", message.Subject)
			}
			previous = places[message.Subject]
			copies[message.Subject]++
		}
		if !bytes.Equal(answer.Data, data) {
			return violationf("an answer is altered")
		}
	}
	if f.queue != "" {
		wanted = 1
	}
	for subject := range places {
		if copies[subject] != wanted {
			return violationf("%s has arrived %d times, not %d", subject, copies[subject], wanted)
		}
	}
	return nil
}

// stallSubscribers keeps a client beside a flow that does not read, until the server closes it.
func (r *run) stallSubscribers(load context.Context) error {
	return repeat(load, time.Second, func(uint64) error {
		socket, err := net.Dial("tcp", r.steady.client)
		if err != nil {
			return err
		}
		defer socket.Close()
		_, err = fmt.Fprintf(socket, "CONNECT {\"verbose\":false,\"user\":%q,\"pass\":%[1]q}\r\nSUB core.large.> 1\r\n", loadAccount)
		if repeat(load, time.Second, func(uint64) error {
			_, closed := io.WriteString(socket, "PONG\r\n")
			return closed
		}) != nil {
			r.count("slow consumers closed")
		}
		return err
	})
}

// timeBurst gives the milliseconds for which messages at full speed keep the steady server busy.
func (r *run) timeBurst() (float64, error) {
	const count = 20_000
	connection, err := r.dial(r.steady.client)
	if err != nil {
		return 0, err
	}
	defer connection.Close()
	inbox, data, begin := make(chan *nats.Msg, 2*count), make([]byte, 128), time.Now()
	_, err = connection.ChanSubscribe("burst", inbox)
	for i := 0; i < count && err == nil; i++ {
		err = connection.Publish("burst", data)
	}
	if err = errors.Join(err, connection.FlushTimeout(patience)); err == nil && len(inbox) != count {
		err = fmt.Errorf("%d messages of a burst of %d have arrived", len(inbox), count)
	}
	return time.Since(begin).Seconds() * 1000, err
}
