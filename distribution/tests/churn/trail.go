package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
)

const trailAccount = "SECURITY"

var trailOperations = map[string]func(*trail){
	"plugin-audit":     func(t *trail) { t.reloadEverywhere("audit") },
	"plugin-jetstream": func(t *trail) { t.reloadEverywhere("jetstream") },
	"reload":           func(t *trail) { succeed(t.someServer().reload()) },
	"restart":          func(t *trail) { t.replace(t.someServer(), syscall.SIGTERM) },
	"crash":            func(t *trail) { t.replace(t.someServer(), syscall.SIGKILL) },
}

var trailWorkload = workload{play: playTrail, sizes: []int{3, 1}, operations: namesOf(trailOperations)}

// A trail is a scenario with the plugin audit, in which a client of each server creates and deletes consumers with unique names.
type trail struct {
	*scenario
	starts, crashes map[string]int // by the name of the server

	lock    sync.Mutex
	changes []auditedChange
}

type auditedChange struct {
	server, action, consumer string
	sent, ended              time.Time
	isConfirmed              bool
}

type trailRecord struct {
	Action, Outcome, Server, Cause, ID string
	From, To                           time.Time
	Details                            struct{ Consumer string }
	Client                             struct{ User string }
}

func playTrail(c *scenario) {
	t := &trail{scenario: c, starts: map[string]int{}, crashes: map[string]int{}}
	succeed(c.writeAccounts(map[string]bool{appAccount: true, trailAccount: true}))
	c.settings = func(s *server) string {
		return s.plainConfig("") + `plugins { audit { account: SECURITY, interval: "1s" } }` + "\n"
	}
	c.startAll()
	each(c.servers, func(s *server) { t.starts[s.name]++ })
	c.open(c.servers[0], appAccount).addStream("S", nil)
	t.awaitStarts()
	var stops []func()
	for _, s := range c.servers {
		stops = append(stops, inBackground(c.ctx, every(10*time.Millisecond, t.changer(s))))
	}
	c.attempt(func() {
		for _, name := range c.turns() {
			t.awaitProgress()
			trailOperations[name](t)
			t.awaitStarts()
		}
		t.awaitProgress()
	})
	each(stops, func(stop func()) { stop() })
	t.verify()
}

func (t *trail) someServer() *server { return pick(t.choices, t.servers...) }

// changer returns a step that creates and deletes a consumer. Its connection ends with its server, so that no request is sent twice.
func (t *trail) changer(s *server) func() {
	var connection *nats.Conn
	count := 0
	return func() {
		if connection == nil || connection.IsClosed() {
			var err error
			if connection, err = nats.Connect(s.client, nats.UserInfo(appAccount, appAccount), nats.NoReconnect()); err != nil {
				return
			}
		}
		count++
		name := fmt.Sprint(s.name, "-", count)
		for _, verb := range []string{"CREATE", "DELETE"} {
			request := nats.NewMsg("$JS.API.CONSUMER." + verb + ".S." + name)
			if verb == "CREATE" {
				request = jsonRequest(request.Subject, object{"stream_name": "S", "config": object{"name": name}})
			}
			change := auditedChange{server: s.name, action: "consumer." + strings.ToLower(verb), consumer: name, sent: time.Now()}
			answer, err := connection.RequestMsg(request, 3*time.Second)
			change.ended, change.isConfirmed = time.Now(), err == nil && decode(answer, nil) == nil
			t.lock.Lock()
			t.changes = append(t.changes, change)
			t.lock.Unlock()
		}
	}
}

func (t *trail) awaitProgress() {
	since := time.Now()
	for _, s := range t.servers {
		await(s.tag+" confirms a change", func() error {
			t.lock.Lock()
			defer t.lock.Unlock()
			return unless(slices.ContainsFunc(t.changes, func(change auditedChange) bool {
				return change.isConfirmed && change.server == s.name && change.sent.After(since)
			}), "there is none")
		})
	}
}

func (t *trail) reloadEverywhere(id string) {
	for _, s := range t.servers {
		succeed(t.open(s, systemAccount).reloadPlugin(id))
		if id == "audit" {
			t.starts[s.name]++
		}
	}
}

func (t *trail) replace(s *server, signal syscall.Signal) {
	s.end(signal)
	t.starts[s.name]++
	if signal == syscall.SIGKILL {
		t.crashes[s.name]++
	}
	t.startAll()
}

func (t *trail) records() (all []trailRecord) {
	auditor := t.open(t.servers[0], trailAccount)
	defer auditor.Close()
	auditor.insist("STREAM.INFO.AUDIT", nil, nil)
	for _, stored := range auditor.readAll("AUDIT") {
		var record trailRecord
		succeed(json.Unmarshal(stored.data, &record))
		all = append(all, record)
	}
	return all
}

func (t *trail) awaitStarts() {
	await("each start is recorded", func() error {
		starts := map[string]int{}
		for _, record := range t.records() {
			if record.Action == "audit.start" {
				starts[record.Server]++
			}
		}
		return unless(fmt.Sprint(starts) == fmt.Sprint(t.starts), "the trail has %v of %v", starts, t.starts)
	})
}

// verify expects one record of each confirmed change unless a loss covers it, never two, and a loss only for a crash.
func (t *trail) verify() {
	confirmed, covered := 0, 0
	await("each change has one record, or is covered by a loss", func() error {
		byChange, losses := map[string][]trailRecord{}, map[string][]trailRecord{}
		for _, record := range t.records() {
			byChange[record.Action+record.Details.Consumer] = append(byChange[record.Action+record.Details.Consumer], record)
			if record.Action == "audit.loss" {
				losses[record.Server] = append(losses[record.Server], record)
			}
		}
		for _, s := range t.servers {
			if len(losses[s.name]) != t.crashes[s.name] {
				return fmt.Errorf("%s has crashed %d times, and has the losses %v", s.tag, t.crashes[s.name], losses[s.name])
			}
		}
		confirmed, covered = 0, 0
		for _, change := range t.changes {
			records := byChange[change.action+change.consumer]
			demand(len(records) <= 1, "%v has the records %v", change, records)
			if !change.isConfirmed {
				continue
			}
			confirmed++
			if len(records) == 1 {
				record := records[0]
				demand(record.Outcome == "ok" && record.Server == change.server && record.Client.User == appAccount, "%v has the record %v", change, record)
			} else if covered++; !slices.ContainsFunc(losses[change.server], func(loss trailRecord) bool {
				return loss.From.Before(change.ended) && loss.To.After(change.sent)
			}) {
				return fmt.Errorf("%v has no record", change)
			}
		}
		return nil
	})
	t.report(confirmed > covered, "of %d confirmed changes, %d are covered by a loss, and the others have one record", confirmed, covered)
}
