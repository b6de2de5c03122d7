// Object versions through both object APIs of the Go client. Arguments: URL, bucket, object name, "new" or "legacy".
package main

import (
	"bytes"
	"context"
	"log"
	"os"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// store is what the two APIs have in common.
type store struct {
	put     func(name string, data []byte) error
	get     func(name string) ([]byte, error)
	headers func(name string) (nats.Header, error)
	remove  func(name string) error
	rename  func(from, to string) error
	link    func(name, to string) error
	count   func() int
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return value
}

func check(right bool, what string) {
	if !right {
		log.Panic(what)
	}
}

func current(nc *nats.Conn, bucket string) store {
	ctx := context.Background()
	b := must(must(jetstream.New(nc)).ObjectStore(ctx, bucket))
	return store{
		put: func(name string, data []byte) error { _, err := b.PutBytes(ctx, name, data); return err },
		get: func(name string) ([]byte, error) { return b.GetBytes(ctx, name) },
		headers: func(name string) (nats.Header, error) {
			return must(b.GetInfo(ctx, name)).Headers, nil
		},
		remove: func(name string) error { return b.Delete(ctx, name) },
		rename: func(from, to string) error { return b.UpdateMeta(ctx, from, jetstream.ObjectMeta{Name: to}) },
		link:   func(name, to string) error { _, err := b.AddLink(ctx, name, must(b.GetInfo(ctx, to))); return err },
		count:  func() int { return len(must(b.List(ctx))) },
	}
}

func legacy(nc *nats.Conn, bucket string) store {
	b := must(must(nc.JetStream()).ObjectStore(bucket))
	return store{
		put:     func(name string, data []byte) error { _, err := b.PutBytes(name, data); return err },
		get:     func(name string) ([]byte, error) { return b.GetBytes(name) },
		headers: func(name string) (nats.Header, error) { return must(b.GetInfo(name)).Headers, nil },
		remove:  b.Delete,
		rename:  func(from, to string) error { return b.UpdateMeta(from, &nats.ObjectMeta{Name: to}) },
		link:    func(name, to string) error { _, err := b.AddLink(name, must(b.GetInfo(to))); return err },
		count:   func() int { return len(must(b.List())) },
	}
}

func main() {
	nc := must(nats.Connect(os.Args[1]))
	defer nc.Close()
	open := map[string]func(*nats.Conn, string) store{"new": current, "legacy": legacy}[os.Args[4]]
	s, name := open(nc, os.Args[2]), os.Args[3]
	do := func(err error) { must(0, err) }
	content := func(n byte) []byte { return bytes.Repeat([]byte{n}, 100_000*int(n)) }
	has := func(name string, n byte) { check(bytes.Equal(must(s.get(name)), content(n)), "content of "+name) }
	numbers := func(of string) (all []string) {
		for _, line := range must(s.headers(of + "@versions")).Values("Version") {
			all = append(all, strings.TrimPrefix(strings.Fields(line)[1], "version="))
		}
		return all
	}

	for n := range byte(4) {
		do(s.put(name, content(n+1)))
	}
	v := numbers(name)
	slices.Reverse(v)
	check(len(v) == 3 && s.count() == 1, "the current version and two former ones, and one object")
	has(name+"@version="+v[1], 3)
	has(name+"@version="+v[2], 2)
	do(s.put(name+"@restore="+v[2], nil))
	has(name, 2)
	do(s.remove(name + "@version=" + v[1]))
	_, err := s.get(name + "@version=" + v[1])
	check(err != nil && len(numbers(name)) == 2, "a removed version is gone")

	// The client sends the description although chunks were refused.
	check(s.put(name, make([]byte, 3<<20)) != nil, "a put over max_bytes fails")
	has(name, 2)

	do(s.link("link", name+"@version="+v[0]))
	has("link", 4)
	do(s.remove("link"))
	do(s.remove(name))
	do(s.rename(name+"@version="+v[0], name))
	has(name, 4)
	do(s.rename(name, "renamed"))
	do(s.remove(name + "@versions"))
	has("renamed", 4)
	do(s.remove("renamed"))
	do(s.remove("renamed@versions"))
}
