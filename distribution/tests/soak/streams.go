package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

const messageSize = 2048

// A flow is a stream that lasts the whole run. Its one publisher repeats message n until it is acknowledged,
// so that it must get sequence n: a lower one shows a loss, and a higher one a double.
type flow struct {
	*run
	config    jetstream.StreamConfig
	entrances []*server
	durables  []string
}

// retained is a minute of messages, so that the streams are full early in the first quarter.
func retained() uint64 { return uint64(60 * *rate) }

func (r *run) flows() []flow {
	type config = jetstream.StreamConfig
	limit, one := int64(retained()), []string{"a"}
	archived := map[string]string{"natrium.archive": "lasting", "natrium.local_bytes": "64KB"}
	return []flow{
		{r, config{Name: "LIMITS", MaxMsgs: limit}, r.cluster, one},
		{r, config{Name: "MEMORY", MaxMsgs: limit, Storage: jetstream.MemoryStorage}, r.cluster, one},
		{r, config{Name: "INTEREST", Retention: jetstream.InterestPolicy}, r.cluster, []string{"a", "b"}},
		{r, config{Name: "QUEUE", Retention: jetstream.WorkQueuePolicy}, []*server{r.leaf}, one},
		{r, config{Name: "SOLE", Retention: jetstream.WorkQueuePolicy, Replicas: 1}, r.cluster, one},
		{r, config{Name: "ARCHIVED", MaxMsgs: limit, Metadata: archived}, r.cluster, one},
	}
}

func (f flow) play(load context.Context) error {
	c := newClient(f.config.Name, f.entrances)
	defer c.close()
	if err := c.do(func(ctx context.Context) error { return f.create(ctx, c) }); err != nil {
		return err
	}
	var workers sync.WaitGroup
	defer workers.Wait()
	working, endWork := context.WithCancel(context.Background())
	defer endWork()
	var ledgers []*ledger
	for _, durable := range f.durables {
		confirmed := newLedger()
		ledgers = append(ledgers, confirmed)
		workers.Go(func() { f.check("consumer "+durable+" of "+c.name, f.work(working, durable, confirmed)) })
	}
	var last uint64
	awaitWorkers := func(lag uint64) (err error) {
		for _, confirmed := range ledgers {
			err = errors.Join(err, confirmed.await(last, lag))
		}
		return err
	}
	err := repeat(load, publishInterval(), func(n uint64) error {
		if err := f.publish(c, n); err != nil {
			return err
		}
		if last = n; f.config.MaxMsgs > 0 && n%50 == 0 {
			if err := f.readBack(c, n-c.random.Uint64N(min(n, retained()))); err != nil {
				return err
			}
		}
		return awaitWorkers(retained() / 2) // the limit must not remove what they have yet to read
	})
	if err != nil {
		return err
	}
	return errors.Join(awaitWorkers(0), f.audit(c, last))
}

func (f flow) create(ctx context.Context, c *client) error {
	config := f.config
	config.Subjects, config.Replicas = []string{config.Name + ".>"}, cmp.Or(config.Replicas, 3)
	_, err := c.CreateStream(ctx, config)
	for _, durable := range f.durables {
		if err == nil {
			_, err = c.CreateConsumer(ctx, config.Name, jetstream.ConsumerConfig{Durable: durable, AckWait: requestTimeout})
		}
	}
	return err
}

// publish gives each message a subject of its own, to show tables that never forget one.
func (f flow) publish(c *client, n uint64) error {
	data, begin := payload(c.name, n, messageSize), time.Now()
	return c.do(func(ctx context.Context) error {
		ack, err := c.Publish(ctx, fmt.Sprint(c.name, ".", n), data, jetstream.WithMsgID(fmt.Sprint(n)))
		if err != nil {
			return err
		}
		f.latencies.add(time.Since(begin))
		f.count("messages acknowledged by " + c.name)
		return checkSequence(n, ack.Sequence)
	})
}

func checkSequence(n, sequence uint64) error {
	switch {
	case sequence < n:
		return violationf("lost: message %d got the sequence %d", n, sequence)
	case sequence > n:
		return violationf("doubled: message %d got the sequence %d", n, sequence)
	}
	return nil
}

func checkPayload(stream string, sequence uint64, data []byte) error {
	if !bytes.Equal(data, payload(stream, sequence, messageSize)) {
		return violationf("message %d has another payload than was published", sequence)
	}
	return nil
}

func (f flow) work(working context.Context, durable string, confirmed *ledger) error {
	c := newClient(f.config.Name+durable, f.entrances)
	defer c.close()
	return repeat(working, 500*time.Millisecond, func(uint64) error {
		if c.random.IntN(40) == 0 {
			c.close()
		}
		var replies map[uint64]string
		err := c.do(func(ctx context.Context) (err error) {
			replies, err = f.fetch(ctx, c, durable, confirmed)
			return err
		})
		if err != nil {
			return err
		}
		for n, reply := range replies {
			err := c.do(func(ctx context.Context) error {
				_, err := c.Conn().RequestWithContext(ctx, reply, []byte("+ACK"))
				return err
			})
			if err != nil {
				return fmt.Errorf("the ack of %d: %w", n, err)
			}
			confirmed.add(n)
		}
		return nil
	})
}

// fetch returns the ack subjects of a batch. It leaves a few out, so that they are delivered again.
func (f flow) fetch(ctx context.Context, c *client, durable string, confirmed *ledger) (map[uint64]string, error) {
	consumer, err := c.Consumer(ctx, f.config.Name, durable)
	if err != nil {
		return nil, err
	}
	batch, err := consumer.Fetch(2**rate, jetstream.FetchMaxWait(time.Second))
	if err != nil {
		return nil, err
	}
	replies := map[uint64]string{}
	for message := range batch.Messages() {
		metadata, err := message.Metadata()
		if err != nil {
			return nil, violation{err}
		}
		n := metadata.Sequence.Stream
		if confirmed.has(n) {
			return nil, violationf("doubled: message %d is delivered after its confirmed ack", n)
		}
		if err := checkPayload(f.config.Name, n, message.Data()); err != nil {
			return nil, err
		}
		if c.random.IntN(100) > 0 {
			replies[n] = message.Reply()
		}
	}
	return replies, batch.Error()
}

func (f flow) readBack(c *client, n uint64) error {
	return c.do(func(ctx context.Context) error {
		stream, err := c.Stream(ctx, c.name)
		if err != nil {
			return err
		}
		message, err := stream.GetMsg(ctx, n)
		if err != nil {
			return fmt.Errorf("reading message %d: %w", n, err)
		}
		return checkPayload(c.name, n, message.Data)
	})
}

// audit expects the newest messages in a stream with limits, and none in the others.
func (f flow) audit(c *client, last uint64) error {
	kept := min(last, uint64(f.config.MaxMsgs))
	err := c.do(func(ctx context.Context) error {
		stream, err := c.Stream(ctx, c.name)
		if err != nil {
			return err
		}
		if state := stream.CachedInfo().State; state.LastSeq != last || state.Msgs != kept {
			return pending{fmt.Errorf("it has %d messages up to %d, not %d up to %d", state.Msgs, state.LastSeq, kept, last)}
		}
		return nil
	})
	for n := last - kept + 1; n <= last && err == nil; n++ {
		err = f.readBack(c, n)
	}
	return err
}
