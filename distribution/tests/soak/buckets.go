package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

const keyCount, objectCount, objectSize = 50, 16, 256 << 10

// useBucket overwrites keys in turn. Write n expects the key's former revision, and must get revision n.
func (r *run) useBucket(load context.Context) error {
	c := newClient("KEYS", r.cluster)
	defer c.close()
	err := c.do(func(ctx context.Context) error {
		_, err := c.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: c.name, History: 3, Replicas: 3})
		return err
	})
	if err != nil {
		return err
	}
	return repeat(load, 4*publishInterval(), func(n uint64) error {
		key := fmt.Sprint("key.", n%keyCount)
		return c.do(func(ctx context.Context) error {
			bucket, err := c.KeyValue(ctx, c.name)
			if err != nil {
				return err
			}
			// The update is refused if an earlier try has succeeded, so the read decides. It may come from a replica that lags.
			_, updateErr := bucket.Update(ctx, key, payload(c.name, n, messageSize), n-min(n, keyCount))
			if updateErr != nil && !errors.Is(updateErr, jetstream.ErrKeyRevisionMismatch) {
				return updateErr
			}
			entry, err := bucket.Get(ctx, key)
			if errors.Is(err, jetstream.ErrKeyNotFound) || err == nil && entry.Revision() < n {
				return pending{errors.Join(fmt.Errorf("%s lacks revision %d", key, n), updateErr)}
			} else if err != nil {
				return err
			}
			r.count("values written")
			return errors.Join(checkSequence(n, entry.Revision()), checkPayload(c.name, n, entry.Value()))
		})
	})
}

// useObjects replaces objects in turn, and reads each one just before.
func (r *run) useObjects(load context.Context) error {
	c := newClient("OBJECTS", r.cluster)
	defer c.close()
	err := c.do(func(ctx context.Context) error {
		// The TTL removes the chunks of uploads that an outage has cut off.
		_, err := c.CreateObjectStore(ctx, jetstream.ObjectStoreConfig{Bucket: c.name, Replicas: 3, TTL: 10 * time.Minute})
		return err
	})
	if err != nil {
		return err
	}
	withStore := func(step func(context.Context, jetstream.ObjectStore) error) error {
		return c.do(func(ctx context.Context) error {
			store, err := c.ObjectStore(ctx, c.name)
			if err != nil {
				return err
			}
			return step(ctx, store)
		})
	}
	return repeat(load, time.Second, func(n uint64) error {
		name := fmt.Sprint("object-", n%objectCount)
		if n > objectCount {
			err := withStore(func(ctx context.Context, store jetstream.ObjectStore) error {
				data, err := store.GetBytes(ctx, name)
				if err == nil && !bytes.Equal(data, payload(c.name, n-objectCount, objectSize)) {
					return fmt.Errorf("lost: %s is not its last version", name)
				}
				return err
			})
			if err != nil {
				return err
			}
			r.count("objects read back")
		}
		return withStore(func(ctx context.Context, store jetstream.ObjectStore) error {
			_, err := store.PutBytes(ctx, name, payload(c.name, n, objectSize))
			return err
		})
	})
}
