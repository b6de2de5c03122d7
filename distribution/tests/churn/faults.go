package main

import (
	"flag"
	"fmt"
	"slices"
	"time"

	"natrium.io/tests/rig"
)

var (
	restTime = flag.Duration("rest", 0, "-workload faults: time between two turns")
	slowdown = flag.Int("slow", 1, "-workload faults: how many times slower the clients are, except as a turn begins")
)

var faultsWorkload = workload{
	play: playFaults, sizes: []int{clusterSize}, operations: namesOf(faultTable), isAlone: true,
	mounting: []string{"power-one", "power-all", "full-disks", "random"},
	flags:    []string{"other", "rest", "slow", "upload"},
}

const clusterSize = 3

// A cluster is a scenario of the fault table. See FAULTS.md.
type cluster struct {
	*scenario
	network *network
	clients []*client // one at each server
}

func playFaults(base *scenario) {
	c := &cluster{scenario: base, network: newNetwork(base.deployment)}
	defer c.network.close()
	copies := clusterSize
	if c.plan.has("kill-sole", "reads-fail-sole", "unreadable-start") {
		demand(len(c.plan.names) == 1, "an operation on a sole replica needs servers of its own")
		copies = 1
	}
	if c.plan.has("small-heap") {
		each(c.servers, smallHeap)
	}
	if *uploads {
		stop := rig.WatchAdoptions(c.directory)
		defer func() { c.count("adopted-segments", stop()) }()
	}
	c.heal()
	each(c.servers, func(s *server) { c.clients = append(c.clients, c.open(s, appAccount)) })
	load := startTraffic(c, copies)
	hasRecovered := c.attempt(func() {
		defer load.stop()
		load.awaitProgress()
		for _, s := range c.servers {
			if s.hasOwnDisk { // a power loss is to meet streams that are on the disk
				execute("sync", "-f", s.store())
			}
		}
		time.Sleep(2 * time.Second)
		for turn, name := range c.turns() {
			time.Sleep(*restTime)
			if *uploads {
				load.set.upload(turn)
			}
			load.hurry()
			oneByOne(faultTable[name])(c, load)
		}
	})
	load.check(c, hasRecovered)
}

func (c *cluster) heal() {
	c.network.heal()
	c.startAll()
}

func (c *cluster) leader() *server { return c.leaderIn(c.clients[0], "STREAM.INFO.SET") }

// elect makes a server the leader of the set.
func (c *cluster) elect(s *server) {
	await(s.name+" leads", func() error {
		if c.leader() == s {
			return nil
		}
		err := c.clients[0].try(apiRequest("STREAM.LEADER.STEPDOWN.SET", object{"placement": object{"preferred": s.name}}), nil)
		time.Sleep(300 * time.Millisecond)
		return fmt.Errorf("it does not: %v", err)
	})
}

// roles returns the leader and its two followers.
func (c *cluster) roles() (leader, first, second *server) {
	leader = c.leader()
	return leader, leader.next(), leader.next().next()
}

func (s *server) number() int { return slices.Index(s.deployment.servers, s) }

func (s *server) next() *server { return s.deployment.servers[(s.number()+1)%*serverCount] }
