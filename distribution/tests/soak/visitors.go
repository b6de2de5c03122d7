package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// sendVisitors connects clients that use ever new subjects, and leave their subscriptions and consumers behind.
func (r *run) sendVisitors(load context.Context) error {
	sender := newClient("sender", []*server{r.leaf})
	defer sender.close()
	streams := []string{"LIMITS", "MEMORY", "ARCHIVED", "KV_KEYS"}
	for _, name := range streams {
		if err := sender.do(func(ctx context.Context) error {
			_, err := sender.Stream(ctx, name)
			if errors.Is(err, jetstream.ErrStreamNotFound) { // its workload is about to create it
				return pending{err}
			}
			return err
		}); err != nil {
			return err
		}
	}
	return repeat(load, 250*time.Millisecond, func(n uint64) error {
		c := newClient(fmt.Sprint("visitor", n), r.all)
		defer c.close()
		c.urls = append(c.urls, "ws://"+r.steady.websocket, "ws://"+r.reloaded.websocket)
		r.count("NATS visitors")
		return c.do(func(ctx context.Context) error {
			if err := receiveFrom(ctx, sender, c); err != nil || n%4 != 0 {
				return err
			}
			const lifetime = 2 * time.Second
			begin := time.Now()
			consumer, err := c.CreateConsumer(ctx, pick(c.random, streams),
				jetstream.ConsumerConfig{InactiveThreshold: lifetime})
			if err != nil {
				return err
			}
			if _, err = consumer.Next(jetstream.FetchMaxWait(time.Second)); err != nil && time.Since(begin) > lifetime {
				return pending{err} // the consumer has expired, as after a timeout
			}
			return err
		})
	})
}

// receiveFrom publishes until the visitor's interest has reached the sender's server.
func receiveFrom(ctx context.Context, sender, visitor *client) error {
	subscription, err := visitor.Conn().QueueSubscribeSync(visitor.name+".*", pick(visitor.random, []string{"", visitor.name}))
	if err != nil {
		return err
	}
	for {
		if err := sender.do(func(context.Context) error { return sender.Conn().Publish(visitor.name+".hello", nil) }); err != nil {
			return err
		}
		if _, err := subscription.NextMsg(50 * time.Millisecond); err == nil || ctx.Err() != nil || !subscription.IsValid() {
			return err
		}
	}
}

func (r *run) scrape(load context.Context) error {
	random, scraper := newRandom("scraper", 0), http.Client{Timeout: requestTimeout}
	pages := []string{"varz", "connz?subs=1", "routez", "leafz", "jsz?consumers=1", "accountz", "streamz", "metrics"}
	return repeat(load, time.Second, func(uint64) error {
		url := "http://" + pick(random, r.cluster).monitor + "/" + pick(random, pages)
		return retry(func() error {
			answer, err := scraper.Get(url)
			if err != nil {
				return err
			}
			defer answer.Body.Close()
			if answer.StatusCode != http.StatusOK {
				return fmt.Errorf("%s: %s", url, answer.Status)
			}
			_, err = io.Copy(io.Discard, answer.Body)
			return err
		})
	})
}
