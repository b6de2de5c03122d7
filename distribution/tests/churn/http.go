package main

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"natrium.io/tests/web"
)

var httpOperations = map[string]func(*site){
	"delete": (*site).deleteStreams, "restore": (*site).restoreStreams, "account": (*site).removeAccount, "account-purge": (*site).purgeAccount,
	"stepdown": (*site).stepDown, "reload": (*site).reloadConfigs, "crash": (*site).crashLeader,
	"plugin-http": (*site).reloadHTTP,
}

var httpWorkload = workload{play: playHTTP, sizes: []int{3, 1}, operations: namesOf(httpOperations)}

var siteStreams = map[string]object{
	"EVENTS": {"duplicate_window": duplicateWindow},
	"LOSSY":  {"subjects": []string{"LOSSY.>"}, "max_msgs_per_subject": 1},
	"KV_B":   {"subjects": []string{"$KV.B.>"}, "max_msgs_per_subject": 1, "allow_rollup_hdrs": true, "discard": "new", "duplicate_window": duplicateWindow},
	"OBJ_B":  {"subjects": []string{"$O.B.C.>", "$O.B.M.>"}, "allow_rollup_hdrs": true, "discard": "new", "duplicate_window": duplicateWindow},
}

// What an operation takes away, as the names of outages.
const listeners, credentials = "listeners", "credentials"

// A site is a scenario whose clients use HTTP, while the operator and the audits use NATS.
type site struct {
	*scenario
	app *client
	// era is odd while the streams may lose their contents. What a client has learned holds for one even era.
	era atomic.Int64
	// recovery is the instant at which all writers went on after the last operation that takes a stream or its leader away.
	recovery      atomic.Int64
	successes     []*atomic.Int64
	stopFollowers func()

	// The historyLock guards these.
	acknowledged map[string]int // sequences by key
	followed     [2][]string
}

func openSite(c *scenario, moreSettings func(*server) string) *site {
	each(c.servers, func(s *server) { succeed(c.ports.Assign(&s.api)) })
	c.settings = func(s *server) string {
		return s.plainConfig("") + fmt.Sprintf("http_api { listen: %q }\n", s.api) + moreSettings(s)
	}
	c.startAll()
	w := &site{scenario: c, app: c.open(c.servers[0], appAccount), acknowledged: map[string]int{}}
	w.createStreams()
	return w
}

func playHTTP(c *scenario) {
	w := openSite(c, func(*server) string { return "" })
	w.startFollowers()
	defer func() { w.stopFollowers() }()
	lossy := newLossyStream(w)
	defer lossy.startReaders()()
	defer w.startWriters(lossy.publisher, w.repeaters("kv", 100), w.repeaters("objects", 200_000))()
	w.audit()
	lossy.audit()
	for _, name := range c.turns() {
		w.take(name)
		w.audit()
		lossy.audit()
	}
	c.verifyLogs()
}

func (w *site) take(operation string) {
	if operation != "reload" { // a reload of the configuration excuses nothing
		w.recovery.Store(int64(never))
		defer func() { w.recovery.Store(int64(now())) }()
	}
	httpOperations[operation](w)
	w.awaitProgress()
}

func (w *site) createStreams() {
	for name, settings := range siteStreams {
		w.app.addStream(name, settings)
	}
}

func (w *site) awaitProgress() {
	var before []int64
	each(w.successes, func(count *atomic.Int64) { before = append(before, count.Load()) })
	for i, count := range w.successes {
		w.expect(fmt.Sprint("writer ", i, " goes on"), func() error { return unless(count.Load() > before[i]+2, "the diary has its errors") })
	}
}

// audit compares the stream with the PubAcks and the events.
func (w *site) audit() {
	if w.awaitProgress(); w.hasFailed() {
		return
	}
	var acknowledged map[string]int
	w.record(func() { acknowledged = maps.Clone(w.acknowledged) })
	stored, sequences := []string{}, map[string]int{}
	for _, e := range w.app.readAll("EVENTS") {
		key := string(e.data)
		demand(sequences[key] == 0, "%s is stored twice", key)
		stored, sequences[key] = append(stored, key), e.sequence
	}
	for key, sequence := range acknowledged {
		demand(sequences[key] == sequence, "%s was acknowledged as %d, and is stored as %d", key, sequence, sequences[key])
	}
	for i := range w.followed {
		w.expect(fmt.Sprint("follower ", i, " has the stream's messages"), func() error {
			return w.judge(func() error {
				events := w.followed[i]
				return unless(len(events) >= len(stored) && slices.Equal(events[:len(stored)], stored), "its %d events differ from the %d messages", len(events), len(stored))
			})
		})
	}
}

// loseContents runs a change after which only the first events are left. The followers resume behind those.
func (w *site) loseContents(kept int, change func()) {
	w.era.Add(1)
	change()
	w.startAll()
	w.awaitProgress()
	w.stopFollowers()
	w.record(func() {
		maps.DeleteFunc(w.acknowledged, func(_ string, sequence int) bool { return sequence > kept })
		for i, events := range w.followed {
			w.followed[i] = events[:min(kept, len(events))]
		}
	})
	w.era.Add(1)
	w.startFollowers()
}

func (w *site) delete(name string) {
	succeed(w.app.api("STREAM.DELETE."+name, nil, nil))
	time.Sleep(w.upTo(300 * time.Millisecond))
}

func (w *site) deleteStreams() {
	w.loseContents(0, func() {
		each(namesOf(siteStreams), w.delete)
		w.createStreams()
	})
}

func (w *site) purgeAccount() {
	w.loseContents(0, func() {
		succeed(w.open(w.servers[0], systemAccount).api("ACCOUNT.PURGE."+appAccount, nil, nil))
		await("the streams are gone", func() error {
			var names struct{ Total int }
			w.app.insist("STREAM.NAMES", nil, &names)
			return unless(names.Total == 0, "%d are left", names.Total)
		})
		w.createStreams()
	})
}

func (w *site) restoreStreams() {
	kept := 0
	w.record(func() { kept = slices.Max(slices.Collect(maps.Values(w.acknowledged))) })
	w.loseContents(kept, func() {
		for _, name := range namesOf(siteStreams) {
			var b backup
			await(name+" is backed up", func() (err error) {
				b, err = w.app.backUp(name, unlimited)
				return err
			})
			w.delete(name)
			await(name+" is restored", func() error { return w.app.restore(name, b, func() { time.Sleep(100 * time.Millisecond) }) })
		}
	})
}

func (w *site) reloadConfigs() { w.configure(map[string]bool{appAccount: true}) }

func (w *site) removeAccount() {
	defer w.beginOutage(credentials)()
	awaitAnswer := w.holdRequest(w.servers[0])
	w.configure(map[string]bool{})
	awaitAnswer()
	visitor := w.newClient(w.servers...)
	defer visitor.Close()
	_, err := visitor.Store("EVENTS", "refused", nil)
	demand(web.StatusOf(err) == http.StatusUnauthorized, "a user of a removed account gets: %v", err)
	w.reloadConfigs()
	w.startAll()
	w.awaitProgress()
}

func (w *site) stepDown() {
	if isCluster() {
		each(namesOf(siteStreams), func(name string) { w.app.insist("STREAM.LEADER.STEPDOWN."+name, nil, nil) })
	}
}

func (w *site) anyLeader() *server {
	return w.leaderIn(w.app, "STREAM.INFO."+pick(w.choices, namesOf(siteStreams)...))
}

func (w *site) crashLeader() {
	defer w.beginOutage(listeners)()
	w.anyLeader().crash()
	w.startAll()
	w.awaitProgress()
}

// reloadHTTP reloads the plugin everywhere, so that it meets every client.
func (w *site) reloadHTTP() {
	defer w.beginOutage(listeners)()
	var systems []*client
	each(w.servers, func(s *server) { systems = append(systems, w.open(s, systemAccount)) })
	awaitAnswer := w.holdRequest(w.servers[0])
	inParallel(systems, func(system *client) { w.require("reload http", system.reloadPlugin("http")) })
	awaitAnswer()
	w.awaitProgress()
}

// holdRequest returns once the server is known to work on a request that nobody answers. No outage excuses it from a status.
func (w *site) holdRequest(s *server) (awaitAnswer func()) {
	responder := w.open(s, appAccount)
	requests, result := must(responder.SubscribeSync("held."+nats.NewInbox())), make(chan error, 1)
	succeed(responder.FlushTimeout(*patience))
	go func() {
		_, _, err := w.newClient(s).Do("POST", "request/"+requests.Subject+"?timeout=2s", nil, nil)
		result <- err
	}()
	must(requests.NextMsg(*patience))
	responder.Close()
	return func() {
		err := <-result
		demand(slices.Contains([]int{401, 403, 503, 504}, web.StatusOf(err)), "a request that was under way ends with: %v", err)
	}
}
