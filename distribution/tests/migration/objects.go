package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/nats-io/nats.go/jetstream"
)

const objectBucket = "files"

func (s *side) useObjects(what string, use func(context.Context, jetstream.ObjectStore) error) {
	must(s.run.eventually(what+" at the "+s.name, func() error {
		ctx, cancel := context.WithTimeout(s.run.ctx, *patience/4)
		defer cancel()
		store, err := checked(jetstream.New(s.Conn)).ObjectStore(ctx, objectBucket)
		if err != nil {
			return err
		}
		return use(ctx, store)
	}))
}

func (r *run) fillObjects() {
	must(r.eventually("creating the object store", func() error {
		config := jetstream.ObjectStoreConfig{Bucket: objectBucket, Replicas: *originServers}
		_, err := checked(jetstream.New(r.origin.Conn)).CreateObjectStore(r.ctx, config)
		return err
	}))
	count := 4 + *megabytes/16
	for i := range count {
		r.putObject(r.origin, fmt.Sprint("file ", i), *megabytes<<20/100*objectsPercent/count)
	}
}

func (r *run) putObject(at *side, name string, size int) {
	data := make([]byte, size)
	checked(rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, r.random.Uint64()))).Read(data))
	r.objects[name] = sha256.Sum256(data)
	at.useObjects("putting "+name, func(ctx context.Context, store jetstream.ObjectStore) error {
		_, err := store.PutBytes(ctx, name, data)
		return err
	})
}

func (r *run) deleteObject(name string) {
	delete(r.objects, name)
	r.origin.useObjects("deleting "+name, func(ctx context.Context, store jetstream.ObjectStore) error { return store.Delete(ctx, name) })
}

// checkObjects compares the store's messages, and then uses it at the target.
func (r *run) checkObjects() {
	s := &stream{run: r, kind: kind{name: "OBJ_" + objectBucket}, findings: findings{}}
	read := func(at *side) contents {
		entries := map[int]entry{}
		return contents{entries, at.scan(s.name, func(m storedMessage) { record(func() { entries[m.Sequence] = entryOf(m) }) })}
	}
	before, after := read(r.origin), read(r.target)
	if s.checkSame(before, after); len(after.entries) > len(before.entries) {
		s.findings.add(surviving, "%d messages in place of %d", len(after.entries), len(before.entries))
	}
	s.reportFindings()
	r.putObject(r.target, "file 2", 200_000)
	for name, sum := range r.objects {
		r.target.useObjects("getting "+name, func(ctx context.Context, store jetstream.ObjectStore) error {
			data, err := store.GetBytes(ctx, name)
			if err == nil && sha256.Sum256(data) != sum {
				return errors.New("it has other contents")
			}
			return err
		})
	}
}
