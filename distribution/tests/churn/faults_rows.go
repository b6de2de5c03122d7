package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
)

// faultLength is longer than an election of either kind of server usually takes.
const faultLength = 8 * time.Second

type fault func(*cluster, *traffic)

// A fault is injected while the clients run. Afterwards the cluster is healed.
var faultTable = map[string]fault{
	"kill-sole":        killAll,
	"kill-all":         killAll,
	"power-one":        powerLossOfOne,
	"power-all":        powerLossOfAll,
	"pause":            oneByOne(pauses...),
	"partition":        oneByOne(partitions...),
	"bad-network":      badNetwork,
	"full-disks":       fullDisks,
	"fsync-fails":      failing("fsync,fdatasync,msync"),
	"writes-fail":      failing("pwrite64,pwritev"),
	"flip-message":     oneByOne(damaged(setElement, flipBit), rotAtRest, rot),
	"flip-metadata":    damaged("max_msgs_per_subject", flipBit),
	"truncate":         damaged(setElement, truncate),
	"stale-block":      damaged(setElement, staleBlock),
	"remove-files":     oneByOne(damaged(setElement, remove), wipe),
	"clock-jumps":      clockJumps,
	"small-heap":       floodBehindPause,
	"slow-disk":        slowDisk,
	"stuck-client":     stuckClient,
	"plugins":          oneByOne(reload("jetstream"), reload("cluster")),
	"roll":             oneByOne(roll(otherFlag), roll(programFlag)),
	"no-descriptors":   noDescriptors,
	"reads-fail-sole":  readsFail,
	"reads-fail-all":   readsFail,
	"unreadable-start": unreadableStart,
	"failover":         failover,
	"scale":            rescale(1),
	"random":           anyFault,
}

func oneByOne(faults ...fault) fault {
	return func(c *cluster, load *traffic) {
		for _, inject := range faults {
			inject(c, load)
			c.heal()
			load.awaitProgress()
		}
	}
}

// anyFault never scales to one replica, whose only copy of a message may have a flipped bit.
func anyFault(c *cluster, load *traffic) {
	faults := slices.Concat(pauses, partitions, []fault{killAll, failover, powerLossOfOne,
		powerLossOfAll, damaged(setElement, flipBit), damaged(setElement, truncate), wipe, rescale(2)})
	chosen := c.choices.IntN(len(faults))
	c.note("fault %d", chosen)
	faults[chosen](c, load)
}

func killAll(c *cluster, _ *traffic) {
	each(c.servers, (*server).pause)
	each(c.servers, (*server).crash)
}

func failover(c *cluster, load *traffic) {
	leader := c.leader()
	began := time.Now()
	leader.crash()
	load.set.awaitAcknowledgement()
	load.failovers = append(load.failovers, time.Since(began))
}

// powerLossOfOne leaves a majority in which only the server without power had the last writes.
func powerLossOfOne(c *cluster, _ *traffic) {
	leader, first, second := c.roles()
	second.crash()
	time.Sleep(2 * time.Second)
	leader.pause()
	losePower(first)
	first.revive()
	second.revive()
	time.Sleep(2 * faultLength)
	leader.resume()
}

func powerLossOfAll(c *cluster, _ *traffic) { losePower(c.servers...) }

// during holds a state of the servers for the length of an outage.
func during(begin func(n *network, leader, first, second *server)) fault {
	return func(c *cluster, _ *traffic) {
		leader, first, second := c.roles()
		begin(c.network, leader, first, second)
		time.Sleep(faultLength)
		each(c.servers, (*server).resume)
	}
}

var pauses = []fault{
	during(func(_ *network, leader, _, _ *server) { leader.pause() }),
	during(func(_ *network, _, first, _ *server) { first.pause() }),
	during(func(_ *network, leader, first, _ *server) { leader.pause(); first.pause() }),
}

var partitions = []fault{
	during(func(n *network, leader, a, b *server) { n.separate(leader, a, b) }),
	during(func(n *network, leader, a, b *server) { n.separate(leader, a, b); n.separate(a, b) }),
	during(func(n *network, leader, a, _ *server) { n.separate(leader, a) }),
	during(func(n *network, leader, a, b *server) { n.mute(a, leader); n.mute(b, leader) }),
}

func badNetwork(c *cluster, _ *traffic) {
	before := c.leader()
	c.network.bad.Store(true)
	time.Sleep(2 * faultLength)
	c.network.bad.Store(false)
	c.note("leader before %s, after %s", before.name, c.leader().name)
}

// flood publishes to a stream of its own, and does not care what becomes of it.
func flood(c *cluster, s *server, megabytes int) {
	client, payload := c.open(s, appAccount), make([]byte, 64<<10)
	for range megabytes * 16 {
		_ = client.Publish("ballast", payload)
		time.Sleep(2 * time.Millisecond)
	}
}

func fullDisks(c *cluster, _ *traffic) {
	leader := c.leader()
	each(c.servers, (*server).fill)
	flood(c, leader, 100)
	time.Sleep(faultLength)
	defer each(c.servers, (*server).unfill)
	for _, step := range [][2]string{{"ballast", ""}, {"$JS.API.STREAM.MSG.GET.SET", `{"seq":1}`}, {"$JS.API.STREAM.PURGE.BALLAST", ""}} {
		c.note("error of %s on full disks: %v", step[0], c.clients[0].try(&nats.Msg{Subject: step[0], Data: []byte(step[1])}, nil))
	}
}

// failing expects that the other servers go on. The server whose disk failed is restarted.
func failing(calls string) fault {
	return func(c *cluster, load *traffic) {
		leader := c.leader()
		leader.tamper(calls, "error=EIO", faultLength)
		load.set.awaitAcknowledgement()
		leader.crash()
	}
}

// readsFail lasts until every server has led and failed. The restart empties the caches.
func readsFail(c *cluster, load *traffic) {
	time.Sleep(faultLength) // so that the oldest messages are far from those in use
	killAll(c, load)
	c.heal()
	var tracers sync.WaitGroup
	for _, s := range c.servers {
		// Only the store: a JVM that cannot read its own classes crashes.
		files := must(filepath.Glob(s.file("store/jetstream/natrium/*/0*")))
		tracers.Go(func() { s.tamper("pread64", "error=EIO", 2*faultLength, files...) })
	}
	// Clients that keep up are served from memory, so ask for old messages too.
	for end, sequence := time.Now().Add(2*faultLength), 0; time.Now().Before(end); sequence += 37 {
		err := c.clients[0].try(apiRequest("STREAM.MSG.GET.SET", object{"seq": 1 + sequence%100}), nil)
		if err != nil && strings.Contains(err.Error(), "no message found") {
			panic("a message that cannot be read is reported as missing")
		}
		time.Sleep(faultLength / 20)
	}
	tracers.Wait()
}

// unreadableStart lets the clients reach a server that would come up with an empty store.
func unreadableStart(c *cluster, _ *traffic) {
	leader := c.leader()
	leader.crash()
	arguments := []string{"-f", "-qq", "-o", leader.file("trace"), "-e", "trace=pread64", "-e", "inject=pread64:error=EIO"}
	for _, segment := range must(filepath.Glob(leader.file("store/jetstream/natrium/journal/0*"))) {
		arguments = append(arguments, "-P", segment)
	}
	limit, cancel := context.WithTimeout(context.Background(), 6*faultLength)
	defer cancel()
	command := leader.command(limit, append([]string{"strace"}, arguments...)...)
	command.SysProcAttr.Setpgid = true // the server would outlive strace
	command.Cancel = func() error { return syscall.Kill(-command.Process.Pid, syscall.SIGKILL) }
	err := command.Run()
	if err == nil || limit.Err() != nil {
		panic("the server has started without its store")
	}
}

func slowDisk(c *cluster, _ *traffic) {
	leader := c.leader()
	leader.tamper("fsync,fdatasync,msync", "delay_enter=1s", 2*faultLength)
	c.note("leader before %s, after %s", leader.name, c.leader().name)
}

func damaged(text string, change func(*os.File, int64)) fault {
	return func(c *cluster, _ *traffic) {
		_, follower, _ := c.roles()
		follower.crash()
		follower.damage(c.choices, text, change)
	}
}

// rotAtRest follows a clean stop, after which no Raft log has a second copy of the message.
func rotAtRest(c *cluster, _ *traffic) {
	_, follower, _ := c.roles()
	follower.end(syscall.SIGTERM)
	follower.damage(c.choices, setElement, flipBit)
}

func rot(c *cluster, _ *traffic) {
	_, follower, _ := c.roles()
	follower.damage(c.choices, setElement, flipBit)
}

func wipe(c *cluster, _ *traffic) {
	leader := c.leader()
	leader.crash()
	succeed(os.RemoveAll(leader.file("store/jetstream")))
}

func clockJumps(c *cluster, _ *traffic) {
	for _, offset := range []int{1, -1, 0} {
		leader, follower, _ := c.roles()
		succeed(leader.clock().Set(offset))
		time.Sleep(3 * time.Second)
		c.elect(follower)
	}
}

func smallHeap(s *server) {
	s.environment = []string{"NATRIUM_JAVA_OPTS=" + javaOptions + os.Getenv("NATRIUM_JAVA_OPTS") + " -Xmx64m", "GOMEMLIMIT=64MiB"}
}

func floodBehindPause(c *cluster, _ *traffic) {
	leader, follower, _ := c.roles()
	follower.pause()
	flood(c, leader, 200)
	follower.resume()
}

const rawConnect = `CONNECT {"verbose":false,"user":"` + appAccount + `","pass":"` + appAccount + "\"}\r\n"

func stuckClient(c *cluster, load *traffic) {
	leader := c.leader()
	stuck := must(net.Dial("tcp", leader.client))
	defer stuck.Close()
	must(fmt.Fprint(stuck, rawConnect+"SUB > 1\r\n"))
	flood(c, leader, 100)
	load.awaitProgress()
}

func reload(plugin string) fault {
	return func(c *cluster, _ *traffic) {
		succeed(c.open(c.leader(), systemAccount).reloadPlugin(plugin))
	}
}

func roll(executable *string) fault {
	return func(c *cluster, _ *traffic) {
		for _, s := range c.servers {
			s.end(syscall.SIGTERM)
			s.program = *executable
			c.heal()
		}
	}
}

func noDescriptors(c *cluster, load *traffic) {
	leader := c.leader()
	execute("prlimit", "--pid", fmt.Sprint(leader.process.Pid), "--nofile=256")
	for range 300 {
		if idle, err := net.DialTimeout("tcp", leader.client, time.Second); err == nil {
			fmt.Fprint(idle, rawConnect)
			defer idle.Close()
		}
	}
	time.Sleep(faultLength)
	load.awaitProgress()
}

func rescale(replicas int) fault {
	return func(c *cluster, load *traffic) {
		leader, first, second := c.roles()
		load.set.scale(replicas)
		c.network.separate(first, leader, second)
		time.Sleep(time.Duration(c.choices.IntN(2000)) * time.Millisecond)
		c.heal()
		load.set.scale(clusterSize)
		time.Sleep(time.Duration(c.choices.IntN(300)) * time.Millisecond)
		c.servers[c.choices.IntN(clusterSize)].crash()
		c.heal()
		each(c.servers, c.elect) // so each is a member again before the next fault
	}
}
