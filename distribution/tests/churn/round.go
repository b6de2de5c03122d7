package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// A round plays one plan, with its own accounts and streams.
type round struct {
	*deployment
	*verdict
	plan   plan
	number int

	streams []*stream
	session *session // nil without the stream that feeds it
	system  *client

	historyLock sync.Mutex
	serverLock  sync.Mutex
	// stragglers are requests that no operation waits for.
	stragglers sync.WaitGroup
}

func newRound(d *deployment, p plan, number int) *round {
	return &round{deployment: d, verdict: newVerdict(d.diary), plan: p, number: number}
}

// record changes a history.
func (r *round) record(change func()) {
	r.historyLock.Lock()
	defer r.historyLock.Unlock()
	change()
}

// judge runs a check of a history.
func (r *round) judge(check func() error) error {
	r.historyLock.Lock()
	defer r.historyLock.Unlock()
	return check()
}

func (r *round) play(isLast bool) (passed bool) {
	begin := now()
	r.note("round %d: %v", r.number, r.plan)
	churn := r.churn
	if *hasQueues {
		churn = r.churnWithQueues
	}
	phases := []func(){func() { r.configure(r.accounts()) }, r.awaitHealth, r.connectStreams, r.createStreams, churn, r.awaitHealth, r.awaitComparisons}
	if isLast {
		phases = append(phases, r.awaitLeakReports, r.verifyRestart)
	}
	for _, phase := range append(phases, r.deleteStreams) {
		if !r.hasFailed() {
			phase()
		}
	}
	r.verifyLogs()
	r.closeClients()
	return r.conclude(r.plan.String(), begin)
}

func (r *round) conclude(title string, begin instant) (passed bool) {
	result := "passed"
	if passed = !r.hasFailed(); !passed {
		result = "FAILED"
	}
	fmt.Printf("%s %v in %.0f s %s\n", result, title, begin.age().Seconds(), r.summary())
	return passed
}

func (r *round) accountName(t tenant) string {
	return fmt.Sprint([]string{home: "HOME", neighbor: "NEIGHBOR", away: "AWAY"}[t], r.number)
}

func (r *round) accounts() map[string]bool {
	return map[string]bool{r.accountName(home): true, r.accountName(neighbor): true, r.accountName(away): true}
}

// configure starts or reloads the servers with these accounts.
func (r *round) configure(accounts map[string]bool) {
	r.require("write the accounts", r.writeAccounts(accounts))
	r.require("write the queues", r.writeQueues(accounts))
	r.require("write the remotes", r.writeRemotes(r.accountName(home)))
	inParallel(r.processes(), func(s *server) {
		if s.process == nil {
			r.require("start "+s.tag, s.start())
		} else {
			r.require("reload "+s.tag, s.reload())
		}
	})
}

func (r *round) awaitHealth() {
	for _, s := range r.servers {
		r.expect(s.tag+" is healthy", func() error {
			if !s.isRunning() {
				r.fault("%s has exited", s.tag)
			}
			return s.checkHealth()
		})
	}
	if r.leaf != nil {
		r.awaitLinks()
	}
	for _, s := range r.streams {
		r.expect("the clients are connected", func() error { return errors.Join(s.load.Flush(), s.admin.Flush()) })
	}
}

// connect returns nil if the round has failed.
func (r *round) connect(s *server, account string) (c *client) {
	r.expect("a client can connect", func() (err error) {
		c, err = dial(r.verdict, s, account)
		return err
	})
	return c
}

func (r *round) streamNamed(name string) *stream {
	return r.streams[slices.IndexFunc(r.streams, func(s *stream) bool { return s.name == name })]
}

// needs says whether the round has that stream. An origin and its copy come together.
func (r *round) needs(k kind) bool {
	return k.role == bystander || k.isLinked || slices.ContainsFunc(catalog(), func(other kind) bool {
		isRelated := other.name == k.name || other.name == k.originName || other.originName == k.name
		return isRelated && slices.Contains(r.plan.streams, other.name)
	})
}

func (r *round) connectStreams() {
	r.system = r.connect(r.anyServer(), systemAccount)
	for i, k := range catalog() {
		if !r.needs(k) {
			continue
		}
		s := &stream{round: r, kind: k, history: newHistory(), turnLock: &sync.Mutex{},
			random: rand.New(rand.NewPCG(r.plan.seed, uint64(*operatorCount+i)))}
		entrance, host := pick(s.random, r.entrances(k.tenant)...), pick(s.random, r.servers...)
		if k.isAtLeaf {
			host = r.leaf
		} else if k.isLinked {
			entrance = r.leaf
		}
		s.load, s.admin = r.connect(entrance, r.accountName(k.tenant)), r.connect(host, r.accountName(k.tenant))
		if k.isLinked && s.load != nil {
			s.load.domain = domainAt(k.isAtLeaf)
		}
		for _, name := range k.durables {
			s.consumers = append(s.consumers, newConsumer(s, name))
		}
		if k.originName != "" {
			s.origin = r.streamNamed(k.originName)
			s.origin.copy, s.turnLock = s, s.origin.turnLock
		}
		if k.feedsMQTT() {
			r.session = &session{commands: s, received: map[string]bool{}}
		}
		r.streams = append(r.streams, s)
	}
}

func (r *round) createStreams() {
	inParallel(r.streams, func(s *stream) {
		if s.origin == nil {
			if s.create() && s.copy != nil {
				s.copy.create()
			}
			s.createConsumers()
			s.probe()
		}
	})
	if r.session != nil {
		r.session.subscribe()
	}
}

// churn runs the operators amid light traffic, and then waits for the streams to come to rest.
func (r *round) churn() {
	if *uploads {
		defer r.addUploads()()
	}
	pace := time.Duration(1+*serverCount) * 75 * time.Millisecond
	publishers := []task{every(pace, r.readDelays)}
	for _, s := range r.streams {
		if s.isPublishedTo() {
			publishers = append(publishers, every(pace, func() { s.publish(anyBurst) }), every(pace, s.checkRead))
		}
	}
	if r.session != nil {
		publishers = append(publishers, every(pace, r.session.step))
	}
	if !r.isGuest {
		publishers = append(publishers, every(pace, r.misdirectAnswers()), every(pace, r.forgeSenders()))
	}
	if hasLargeMessages() {
		r.keepsClients.Store(true)
		defer r.keepsClients.Store(false)
		defer inBackground(r.ctx, every(250*time.Millisecond, r.watchProcesses()))()
		publishers = append(publishers, r.largeTasks()...)
	}
	defer r.stragglers.Wait()
	defer r.startWorkers()()
	stopPublishers := inBackground(r.ctx, publishers...)
	sleep(r.ctx, pace)
	var operators sync.WaitGroup
	for number := range uint64(*operatorCount) {
		operators.Go(func() { r.operate(number) })
	}
	operators.Wait()
	stopPublishers()
	r.note("the operators have ended")
	r.verifyAtRest()
}

func (r *round) startWorkers() (stop func()) {
	var workers []task
	for _, s := range r.streams {
		for _, c := range s.consumers {
			workers = append(workers, every(0, c.work))
		}
	}
	return inBackground(r.ctx, workers...)
}

func (r *round) verifyAtRest() {
	inParallel(r.streams, func(s *stream) {
		if s.isInDoubt.Load() {
			s.expect(s.name+" can be mended", s.mend)
		}
		if s.isPublishedTo() {
			s.probe()
			s.expect(s.name+" answers each publish truly", func() error { return s.judge(s.checkAnswers) })
		}
		for _, c := range s.consumers {
			s.expect(c.String()+" delivers its messages", c.checkDrained)
		}
		s.eventually("comes to rest", s.checkAtRest, s.checkSchedules)
	})
	inParallel(r.streams, (*stream).awaitCopies)
	if r.session != nil {
		r.session.awaitDeliveries()
	}
}

// verifyRestart stops all servers, and expects the same of the file streams and their consumers afterwards.
func (r *round) verifyRestart() {
	endOutage := r.beginOutage(allAccounts)
	inParallel(r.servers, func(s *server) { r.require("stop "+s.tag, s.stop()) })
	if r.hasFailed() {
		return
	}
	inParallel(r.servers, func(s *server) { r.require("start "+s.tag, s.start()) })
	r.awaitHealth()
	endOutage()
	if isCluster() { // its last unconfirmed acks may not have reached a majority
		defer r.startWorkers()()
	}
	inParallel(r.streams, func(s *stream) {
		if s.isInMemory() {
			return
		}
		s.eventually("is at rest after a restart", s.checkAtRest, s.checkSchedules)
		for _, c := range s.consumers {
			s.expect(c.String()+" has nothing to deliver after a restart", c.checkDrained)
		}
	})
}

func (r *round) deleteStreams() {
	r.note("the streams are deleted")
	if r.session != nil {
		r.session.close()
	}
	for account := range r.accounts() {
		r.expect(account+" can be purged", func() error { return r.system.api("ACCOUNT.PURGE."+account, nil, nil) })
	}
	r.expect("the archive drops the objects of deleted streams", r.checkArchiveIsEmpty)
}

func (r *round) verifyLogs() {
	for _, s := range r.processes() {
		if hasLargeMessages() && !s.isRunning() {
			r.fault("%s has exited", s.tag)
		}
		if err := s.checkLog(); err != nil {
			r.fault("the log of %s: %v", s.tag, err)
		}
	}
	r.dumpThreadsIfFailed()
}

func (r *round) dumpThreadsIfFailed() {
	inParallel(r.processes(), func(s *server) {
		if r.hasFailed() && s.isRunning() {
			r.note("thread dump of %s: %v", s.tag, s.dumpThreads())
		}
	})
}

func (r *round) closeClients() {
	if r.session != nil {
		r.session.close()
	}
	clients := []*client{r.system}
	for _, s := range r.streams {
		clients = append(clients, s.load, s.admin)
	}
	for _, c := range clients {
		if c != nil {
			c.Close()
		}
	}
}
