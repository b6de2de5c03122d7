package main

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

// clientTimeout is how long a client waits before it takes the outcome of an operation as unknown.
const clientTimeout = time.Second

// traffic runs a set, a queue and a register, each with one client at each server.
type traffic struct {
	set       *set
	queue     *queue
	register  *register
	failovers []time.Duration
	successes []*atomic.Int64
	stopped   atomic.Bool
	hurried   atomic.Bool
	clients   sync.WaitGroup
}

func startTraffic(c *cluster, replicas int) *traffic {
	var contexts []nats.JetStreamContext
	for _, client := range c.clients {
		contexts = append(contexts, must(client.JetStream(nats.MaxWait(clientTimeout))))
	}
	admin := must(c.clients[0].JetStream())
	addStream(admin, &nats.StreamConfig{Name: "BALLAST", Subjects: []string{"ballast"}, Replicas: replicas})
	w := &traffic{set: newSet(c, admin, replicas), queue: newQueue(admin, replicas), register: newRegister(admin, replicas)}
	for client, js := range contexts {
		w.repeat(20*time.Millisecond, w.set.adder(client, js))
		w.repeat(100*time.Millisecond, w.queue.producer(client, js))
		w.repeat(50*time.Millisecond, w.queue.consumer(c.clients[client].Conn))
		w.repeat(30*time.Millisecond, w.register.client(client, js))
	}
	return w
}

func addStream(js nats.JetStreamContext, config *nats.StreamConfig) {
	await(config.Name+" is created", func() error {
		_, err := js.AddStream(config)
		return err
	})
}

func (w *traffic) repeat(pause time.Duration, operation func() error) {
	count := &atomic.Int64{}
	w.successes = append(w.successes, count)
	w.clients.Go(func() {
		for ; !w.stopped.Load(); time.Sleep(pause) {
			if operation() == nil {
				count.Add(1)
			}
			for left := *slowdown - 1; left > 0 && !w.hurried.Load(); left-- {
				time.Sleep(pause)
			}
		}
	})
}

// hurry lets the next fault meet slowed clients at their full rate.
func (w *traffic) hurry() {
	w.hurried.Store(true)
	time.AfterFunc(time.Second, func() { w.hurried.Store(false) })
	time.Sleep(time.Second / 2)
}

// awaitProgress waits until each client has had another success.
func (w *traffic) awaitProgress() {
	for client, count := range w.successes {
		before := count.Load()
		await(fmt.Sprint("client ", client, " goes on"), func() error {
			if count.Load() == before {
				return errors.New("no operation succeeds")
			}
			return nil
		})
	}
}

func (w *traffic) stop() {
	w.stopped.Store(true)
	w.clients.Wait()
}

func (w *traffic) check(c *cluster, recovered bool) {
	if count := len(w.failovers); count > 0 {
		slices.Sort(w.failovers)
		fmt.Printf("  writes go on after %.1f s (median of %d), at most %.1f s\n",
			w.failovers[count/2].Seconds(), count, w.failovers[count-1].Seconds())
	}
	w.register.check(c)
	w.set.check(recovered)
	w.queue.check(c)
}
