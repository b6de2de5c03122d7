package main

import (
	"encoding/json"
	"fmt"
	"iter"
	"math/rand/v2"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"natrium.io/tests/rig"
)

// A scenario is a round of a workload. It reads as a script: must, demand and await end it with a panic.
// The main goroutine owns it. Others report through fault, or run within attempt.
type scenario struct {
	*round
	choices     *rand.Rand
	connections []*nats.Conn
}

const appAccount = "APP"

// plainConfig has only keys that nats-server knows.
const plainConfig = `server_name: %s, listen: %s, http: %s
jetstream { store_dir: %q, max_file: 10GB%s
%s
}
include accounts.conf
`

func playScenario(d *deployment, p plan) (passed bool) {
	begin, w := now(), workloads[*workloadFlag]
	c := &scenario{round: newRound(d, p, 1), choices: rand.New(rand.NewPCG(p.seed, 0))}
	d.settings = func(s *server) string { return s.plainConfig("") }
	c.attempt(func() {
		succeed(d.writeAccounts(map[string]bool{appAccount: true}))
		if p.has(w.mounting...) {
			each(c.servers, (*server).ownDisk)
		}
		w.play(c)
	})
	each(c.connections, (*nats.Conn).Close)
	c.dumpThreadsIfFailed()
	return c.conclude(fmt.Sprint("-workload ", *workloadFlag, " ", p), begin)
}

func (s *server) plainConfig(jetStreamKeys string) string {
	return fmt.Sprintf(plainConfig, s.name, s.client, s.monitor, s.store(), rig.FileShardsKey(), jetStreamKeys)
}

// attempt reports why a part has ended early.
func (c *scenario) attempt(part func()) (isComplete bool) {
	defer func() {
		switch problem := recover().(type) {
		case nil:
		case runtime.Error:
			panic(problem)
		default:
			c.fault("%v", problem)
		}
	}()
	part()
	return true
}

// turns deals the operations like cards, so that a short scenario has each of them.
func (c *scenario) turns() iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		names := slices.Clone(c.plan.names)
		for turn := 0; turn < *turnCount && !c.hasFailed(); turn++ {
			if turn%len(names) == 0 {
				c.choices.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
			}
			name := names[turn%len(names)]
			if c.note("%s begins", name); !yield(turn, name) {
				return
			}
			c.count(name, 1)
		}
	}
}

// startAll starts the servers that the scenario has ended, and waits until all are healthy. One that has ended by itself stays down.
func (c *scenario) startAll() {
	each(c.servers, (*server).revive)
	for _, s := range c.servers {
		await(s.tag+" is healthy", func() error {
			demand(s.isRunning(), "%s has exited", s.tag)
			return s.checkHealth()
		})
		succeed(s.awaitReady())
	}
}

func (s *server) revive() {
	if s.process == nil {
		succeed(s.launch())
	}
}

func (s *server) end(signal syscall.Signal) {
	if s.isRunning() {
		succeed(s.process.Stop(signal, 2**patience))
	}
	s.process = nil
}

func (s *server) crash()  { s.end(syscall.SIGKILL) }
func (s *server) pause()  { succeed(s.process.Signal(syscall.SIGSTOP)) }
func (s *server) resume() { succeed(s.process.Signal(syscall.SIGCONT)) }

// open connects a client that lasts until the end of the scenario.
func (c *scenario) open(s *server, account string) (opened *client) {
	await("a client can connect", func() (err error) {
		opened, err = dial(c.verdict, s, account)
		return err
	})
	c.connections = append(c.connections, opened.Conn)
	return opened
}

// leaderIn waits until the info of a stream or consumer names a leader.
func (c *scenario) leaderIn(admin *client, subject string) (leader *server) {
	if !isCluster() {
		return c.servers[0]
	}
	await(subject+" names a leader", func() error {
		var info streamInfo
		err := admin.try(apiRequest(subject, nil), &info)
		for _, leader = range c.servers {
			if leader.name == info.Cluster.Leader {
				return nil
			}
		}
		return fmt.Errorf("no leader: %v", err)
	})
	return leader
}

// try is for a request that a fault may leave without an answer.
func (c *client) try(request *nats.Msg, result any) error {
	return c.tryFor(10*time.Second, request, result)
}

func (c *client) tryFor(limit time.Duration, request *nats.Msg, result any) error {
	answer, err := c.RequestMsg(request, limit)
	if err != nil {
		return err
	}
	return decode(answer, result)
}

// insist repeats a request of the API until it succeeds.
func (c *client) insist(subject string, body object, result any) {
	await(subject+" succeeds", func() error { return c.try(apiRequest(subject, body), result) })
}

func (c *client) addStream(name string, settings object) {
	c.insist("STREAM.CREATE."+name, with(object{"name": name, "num_replicas": *replicas, "allow_direct": true}, settings), nil)
}

func (c *client) addConsumer(stream, name string, settings object) {
	config := with(object{"durable_name": name, "ack_policy": "explicit"}, settings)
	c.insist("CONSUMER.CREATE."+stream+"."+name, object{"stream_name": stream, "config": config}, nil)
}

func (c *client) state(stream string) streamState {
	var info streamInfo
	c.insist("STREAM.INFO."+stream, nil, &info)
	return info.State.streamState
}

func (c *client) readAll(stream string) (all []entry) {
	for next := 1; ; next = all[len(all)-1].sequence + 1 {
		var entries []entry
		await(stream+" can be read", func() (err error) {
			demand(!c.verdict.hasFailed(), "%s is left unread", stream)
			entries, err = c.readFrom(stream, next)
			return err
		})
		if all = append(all, entries...); len(entries) == 0 {
			return all
		}
	}
}

// A pubAck is the answer to a stored publish or batch.
type pubAck struct {
	Seq, Count int
	Val, Batch json.Number
}

func each[T any](all []T, action func(T)) {
	for _, one := range all {
		action(one)
	}
}

func must[T any](value T, err error) T {
	succeed(err)
	return value
}

func succeed(err error) {
	if err != nil {
		panic(err)
	}
}

func unless(isRight bool, format string, values ...any) error {
	if isRight {
		return nil
	}
	return fmt.Errorf(format, values...)
}

func demand(isRight bool, format string, values ...any) { succeed(unless(isRight, format, values...)) }

func execute(words ...string) {
	output, err := exec.Command(words[0], words[1:]...).CombinedOutput()
	demand(err == nil, "%s: %v: %s", strings.Join(words, " "), err, output)
}

// await repeats a step until it succeeds. Unlike expect it works after a fault, when a scenario still counts what was lost.
func await(what string, step func() error) {
	for begin := now(); ; time.Sleep(50 * time.Millisecond) {
		err := step()
		if err == nil {
			return
		}
		demand(begin.age() < 2**patience, "expected that %s: %v", what, err)
	}
}

// report prints the figures of a check, which are of interest also when it passes.
func (c *scenario) report(isRight bool, format string, values ...any) {
	if isRight {
		fmt.Printf("  "+format+"\n", values...)
	} else {
		c.fault(format, values...)
	}
}
