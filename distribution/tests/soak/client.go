package main

import (
	"context"
	"hash/crc32"
	"math/rand/v2"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func newRandom(name string, n uint64) *rand.Rand {
	return rand.New(rand.NewPCG(*seed<<32|uint64(crc32.ChecksumIEEE([]byte(name))), n))
}

func pick[T any](random *rand.Rand, choices []T) T { return choices[random.IntN(len(choices))] }

// payload is computed again by its reader, so that nobody has to remember it.
func payload(name string, n uint64, meanSize int) []byte {
	random := newRandom(name, n)
	data := make([]byte, meanSize/2+random.IntN(meanSize))
	for i := range data {
		data[i] = 'a' + byte(random.IntN(26))
	}
	return data
}

func publishInterval() time.Duration { return time.Second / time.Duration(*rate) }

// A client connects to any of its servers when it has no connection. One goroutine owns it.
type client struct {
	jetstream.JetStream
	name   string
	urls   []string
	random *rand.Rand
}

func newClient(name string, servers []*server) *client {
	c := &client{name: name, random: newRandom(name, 0)}
	for _, s := range servers {
		c.urls = append(c.urls, "nats://"+s.client)
	}
	return c
}

// do repeats a step until it succeeds.
func (c *client) do(step func(context.Context) error) error {
	return retry(func() error {
		if c.JetStream == nil || c.Conn().IsClosed() {
			connection, err := nats.Connect(pick(c.random, c.urls), nats.UserInfo(loadAccount, loadAccount),
				nats.Name(c.name), nats.NoReconnect(), nats.Timeout(requestTimeout))
			if err != nil {
				return of(c.name, err)
			}
			if c.JetStream, err = jetstream.NewWithDomain(connection, domain); err != nil {
				return violation{err}
			}
		}
		ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
		defer cancel()
		return of(c.name, step(ctx))
	})
}

func (c *client) close() {
	if c.JetStream != nil {
		c.Conn().Close()
	}
}
