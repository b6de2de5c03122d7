package main

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/nats-io/nats.go"
)

// register reads, writes and compares-and-sets keys of a bucket. Porcupine checks that the history
// of each key is linearizable. A key lasts longer than an outage, so that its history spans faults.
type register struct {
	began time.Time

	sync.Mutex
	histories map[string][]porcupine.Operation
}

// access is one operation. Each value is written once; the empty value stands for no key.
type access struct {
	reads, writes bool
	old, value    string
}

var registerModel = porcupine.Model{
	Init: func() any { return "" },
	Step: func(state, input, _ any) (bool, any) {
		a := input.(access)
		if a.writes {
			return !a.reads || state == a.old, a.value
		}
		return state == a.old, state
	},
}

func newRegister(js nats.JetStreamContext, replicas int) *register {
	await("the bucket is created", func() error {
		_, err := js.CreateKeyValue(&nats.KeyValueConfig{Bucket: "REGISTER", Replicas: replicas})
		return err
	})
	return &register{began: time.Now(), histories: map[string][]porcupine.Operation{}}
}

func (r *register) client(client int, js nats.JetStreamContext) func() error {
	var bucket nats.KeyValue
	await("the bucket is bound", func() (err error) {
		bucket, err = js.KeyValue("REGISTER")
		return err
	})
	count := 0
	return func() (err error) {
		count++
		key, value := fmt.Sprint(int(time.Since(r.began).Minutes())), fmt.Sprint(client, "-", count)
		call := r.now()
		if rand.IntN(3) == 0 {
			_, err = bucket.PutString(key, value)
			return r.note(key, call, access{writes: true, value: value}, err)
		}
		entry, err := bucket.Get(key)
		if errors.Is(err, nats.ErrKeyNotFound) {
			return r.note(key, call, access{reads: true}, nil)
		} else if err != nil {
			return err
		}
		old := string(entry.Value())
		if err = r.note(key, call, access{reads: true, old: old}, nil); rand.IntN(2) == 0 {
			return err
		}
		call = r.now()
		if _, err = bucket.Update(key, []byte(value), entry.Revision()); errors.Is(err, nats.ErrKeyExists) {
			return nil // rejected, so nobody may read the value
		}
		return r.note(key, call, access{true, true, old, value}, err)
	}
}

func (r *register) now() int64 { return int64(time.Since(r.began)) }

// note adds an operation. A write that failed may take effect at any later time.
func (r *register) note(key string, call int64, a access, err error) error {
	end := r.now()
	if err != nil {
		end = math.MaxInt64
	}
	r.Lock()
	defer r.Unlock()
	r.histories[key] = append(r.histories[key], porcupine.Operation{Input: a, Call: call, Return: end})
	return err
}

func (r *register) check(c *cluster) {
	operations, results := 0, map[porcupine.CheckResult]int{}
	for _, history := range r.histories {
		seen := map[string]bool{}
		each(history, func(o porcupine.Operation) { seen[o.Input.(access).old] = true })
		// A failed write that nobody has read changes no verdict, but would double the search.
		history = slices.DeleteFunc(history, func(o porcupine.Operation) bool {
			return o.Return == math.MaxInt64 && !seen[o.Input.(access).value]
		})
		operations += len(history)
		results[porcupine.CheckOperationsTimeout(registerModel, history, time.Minute)]++
	}
	c.report(results[porcupine.Ok] == len(r.histories), "register: %d operations, %d of %d keys linearizable, %d undecided",
		operations, results[porcupine.Ok], len(r.histories), results[porcupine.Unknown])
}
