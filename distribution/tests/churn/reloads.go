package main

import (
	_ "embed"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
	"github.com/nats-io/nats.go"
)

//go:embed BadUpdate.java
var badUpdateSource []byte

var smallStreams = flag.Int("small-streams", 0, "-workload reloads: further streams, with one message each")

var reloadOperations = map[string]func(*site){
	"jetstream":      func(w *site) { w.reloadOn([]*server{pick(w.choices, w.servers...)}, "jetstream") },
	"jetstream-all":  func(w *site) { w.reloadOn(w.servers, "jetstream") },
	"rollback-early": func(w *site) { w.rollBack("fails-early") },
	"rollback-late":  func(w *site) { w.rollBack("fails-late") },
	"others":         func(w *site) { w.reloadOn(w.servers, "store-chronicle", "store-s3", "auth-basic", "quotas") },
}

var reloadsWorkload = workload{play: playReloads, sizes: []int{3, 1}, operations: namesOf(reloadOperations), flags: []string{"small-streams"}}

const reloadsConfig = `mqtt { listen: %s, stream_replicas: %d }
log_rate_limit: 50 # each update is awaited in the log
plugins {
  quotas { limits: [{account: APP, messages_per_second: 100000, stored_bytes: 5GB}] }
  store-s3 { archives { %s ` + archiveConfig + ` } }
}
`

// playReloads adds clients of NATS and MQTT to those of a site. None of them retries, and no error is excused.
func playReloads(c *scenario) {
	w := openSite(c, func(s *server) string {
		return fmt.Sprintf(reloadsConfig, s.mqtt, *replicas, archiveName, c.path("archive"))
	})
	w.isStrict.Store(true)
	for i := range *smallStreams {
		w.app.addStream(fmt.Sprint("SMALL", i), nil)
		succeed(w.app.try(nats.NewMsg(fmt.Sprint("SMALL", i)), nil))
	}
	var tallies []*tally
	var tasks []task
	for _, storage := range []string{"file", "memory"} {
		for _, count := range slices.Compact([]int{1, *replicas}) {
			t := newTally(c, c.servers[len(tallies)%len(c.servers)], storage, count)
			tallies = append(tallies, t)
			tasks = append(tasks, every(20*time.Millisecond, t.publish), every(50*time.Millisecond, t.get), every(200*time.Millisecond, t.query), every(0, t.work))
		}
	}
	must(w.app.Subscribe("wills", func(will *nats.Msg) { c.fault("the will of the device at %s has fired", will.Data) }))
	for _, s := range c.servers {
		device := w.connectDevice(s)
		defer device.leave()
		tasks = append(tasks, every(100*time.Millisecond, func() {
			token := device.Publish(s.tag, 1, false, "")
			c.require("publish with MQTT at "+s.tag, unless(token.WaitTimeout(*patience) && token.Error() == nil, "no PUBACK: %v", token.Error()))
		}))
	}
	w.startFollowers()
	defer w.stopFollowers()
	defer w.startWriters()()
	defer inBackground(c.ctx, tasks...)()
	audit := func() (pause time.Duration) {
		w.audit()
		each(tallies, func(t *tally) { pause = max(pause, t.audit()) })
		return pause.Round(time.Millisecond)
	}
	audit()
	pauses := map[string][]time.Duration{}
	for _, name := range c.turns() {
		reloadOperations[name](w)
		c.startAll()
		pauses[name] = append(pauses[name], audit())
	}
	for _, name := range namesOf(pauses) {
		all := slices.Sorted(slices.Values(pauses[name]))
		fmt.Printf("  %s: the longest of %d pauses is %v, the median %v\n", name, len(all), all[len(all)-1], all[len(all)/2])
	}
	for i := range *smallStreams {
		demand(w.app.state(fmt.Sprint("SMALL", i)).Messages == 1, "SMALL%d has lost its message", i)
	}
	c.verifyLogs()
}

// connectDevice subscribes to the device's own topic, so that its publishes are stored.
func (w *site) connectDevice(s *server) (device *uplink) {
	await("a device can connect", func() (err error) {
		device, err = openUplink(s, fleetOptions(s.tag, false).SetUsername(appAccount).SetPassword(appAccount).
			SetWill("wills", s.tag, 0, false).SetDefaultPublishHandler(func(mqtt.Client, mqtt.Message) {}))
		return err
	})
	succeed(device.subscribe(s.tag, 1))
	return device
}

func (w *site) reloadOn(servers []*server, plugins ...string) {
	var systems []*client
	each(servers, func(s *server) { systems = append(systems, w.open(s, systemAccount)) })
	for _, id := range plugins {
		inParallel(systems, func(system *client) { w.require("reload "+id, system.reloadPlugin(id)) })
	}
}

// rollBack gives all servers a build of jetstream that fails, and then the good one again. The marker tells it when to fail.
func (w *site) rollBack(marker string) {
	jar := must(filepath.Glob(w.path("natrium/plugins/*-jetstream-*.jar")))[0]
	good, bad := must(os.ReadFile(jar)), w.path(marker+".jar")
	if _, err := os.Stat(bad); err != nil {
		for name, content := range map[string][]byte{marker + ".jar": good, marker: []byte("Plugin-Class: BadUpdate\n"), "BadUpdate.java": badUpdateSource} {
			succeed(os.WriteFile(w.path(name), content, 0o644))
		}
		execute("javac", "-proc:none", "--release", "25", "-cp", jar+":"+w.path("natrium/lib/*"), w.path("BadUpdate.java"))
		execute("jar", "u0fm", bad, w.path(marker), "-C", w.directory, "BadUpdate.class", "-C", w.directory, marker)
	}
	w.changePlugins(func() { w.putPlugin(filepath.Base(jar), must(os.ReadFile(bad))) }, "by churn; the former build")
	w.changePlugins(func() { w.putPlugin(filepath.Base(jar), good) }, "Plugin jetstream reloaded")
}
