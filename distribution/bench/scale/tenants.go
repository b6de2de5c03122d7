// A scenario about an account that does its worst, and another one that must not notice.

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"natrium.io/tests/rig"
)

var (
	servers = flag.Int("servers", 1, "servers and replicas of the scenario tenants")
	phases  = flag.String("phases", "", "regular expression for the phases of the scenario tenants, such as file_purge")
)

const tenantAccounts = `no_auth_user: greedy
accounts {
GREEDY { jetstream: enabled, users: [{user: greedy, password: p}] }
QUIET { jetstream: enabled, users: [{user: quiet, password: p}] }
$SYS { users: [{user: system, password: p}] }
}
`

// maxTenantP99 holds for one server. Three share the cores of the machine.
const maxTenantP99 = 50 * time.Millisecond

// quietStreams is enough for one of them to share a memory shard with the large stream on a small machine.
const quietStreams = 4

// tenancy is one pass over all kinds of requests, with one kind of storage.
type tenancy struct {
	*run
	storage    jetstream.StorageType
	subjects   int
	isMeasured bool
	quiet      jetstream.JetStream
	delivered  chan struct{}
	worst      time.Duration
	waits      []time.Duration
}

func tenants(r *run) {
	ports := must(rig.ReservePorts())
	defer ports.Close()
	all := r.cluster(ports, *servers, tenantAccounts)
	for _, s := range all[1:] {
		defer s.stop(syscall.SIGKILL)
	}
	r.start()
	var elections atomic.Int64
	for _, user := range []string{"greedy", "quiet", "system"} {
		nc := r.login(user)
		defer nc.Close()
		countElections(nc, &elections)
	}
	var worst time.Duration
	for _, isMeasured := range []bool{false, true} {
		for _, storage := range []jetstream.StorageType{jetstream.FileStorage, jetstream.MemoryStorage} {
			t := tenancy{run: r, storage: storage, subjects: scaled(1_000_000), isMeasured: isMeasured}
			if !isMeasured {
				t.subjects /= 10
			}
			t.pass()
			worst = max(worst, t.worst)
			t.judge()
		}
	}
	r.note("worst_phase_p99_ms", worst.Milliseconds())
	r.note("leader_changes", elections.Load())
	expect("leader changes", int(elections.Load()), 0)
	for _, s := range all {
		if line := regexp.MustCompile(`Plugin \S+ failed.*`).Find(must(os.ReadFile(filepath.Join(s.dir, "log")))); line != nil {
			r.fail("plugin_failed", errors.New(string(line)))
		}
	}
}

// cluster configures servers s0 and up, and launches all but s0, which is that of the run.
func (r *run) cluster(ports *rig.Ports, count int, blocks string) []*server {
	all := []*server{&r.server}
	routes := make([]string, count)
	for i := range routes {
		check(ports.Assign(&routes[i]))
		if i > 0 {
			all = append(all, &server{interrupt: r.interrupt, executable: r.executable, dir: must(os.MkdirTemp(r.dir, "peer"))})
		}
	}
	for i, s := range all {
		s.blocks = blocks
		if len(all) > 1 {
			s.blocks += fmt.Sprintf("server_name: s%d\n", i) + rig.ClusterBlock("scale", routes[i], routes)
		}
		if i > 0 {
			s.launch()
		}
	}
	return all
}

// judge takes all phases together. Most are so short that their own p99 is about their longest wait.
func (t *tenancy) judge() {
	if len(t.waits) == 0 {
		return
	}
	slices.Sort(t.waits)
	p99 := t.waits[len(t.waits)*99/100]
	t.note(strings.ToLower(t.storage.String())+"_p99_ms", p99.Milliseconds())
	if *servers == 1 && p99 >= maxTenantP99 {
		t.fail("too_slow", fmt.Errorf("the p99 is not under %v", maxTenantP99))
	}
}

func (r *run) login(user string) *nats.Conn {
	return must(nats.Connect(r.address, nats.NoReconnect(), nats.UserInfo(user, "p")))
}

// countElections counts all but the first one of each stream. No name of a stream is used twice.
func countElections(nc *nats.Conn, count *atomic.Int64) {
	elected := map[string]bool{}
	must(nc.Subscribe("$JS.EVENT.ADVISORY.STREAM.LEADER_ELECTED.*", func(m *nats.Msg) {
		if elected[m.Subject] {
			count.Add(1)
		}
		elected[m.Subject] = true
	}))
	must(nc.Subscribe("$JS.EVENT.ADVISORY.DOMAIN.LEADER_ELECTED", func(*nats.Msg) { count.Add(1) }))
}

func (t *tenancy) config(name string, subjects ...string) jetstream.StreamConfig {
	return jetstream.StreamConfig{
		Name: fmt.Sprintf("%s_%s_%d", name, t.storage, t.subjects), Subjects: subjects, Storage: t.storage, Replicas: *servers,
	}
}

func (t *tenancy) pass() {
	nc := t.login("quiet")
	defer nc.Close()
	t.quiet, t.delivered = must(jetstream.New(nc, jetstream.WithDefaultTimeout(patience))), make(chan struct{}, 1000)
	for i := range quietStreams {
		config := t.config(fmt.Sprint("Q", i), fmt.Sprint("q.", i))
		config.Retention = jetstream.WorkQueuePolicy
		consumer := must(must(t.quiet.CreateStream(t.ctx, config)).CreateConsumer(t.ctx, jetstream.ConsumerConfig{Durable: "c"}))
		defer t.quiet.DeleteStream(t.ctx, config.Name)
		defer must(consumer.Consume(func(m jetstream.Msg) {
			if m.Ack() == nil {
				t.delivered <- struct{}{}
			}
		})).Stop()
	}
	t.requests()
}

// phase notes the p99 from a publish of the quiet account to its PubAck and delivery, while work runs.
func (t *tenancy) phase(name string, work func()) {
	name = strings.ToLower(t.storage.String()) + "_" + name
	if !regexp.MustCompile(*phases).MatchString(name) {
		return
	}
	ctx, done := context.WithCancel(t.ctx)
	defer done()
	var waits []time.Duration
	ended := make(chan error, 1)
	go func() { ended <- t.probe(ctx, &waits) }()
	begin, cpu := time.Now(), t.cpu()
	work()
	took := time.Since(begin)
	done()
	check(<-ended)
	if t.isMeasured {
		slices.Sort(waits)
		p99 := waits[len(waits)*99/100]
		t.worst = max(t.worst, p99)
		t.waits = append(t.waits, waits...)
		t.note(name+"_ms", took.Milliseconds())
		t.note(name+"_cpu_ms", (t.cpu() - cpu).Milliseconds())
		t.note(name+"_p99_ms", p99.Milliseconds())
		t.note(name+"_stall_ms", waits[len(waits)-1].Milliseconds())
	}
}

// probe also counts the publishes that were due during a long wait, or a stall would be one sample.
func (t *tenancy) probe(ctx context.Context, waits *[]time.Duration) error {
	const interval = 5 * time.Millisecond
	for i := 0; i == 0 || ctx.Err() == nil; i++ {
		begin := time.Now()
		if _, err := t.quiet.Publish(t.ctx, fmt.Sprint("q.", i%quietStreams), nil); err != nil {
			return fmt.Errorf("the quiet account: %w", err)
		}
		select {
		case <-t.delivered:
		case <-time.After(patience):
			return errors.New("the quiet account gets no delivery")
		}
		for wait := time.Since(begin); wait > 0; wait -= interval {
			*waits = append(*waits, wait)
		}
		time.Sleep(interval - time.Since(begin))
	}
	return nil
}
