package main

import (
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

// queue passes jobs through a work queue. Each job that was acknowledged to its producer must be
// delivered, and none again once the acknowledgement of its consumer was confirmed.
type queue struct {
	sync.Mutex
	enqueued  []string
	delivered map[string]bool
	finished  map[string]time.Time
	repeated  int
}

func newQueue(js nats.JetStreamContext, replicas int) *queue {
	addStream(js, &nats.StreamConfig{Name: "QUEUE", Replicas: replicas, Retention: nats.WorkQueuePolicy})
	await("the consumer is created", func() error {
		_, err := js.AddConsumer("QUEUE",
			&nats.ConsumerConfig{Durable: "worker", AckPolicy: nats.AckExplicitPolicy, AckWait: 2 * clientTimeout})
		return err
	})
	return &queue{delivered: map[string]bool{}, finished: map[string]time.Time{}}
}

func (q *queue) producer(client int, js nats.JetStreamContext) func() error {
	count := 0
	return func() error {
		count++
		job := fmt.Sprint("job-", client, "-", count)
		_, err := js.Publish("QUEUE", []byte(job), nats.RetryAttempts(0))
		q.Lock()
		defer q.Unlock()
		if err == nil {
			q.enqueued = append(q.enqueued, job)
		}
		return err
	}
}

// consumer pulls with a reply subject for each request, so it never takes a late delivery for a new one.
func (q *queue) consumer(client *nats.Conn) func() error {
	return func() error {
		began := time.Now()
		inbox := must(client.SubscribeSync(nats.NewInbox()))
		defer inbox.Unsubscribe()
		pull := fmt.Appendf(nil, `{"batch":1,"expires":%d}`, clientTimeout/2)
		if err := client.PublishRequest("$JS.API.CONSUMER.MSG.NEXT.QUEUE.worker", inbox.Subject, pull); err != nil {
			return err
		}
		message, err := inbox.NextMsg(clientTimeout)
		if err != nil || len(message.Data) == 0 {
			return fmt.Errorf("no job: %v", err)
		}
		job := string(message.Data)
		_, err = client.Request(message.Reply, []byte("+ACK"), clientTimeout)
		q.Lock()
		defer q.Unlock()
		q.delivered[job] = true
		if at, was := q.finished[job]; was && at.Before(began) {
			q.repeated++
		} else if err == nil {
			q.finished[job] = time.Now()
		}
		return err
	}
}

func (q *queue) lost() (count int) {
	for _, job := range q.enqueued {
		if !q.delivered[job] {
			count++
		}
	}
	return count
}

// check drains the queue until no job is missing, or none has come for several times ack_wait.
func (q *queue) check(c *cluster) {
	take := q.consumer(c.clients[0].Conn)
	for last := time.Now(); q.lost() > 0 && time.Since(last) < 10*clientTimeout; time.Sleep(time.Millisecond) {
		if take() == nil {
			last = time.Now()
		}
	}
	c.report(q.lost()+q.repeated == 0, "queue: %d acknowledged, %d lost, %d delivered after they were finished",
		len(q.enqueued), q.lost(), q.repeated)
}
