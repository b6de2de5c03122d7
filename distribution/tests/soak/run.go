package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"sync"
	"time"
)

const maxFaults = 50

// A run has the workloads, each in its own goroutines, and the cycles, in the main goroutine.
type run struct {
	*deployment
	begin     time.Time
	samples   []sample
	latencies latencies
	sorts     latencies
	fsyncs    latencies
	steal     cpuMeter

	lock   sync.Mutex // guards the rest
	faults []string
	counts map[string]uint64
}

// check notes a fault. The run goes on, because its other findings are still worth the time.
func (r *run) check(what string, err error) {
	r.lock.Lock()
	defer r.lock.Unlock()
	if err != nil && len(r.faults) < maxFaults {
		r.faults = append(r.faults, fmt.Sprintf("%s: %v", what, err))
		log.Printf("FAULT %s: %v", what, err)
	}
}

func (r *run) count(what string) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.counts[what]++
}

// followLogs reads the logs as they grow, which dates their lines.
func (r *run) followLogs() (stop func()) {
	following, cancel := context.WithCancel(context.Background())
	var reader sync.WaitGroup
	reader.Go(func() {
		err := repeat(following, 250*time.Millisecond, func(uint64) error { return r.readLogs() })
		r.check("reading the logs", errors.Join(err, r.readLogs()))
	})
	return func() {
		cancel()
		reader.Wait()
	}
}

func (r *run) startServers() error {
	defer history.disturb(lostServer)()
	for _, s := range r.all {
		if err := s.start(); err != nil {
			return err
		}
	}
	return r.awaitHealth()
}

func (r *run) play(interrupt context.Context, length time.Duration) error {
	if err := r.startServers(); err != nil {
		return err
	}
	if _, err := r.steal.percent(stolenTicks()); err != nil { // leaves out the time before the run
		return err
	}
	workloads := map[string]func(context.Context) error{
		"bucket": r.useBucket, "objects": r.useObjects, "MQTT session": r.useSession,
		"NATS visitors": r.sendVisitors, "MQTT visitors": r.sendMQTTVisitors, "monitoring": r.scrape, "machine": r.probeMachine,
		"HTTP": r.useHTTP, "MQTT fleet": r.runFleet, "slow consumers": r.stallSubscribers,
	}
	for _, f := range r.coreFlows() {
		workloads["core messages, "+f.name] = func(load context.Context) error { return r.playCore(load, f) }
	}
	for _, f := range r.flows() {
		workloads["stream "+f.config.Name] = f.play
	}
	var running sync.WaitGroup
	defer running.Wait()
	load, endLoad := context.WithCancel(context.Background())
	defer endLoad()
	for name, workload := range workloads {
		running.Go(func() { r.check(name, workload(load)) })
	}
	r.begin = time.Now()
	cycles, cancel := context.WithTimeout(interrupt, length)
	defer cancel()
	err := repeat(cycles, *cycleTime, r.cycle)
	r.check("the plugins", await(r.reloaded.checkPlugins))
	return errors.Join(err, context.Cause(interrupt))
}

// cycle takes its sample when churn has deleted its streams, so that all samples are of the same contents.
func (r *run) cycle(n uint64) error {
	r.check(fmt.Sprint("churn in cycle ", n), r.churn(*seed*1_000_000+n))
	r.check("sampling", r.takeSample(n))
	return r.disturb(n)
}

// churn replaces the accounts of the former round by a reload, and plays a round in the new ones.
func (r *run) churn(round uint64) error {
	accounts := []string{fmt.Sprint("HOME", round), fmt.Sprint("NEIGHBOR", round), fmt.Sprint("AWAY", round)}
	err := r.writeAccounts(round, accounts)
	for _, s := range r.all {
		err = errors.Join(err, s.ask("RELOAD", "", nil))
	}
	if err != nil {
		return err
	}
	diary, err := os.Create(r.path(fmt.Sprint("churn-", round, ".log")))
	if err != nil {
		return err
	}
	defer diary.Close()
	defer history.disturb(churning)()
	arguments := []string{"guest", "-seed", fmt.Sprint(round), "-sample", "3", "-operators", "2", "-turns", "4"}
	for _, s := range r.cluster {
		arguments = append(arguments, "-at", s.client+","+s.monitor+","+s.mqtt)
	}
	command := exec.Command(*churnPath, append(arguments, r.path("data"))...)
	command.Stderr, command.SysProcAttr = diary, childOfThisProcess()
	text, err := command.Output()
	if err != nil {
		for _, account := range accounts { // its streams would count as growth
			err = errors.Join(err, r.steady.askAPI("ACCOUNT.PURGE."+account, "", nil))
		}
		return fmt.Errorf("%w: %ssee %s", err, text, diary.Name())
	}
	r.count("rounds of churn")
	r.count("configuration reloads")
	return os.Remove(diary.Name())
}
