package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"natrium.io/tests/web"
)

const webName = "WEB"

func (r *run) newWebClient() *web.Client {
	c := &web.Client{User: loadAccount, Patience: patience}
	for _, s := range r.cluster {
		c.Addresses = append(c.Addresses, s.api)
	}
	return c
}

func isWrongAnswer(err error) bool {
	return errors.Is(err, web.ErrWrong) || errors.Is(err, web.ErrBroken)
}

func (r *run) createWebStreams() error {
	c := newClient(webName, r.cluster)
	defer c.close()
	return c.do(func(ctx context.Context) error {
		_, noStream := c.CreateStream(ctx, jetstream.StreamConfig{Name: webName, Replicas: 3, MaxMsgs: int64(retained() / 4)})
		_, noBucket := c.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: webName, Replicas: 3})
		_, noStore := c.CreateObjectStore(ctx, jetstream.ObjectStoreConfig{Bucket: webName, Replicas: 3})
		return errors.Join(noStream, noBucket, noStore)
	})
}

// useHTTP publishes like a flow, follows the stream as events, and overwrites a key and an object.
func (r *run) useHTTP(load context.Context) error {
	if err := r.createWebStreams(); err != nil {
		return err
	}
	c, followed := r.newWebClient(), newLedger()
	defer c.Close()
	var follower sync.WaitGroup
	defer follower.Wait()
	following, stop := context.WithCancel(context.Background())
	defer stop()
	follower.Go(func() { r.check("HTTP events", r.followEvents(following, followed)) })
	key, object := &web.Register{Path: "kv/WEB/key", Size: messageSize}, &web.Register{Path: "objects/WEB/object", Size: objectSize}
	var last uint64
	err := repeat(load, 4*publishInterval(), func(n uint64) error {
		err := retry(func() error {
			ack, err := c.Store(webName, fmt.Sprint(n), payload(webName, n, messageSize))
			if err != nil {
				return err
			}
			r.count("HTTP messages acknowledged")
			return checkSequence(n, ack.Seq)
		})
		for period, register := range map[uint64]*web.Register{5: key, 20: object} {
			if err == nil && n%period == 0 {
				err = retry(func() error { return register.Advance(c) })
			}
		}
		last = n
		return errors.Join(err, followed.await(n, retained()/8))
	})
	if err != nil {
		return err
	}
	return followed.await(last, 0)
}

func (r *run) followEvents(following context.Context, followed *ledger) error {
	c, random, last := r.newWebClient(), newRandom("events", 0), uint64(0)
	return repeat(following, 200*time.Millisecond, func(uint64) (altered error) {
		r.count("HTTP event streams")
		lastHeard := time.Now()
		err := c.Follow(following, webName, last, func(data string) bool {
			last, lastHeard = last+1, time.Now()
			followed.add(last)
			altered = checkPayload(webName, last, []byte(data))
			return altered == nil && random.IntN(100) > 0
		})
		if isWrongAnswer(err) {
			return err
		}
		history.addFailure(err, lastHeard)
		return altered // the publisher notices if other errors last
	})
}
