package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"natrium.io/tests/web"
)

func (w *site) newClient(servers ...*server) *web.Client {
	c := &web.Client{User: appAccount, Patience: *patience}
	each(servers, func(s *server) { c.Addresses = append(c.Addresses, s.api) })
	return c
}

func (w *site) isStill(era int64) bool { return era%2 == 0 && w.era.Load() == era }

// judgeError reports a fault unless an operation explains the error of a step.
func (w *site) judgeError(err error, era int64, begin instant) {
	if err == nil {
		return
	}
	w.note("  %v", err)
	if w.count(fmt.Sprint("status-", web.StatusOf(err)), 1); !w.isExcused(err, era, begin) {
		w.fault("%v", err)
	}
}

func (w *site) isExcused(err error, era int64, begin instant) bool {
	switch status, since := web.StatusOf(err), (period{begin, never}); {
	case errors.Is(err, web.ErrBroken), w.isStrict.Load():
		return false
	case errors.Is(err, web.ErrNoAnswer):
		return w.hadOutage(listeners, since)
	case errors.Is(err, web.ErrWrong), status == http.StatusNotFound:
		return !w.isStill(era)
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return w.hadOutage(credentials, since)
	default: // a download that breaks off, a write that meets its earlier try, or a stream without a leader
		return slices.Contains([]int{0, 409, 412, 503, 504}, status) && begin <= instant(w.recovery.Load())
	}
}

// A writer makes the step that a client repeats during one era. The name is new in each.
type writer func(c *web.Client, name string, era int64) (step func() error)

func (w *site) startWriters(more ...writer) (stop func()) {
	var tasks []task
	for i, begin := range append([]writer{w.publisher, w.publisher, w.registers("kv", 100), w.registers("objects", 200_000)}, more...) {
		successes, c := &atomic.Int64{}, w.newClient(w.servers...)
		w.successes = append(w.successes, successes)
		tasks = append(tasks, func(ctx context.Context) {
			defer c.Close()
			for life := 0; ctx.Err() == nil; life++ {
				era := w.era.Load()
				step := begin(c, fmt.Sprint("w", i, "-", life), era)
				for err := error(nil); !errors.Is(err, web.ErrWrong) && sleep(ctx, 20*time.Millisecond) && w.era.Load() == era; {
					sent := now()
					if err = step(); err == nil {
						successes.Add(1)
					}
					w.judgeError(err, era, sent)
				}
			}
		})
	}
	return inBackground(w.ctx, tasks...)
}

// publisher repeats each key until it is acknowledged, and some of them once more.
func (w *site) publisher(c *web.Client, name string, era int64) func() error {
	count, tries, known := 0, 0, uint64(0)
	return func() error {
		key := fmt.Sprint(name, "-", count)
		ack, err := c.Store("EVENTS", key, []byte(key))
		if tries++; err != nil {
			return err
		}
		if tries == 1 && ack.Duplicate || known != 0 && (ack.Seq != known || !ack.Duplicate) {
			return fmt.Errorf("%w: try %d of %s gets %+v after the sequence %d", web.ErrWrong, tries, key, ack, known)
		}
		w.record(func() {
			if w.isStill(era) {
				w.acknowledged[key] = int(ack.Seq)
			}
		})
		w.count("acknowledged", 1)
		if known = ack.Seq; rand.IntN(4) > 0 {
			count, tries, known = count+1, 0, 0
		}
		return nil
	}
}

// registers writes some versions of a key or an object, deletes it, and goes on to the next.
func (w *site) registers(route string, size int) writer {
	return func(c *web.Client, name string, _ int64) func() error {
		var r *web.Register
		count := 0
		return func() error {
			w.count(route, 1)
			if r == nil {
				count++
				r = &web.Register{Path: fmt.Sprint(route, "/B/", name, "-", count), Size: size}
			}
			if r.Version < 5 {
				return r.Advance(c)
			}
			defer func() { r = nil }()
			return r.Delete(c)
		}
	}
}

// repeaters writes a key or an object without conditions, so that only the Idempotency-Key makes a retry safe.
func (w *site) repeaters(route string, size int) writer {
	return func(c *web.Client, name string, _ int64) func() error {
		r := &web.Repeater{Path: route + "/B/" + name, Size: size}
		return func() error {
			w.count("repeated-"+route, 1)
			return r.Advance(c)
		}
	}
}

// startFollowers starts one reader of events that stays, and one that keeps hanging up.
func (w *site) startFollowers() {
	var tasks []task
	for i := range w.followed {
		c, era := w.newClient(w.servers...), w.era.Load()
		tasks = append(tasks, func(ctx context.Context) {
			for sleep(ctx, 50*time.Millisecond) {
				var last int
				w.record(func() { last = len(w.followed[i]) })
				lastHeard := now()
				err := c.Follow(ctx, "EVENTS", uint64(last), func(data string) bool {
					w.record(func() { w.followed[i] = append(w.followed[i], data) })
					lastHeard = now()
					return i == 0 || rand.IntN(40) > 0
				})
				if web.StatusOf(err) == http.StatusConflict { // it says that the stream was replaced
					err = fmt.Errorf("%w: %w", web.ErrWrong, err)
				}
				w.count("resumptions", 1)
				w.judgeError(err, era, lastHeard)
			}
		})
	}
	w.stopFollowers = inBackground(w.ctx, tasks...)
}
