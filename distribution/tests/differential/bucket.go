package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/nats-io/nats.go/jetstream"
)

func entry(e jetstream.KeyValueEntry) string {
	return fmt.Sprint(e.Revision(), " ", e.Key(), " ", e.Operation(), " ", digest(nil, e.Value()))
}

// useBucket goes through the client's key/value API.
func (r *run) useBucket(*stream) {
	s := r.streamOfKind("bucket")
	if s == nil {
		return
	}
	key, pattern := r.known(s)[len(s.prefix)+1:], r.filter(s)[len(s.prefix)+1:]
	verb := pick(r, "get", "get", "history", "history", "watch", "watch history", "keys", "create", "update", "delete", "purge")
	r.change(s, fmt.Sprint("bucket ", verb, " ", key, " ", pattern), func(c *side) (all []string) {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		defer cancel()
		kv, err := checked(jetstream.New(c.Conn)).KeyValue(ctx, strings.TrimPrefix(s.name, "KV_"))
		if err != nil {
			return []string{err.Error()}
		}
		switch verb {
		case "get", "update":
			e, err := kv.Get(ctx, key)
			if err != nil {
				return []string{err.Error()}
			} else if verb == "update" {
				return []string{fmt.Sprint(kv.Update(ctx, key, []byte("updated"), e.Revision()))}
			}
			return []string{entry(e)}
		case "history":
			return watch(ctx, kv, key, jetstream.IncludeHistory())
		case "watch":
			return watch(ctx, kv, pattern)
		case "watch history":
			return watch(ctx, kv, pattern, jetstream.IncludeHistory())
		case "keys":
			return watch(ctx, kv, ">", jetstream.IgnoreDeletes(), jetstream.MetaOnly())
		case "create":
			return []string{fmt.Sprint(kv.Create(ctx, key, []byte("created")))}
		case "delete":
			return []string{fmt.Sprint(kv.Delete(ctx, key))}
		}
		return []string{fmt.Sprint(kv.Purge(ctx, key))}
	})
	r.compareState(s)
}

func watch(ctx context.Context, kv jetstream.KeyValue, pattern string, options ...jetstream.WatchOpt) (all []string) {
	watcher, err := kv.Watch(ctx, pattern, options...)
	if err != nil {
		return []string{err.Error()}
	}
	defer watcher.Stop()
	for e := range watcher.Updates() {
		if e == nil {
			return all
		}
		all = append(all, entry(e))
	}
	return append(all, "no end")
}
