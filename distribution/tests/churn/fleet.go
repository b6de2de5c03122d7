package main

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"time"
)

var fleetSize = flag.Int("fleet", 0, "run so many MQTT devices on three servers, in place of streams")

const (
	fleetAccount = "FLEET"
	minFleetSize = 20
	devicePace   = 400 * time.Millisecond
)

const fleetConfig = `server_name: %s, listen: %s, http: %s
jetstream { store_dir: %q, max_file: 4GB, max_mem: 128MB, file_shards: %d, scrub_interval: "2s" }
mqtt { listen: %s, stream_replicas: 3, ack_wait: "2s"%s }
include accounts.conf
`

var fleetStreams = []string{"$MQTT_sess", "$MQTT_msgs", "$MQTT_rmsgs"}

// A fleet is a round in which MQTT devices and workers live through one fault after another.
type fleet struct {
	*round
	choices *rand.Rand
	devices []*device
	jobs    []*job // guarded by historyLock
}

// A fleetFault calls meanwhile when it is at its worst.
type fleetFault func(f *fleet, victim *server, meanwhile func())

var fleetFaults = map[string]fleetFault{
	"crash":    func(f *fleet, s *server, meanwhile func()) { f.restart(s, s.kill, meanwhile) },
	"restart":  func(f *fleet, s *server, meanwhile func()) { f.restart(s, s.stop, meanwhile) },
	"freeze":   (*fleet).freeze,
	"plugin":   (*fleet).reloadPlugin,
	"stepdown": (*fleet).stepDown,
}

// fleetOperations are the faults, and what accompanies them. The flag -ops selects among them.
var fleetOperations = []string{"crash", "restart", "freeze", "plugin", "stepdown", "stuck-worker", "queue-limit", "lookup", "session-delete"}

func fleetHas(operation string) bool { return slices.Contains(fleetOperations, operation) }

func chosenFaults() []string {
	return slices.DeleteFunc(slices.Clone(fleetOperations), func(name string) bool { return fleetFaults[name] == nil })
}

func makeFleetPlans() (plans []plan, err error) {
	if *serverCount != 3 || *fleetSize < minFleetSize {
		return nil, fmt.Errorf("-fleet needs -servers 3 and at least %d devices", minFleetSize)
	}
	if fleetOperations, err = choose(*opsFlag, fleetOperations, func(name string) string { return name }); err != nil {
		return nil, fmt.Errorf("-ops: %w", err)
	}
	if len(chosenFaults()) == 0 {
		return nil, errors.New("-ops: no fault is left")
	}
	return plansOfSeeds("fleet", "alone", "logins", "operators", "queues", "replicas", "sample", "streams", "upload")
}

func playFleet(d *deployment, p plan) (passed bool) {
	begin := now()
	f := &fleet{round: newRound(d, p, 1), choices: rand.New(rand.NewPCG(p.seed, 0))}
	f.configure(map[string]bool{fleetAccount: true})
	f.awaitHealth()
	if !f.hasFailed() {
		f.run()
	}
	f.verifyLogs()
	return f.conclude(fmt.Sprint("-fleet ", *fleetSize, " ", f.plan), begin)
}

func (f *fleet) run() {
	for i := range 4 {
		defer (&worker{fleet: f, id: fmt.Sprint("worker-", i), isPersistent: i > 0}).start()()
	}
	stopStuckWorker := func() {}
	if fleetHas("stuck-worker") {
		stopStuckWorker = (&worker{fleet: f, id: "stuck-worker", isStuck: true}).start()
	}
	if fleetHas("queue-limit") {
		f.leaveSleeper()
	}
	stopDevices := f.startDevices()
	faults := chosenFaults()
	for turn := 0; turn < *turnCount && !f.hasFailed(); turn++ {
		if turn%len(faults) == 0 {
			f.choices.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
		}
		f.suffer(faults[turn%len(faults)])
	}
	stopStuckWorker()
	f.awaitJobs(false)
	f.awaitStatuses()
	stopDevices()
	if fleetHas("queue-limit") {
		f.wakeSleeper()
	}
}

func (f *fleet) startDevices() (stop func()) {
	var tasks []task
	for i := range *fleetSize {
		d := &device{fleet: f, id: fmt.Sprint("device-", i), isPersistent: i%2 == 0, hasJobs: i%5 == 0, wanted: online}
		f.devices, tasks = append(f.devices, d), append(tasks, every(devicePace, d.step))
	}
	if fleetHas("lookup") {
		tasks = append(tasks, every(devicePace, f.lookUpAny))
	}
	return inBackground(f.ctx, tasks...)
}

// suffer applies a fault, during which a tenth of the devices die and a tenth leave. Half of the absent ones return before it.
func (f *fleet) suffer(name string) {
	var vanishing []*device
	for i, d := range f.devices {
		fate := f.choices.IntN(10)
		d.locked(func() {
			switch {
			case d.isAbsent && fate < 5:
				d.isAbsent, d.wanted, d.excused = false, online, nil
			case !d.isAbsent && fate < 2 && i > 0: // the first stays to submit jobs
				vanishing, d.wanted, d.excused = append(vanishing, d), []presence{online, parting}[fate], nil
			}
		})
	}
	f.awaitStatuses()
	victim, delay := f.chooseVictim(), time.Duration(f.choices.IntN(400))*time.Millisecond
	beginDeletion, awaitDeletion := func() {}, func() {}
	if fleetHas("session-delete") {
		beginDeletion, awaitDeletion = f.prepareDeletion()
	}
	if f.hasFailed() {
		return
	}
	f.note("%s of %s begins", name, victim.tag)
	endOutage, endRefusals := f.beginOutage(allAccounts), f.excuseLines(refusalWithoutLeader, f.servers...)
	fleetFaults[name](f, victim, func() {
		sleep(f.ctx, delay)
		beginDeletion()
		for _, d := range vanishing {
			f.stragglers.Go(func() { d.vanish(victim) })
		}
	})
	f.stragglers.Wait()
	f.awaitHealth()
	endOutage()
	healed := now()
	f.note("%s has ended", name)
	f.awaitStatuses()
	f.awaitJobs(true)
	awaitDeletion()
	if fleetHas("lookup") {
		f.awaitLookups(append(vanishing, f.devices[:minFleetSize]...))
	}
	// Neither a late will nor a late refusal must hide behind the next turn.
	sleep(f.ctx, max(time.Second, mqttTimeout-healed.age()))
	endRefusals()
	f.awaitStatuses()
	f.count(name, 1)
}

// chooseVictim prefers the leader of one of the streams.
func (f *fleet) chooseVictim() *server {
	victim, name, isLeader := pick(f.choices, f.servers...), pick(f.choices, fleetStreams...), f.choices.IntN(3) > 0
	var info struct{ Cluster struct{ Leader string } }
	if admin := f.connect(victim, fleetAccount); admin != nil {
		defer admin.Close()
		f.expect(name+" answers", func() error { return admin.api("STREAM.INFO."+name, nil, &info) })
	}
	for _, s := range f.servers {
		if isLeader && s.name == info.Cluster.Leader {
			return s
		}
	}
	return victim
}

func (f *fleet) awaitStatuses() {
	inParallel(f.servers, func(s *server) {
		f.expect("every retained status on "+s.tag+" is true", func() error {
			retained, err := readRetained(s, "status/+", len(f.devices))
			wrong := []error{err}
			for _, d := range f.devices {
				wrong = append(wrong, d.checkStatus(retained[d.topic()]))
			}
			return firstOf(wrong)
		})
	})
}

func (f *fleet) restart(s *server, end func() error, meanwhile func()) {
	f.stragglers.Go(meanwhile)
	if f.require("end "+s.tag, end()) {
		f.require("start "+s.tag, s.start())
	}
}

// freeze lets most devices of the server move on, as their keep alive would. The others wait for it.
func (f *fleet) freeze(s *server, meanwhile func()) {
	f.require("freeze "+s.tag, s.process.Signal(syscall.SIGSTOP))
	meanwhile()
	for _, d := range f.devices {
		if f.choices.IntN(4) > 0 {
			f.stragglers.Go(func() { d.abandon(s) })
		}
	}
	sleep(f.ctx, fleetTimeout+time.Duration(1+f.choices.IntN(5))*time.Second)
	f.require("resume "+s.tag, s.process.Signal(syscall.SIGCONT))
}

func (f *fleet) reloadPlugin(s *server, meanwhile func()) {
	system := f.connect(s, systemAccount)
	if system == nil {
		return
	}
	defer system.Close()
	f.stragglers.Go(meanwhile)
	f.require("reload the plugin of "+s.tag, system.reloadPlugin("mqtt"))
}

func (f *fleet) stepDown(s *server, meanwhile func()) {
	admin := f.connect(s, fleetAccount)
	if admin == nil {
		return
	}
	defer admin.Close()
	meanwhile()
	inParallel(fleetStreams, func(name string) {
		f.expect("the leader of "+name+" steps down", func() error { return admin.api("STREAM.LEADER.STEPDOWN."+name, nil, nil) })
	})
}
