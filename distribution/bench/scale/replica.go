// A scenario about replicas that catch up with a bucket whose sequences are full of gaps.

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"natrium.io/tests/rig"
)

const (
	replicaAccounts = "no_auth_user: app\naccounts {\nAPP { jetstream: enabled, users: [{user: app, password: p}] }\n}\n"
	catchUpPatience = 15 * time.Minute
	putsPerSecond   = 2000
)

func replica(r *run) {
	ports := must(rig.ReservePorts())
	defer ports.Close()
	all := r.cluster(ports, 3, replicaAccounts)
	for _, s := range all[1:] {
		defer s.stop(syscall.SIGKILL)
	}
	r.blocks += "server_tags: [first]\n"
	r.start()
	n := scaled(500_000)
	must(r.js.CreateKeyValue(r.ctx, jetstream.KeyValueConfig{Bucket: "B", Placement: &jetstream.Placement{Tags: []string{"first"}}}))
	random := rand.New(rand.NewPCG(1, 1))
	overwrite := func(int) nats.Msg { return put(random.IntN(n)) }
	r.fill("KV_B", n, put)
	check(r.publish(n, overwrite))

	config := r.stream("KV_B").CachedInfo().Config
	config.Replicas, config.Placement = 3, &jetstream.Placement{}
	r.catchUp("new", overwrite, func() { must(r.js.UpdateStream(r.ctx, config)) })

	away := all[2]
	r.noteSurvival("new", away)
	away.stop(syscall.SIGTERM)
	r.lead("s0")
	check(r.publish(n/2, overwrite))
	r.catchUp("lagging", overwrite, away.launch)
	for i, s := range all {
		r.noteSurvival(fmt.Sprint("s", i), s)
	}
	last := r.stream("KV_B").CachedInfo().State
	for _, name := range []string{"s1", "s2"} {
		r.lead(name)
		state := r.stream("KV_B").CachedInfo().State
		expect("keys on "+name, int(state.NumSubjects), n)
		expect("messages on "+name, int(state.Msgs), n)
		expect("first sequence on "+name, int(state.FirstSeq), int(last.FirstSeq))
		expect("last sequence on "+name, int(state.LastSeq), int(last.LastSeq))
	}
}

// catchUp notes the time from begin until three replicas are current, while keys are overwritten.
func (r *run) catchUp(name string, overwrite func(int) nats.Msg, begin func()) {
	nc, js := r.connect()
	defer nc.Close()
	var elections atomic.Int64
	must(nc.Subscribe("$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED.KV_B", func(*nats.Msg) { elections.Add(1) }))
	const burst = putsPerSecond / 50
	stall := highest(time.Second/50, func() int {
		start := time.Now()
		for i := range burst {
			m := overwrite(i)
			if i < burst-1 {
				nc.PublishMsg(&m)
			} else {
				ctx, cancel := context.WithTimeout(r.ctx, 10*time.Second)
				js.PublishMsg(ctx, &m) // a lost one shows as a stall
				cancel()
			}
		}
		return int(time.Since(start).Milliseconds())
	}, func() {
		r.timed(name, func() {
			begin()
			for end := time.Now().Add(catchUpPatience); !r.hasReplicas(); time.Sleep(time.Second / 4) {
				check(r.ctx.Err())
				if time.Now().After(end) {
					panic(errors.New(name + " replicas do not catch up"))
				}
			}
		})
	})
	r.note(name+"_stall_ms", stall)
	r.note(name+"_elections", elections.Load())
}

func (r *run) bucketInfo() (*jetstream.StreamInfo, bool) {
	ctx, cancel := context.WithTimeout(r.ctx, 5*time.Second)
	defer cancel()
	stream, err := r.js.Stream(ctx, "KV_B")
	if err != nil || stream.CachedInfo().Cluster == nil {
		return nil, false
	}
	return stream.CachedInfo(), true
}

func (r *run) hasReplicas() bool {
	info, ok := r.bucketInfo()
	return ok && len(info.Cluster.Replicas) == 2 && info.Cluster.Replicas[0].Current && info.Cluster.Replicas[1].Current
}

// lead makes a server the leader of the bucket, so that the stream's info has its state.
func (r *run) lead(name string) {
	r.until(func() bool {
		if info, ok := r.bucketInfo(); ok && info.Cluster.Leader == name {
			return true
		}
		r.nc.Request("$JS.API.STREAM.LEADER.STEPDOWN.KV_B", fmt.Appendf(nil, `{"placement":{"preferred":%q}}`, name), 5*time.Second)
		time.Sleep(time.Second)
		return false
	})
}

// noteSurvival notes the peak memory of a server, and fails if it has run out of heap.
func (r *run) noteSurvival(name string, s *server) {
	if line := regexp.MustCompile(`.*(OutOfMemory|Plugin \S+ failed).*`).Find(must(os.ReadFile(filepath.Join(s.dir, "log")))); line != nil {
		panic(errors.New(string(line)))
	}
	r.noteMB(name+"_peak_rss", s.proc("status", "VmHWM:", 0)<<10)
}
