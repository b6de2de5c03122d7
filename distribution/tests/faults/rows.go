package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
)

// outage is longer than an election of either kind of server usually takes.
const outage = 8 * time.Second

type fault func(*cluster, *workloads)

// A row injects its fault while the workloads run. Afterwards the cluster is healed.
type row struct {
	name, title string
	setup       *setup
	inject      fault
}

func (r row) replicas() int {
	if r.name == "1" || r.name == "24" || r.name == "26" {
		return 1
	}
	return size
}

// A setup prepares each server before its first start.
type setup struct{ prepare func(*server) }

var disks = &setup{(*server).ownDisk}

var rows = []row{
	{"1", "SIGKILL of the only replica", nil, killAll},
	{"2", "SIGKILL of all servers", nil, killAll},
	{"3", "power loss of one server while another is behind", disks, powerLossOfOne},
	{"4", "power loss of all servers", disks, powerLossOfAll},
	{"5", "SIGSTOP of the leader, a follower, both", nil, inTurn(pauses...)},
	{"6", "partitions: leader, all, ring, one way", nil, inTurn(partitions...)},
	{"7", "delay, jitter and retransmissions", nil, badNetwork},
	{"8", "full disks", disks, fullDisks},
	{"9", "fsync fails", nil, failing("fsync,fdatasync,msync")},
	{"10", "writes fail", nil, failing("pwrite64,pwritev")},
	{"11", "bit flip in a message, killed, stopped and running", nil, inTurn(damaged(element, flipBit), rotAtRest, rot)},
	{"12", "bit flip in metadata", nil, damaged("max_msgs_per_subject", flipBit)},
	{"13", "truncated files", nil, damaged(element, truncate)},
	{"14", "stale block", nil, damaged(element, staleBlock)},
	{"15", "removed files, removed store", nil, inTurn(damaged(element, remove), wipe)},
	{"16", "clock jumps by an hour", &setup{fakeClock}, clockJumps},
	{"17", "small heap, flood and a paused follower", &setup{smallHeap}, floodBehindPause},
	{"18", "slow disk of the leader", nil, slowDisk},
	{"19", "client that does not read", nil, stuckClient},
	{"21", "reload of plugins", nil, inTurn(reload("jetstream"), reload("cluster"))},
	{"22", "rolling restart to -other and back", nil, inTurn(roll(other), roll(program))},
	{"23", "no file descriptors", nil, noDescriptors},
	{"24", "reads fail on the only replica", nil, readsFail},
	{"25", "reads fail on all servers", nil, readsFail},
	{"26", "start during read errors", nil, unreadableStart},
	{"failover", "SIGKILL of the leader, with the time until writes go on", nil, failover},
	{"scale", "replicas change during a partition and a kill", nil, rescale(1)},
	{"random", "a random fault in each round", disks, anyFault},
}

func inTurn(faults ...fault) fault {
	return func(c *cluster, load *workloads) {
		for _, inject := range faults {
			inject(c, load)
			c.heal()
			load.awaitProgress()
		}
	}
}

// anyFault never scales to one replica, whose only copy of a message may have a flipped bit.
func anyFault(c *cluster, load *workloads) {
	faults := slices.Concat(pauses, partitions, []fault{killAll, failover, powerLossOfOne,
		powerLossOfAll, damaged(element, flipBit), damaged(element, truncate), wipe, rescale(2)})
	chosen := random.Intn(len(faults))
	log.Printf("fault %d", chosen)
	faults[chosen](c, load)
}

func killAll(c *cluster, _ *workloads) {
	each(c.servers, (*server).pause)
	each(c.servers, (*server).kill)
}

func failover(c *cluster, load *workloads) {
	leader := c.leader()
	began := time.Now()
	leader.kill()
	load.set.awaitAcknowledgement()
	load.failovers = append(load.failovers, time.Since(began))
}

// powerLossOfOne leaves a majority in which only the server without power had the last writes.
func powerLossOfOne(c *cluster, _ *workloads) {
	leader, first, second := c.roles()
	second.kill()
	time.Sleep(2 * time.Second)
	leader.pause()
	losePower(first)
	first.start()
	second.start()
	time.Sleep(2 * outage)
	leader.resume()
}

func powerLossOfAll(c *cluster, _ *workloads) { losePower(c.servers...) }

// during holds a state of the servers for the length of an outage.
func during(begin func(n *network, leader, first, second *server)) fault {
	return func(c *cluster, _ *workloads) {
		leader, first, second := c.roles()
		begin(c.network, leader, first, second)
		time.Sleep(outage)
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

func badNetwork(c *cluster, _ *workloads) {
	before := c.leader()
	c.network.bad.Store(true)
	time.Sleep(2 * outage)
	c.network.bad.Store(false)
	log.Printf("leader before %s, after %s", before.name, c.leader().name)
}

// flood publishes to a stream of its own, and does not care what becomes of it.
func flood(c *cluster, s *server, megabytes int) {
	client, payload := c.connect(s), make([]byte, 64<<10)
	for range megabytes * 16 {
		_ = client.Publish("ballast", payload)
		time.Sleep(2 * time.Millisecond)
	}
}

func fullDisks(c *cluster, _ *workloads) {
	leader := c.leader()
	each(c.servers, (*server).fill)
	flood(c, leader, 100)
	time.Sleep(outage)
	defer each(c.servers, (*server).unfill)
	for _, step := range [][2]string{{"ballast", ""}, {"$JS.API.STREAM.MSG.GET.SET", `{"seq":1}`}, {"$JS.API.STREAM.PURGE.BALLAST", ""}} {
		log.Printf("error of %s on full disks: %v", step[0], request(c.clients[0], step[0], step[1], &struct{}{}))
	}
}

// failing expects that the other servers go on. The server whose disk failed is restarted.
func failing(calls string) fault {
	return func(c *cluster, load *workloads) {
		leader := c.leader()
		leader.tamper(calls, "error=EIO", outage)
		load.set.awaitAcknowledgement()
		leader.kill()
	}
}

// readsFail lasts until every server has led and failed. The restart empties the caches.
func readsFail(c *cluster, load *workloads) {
	time.Sleep(outage) // so that the oldest messages are far from those in use
	killAll(c, load)
	c.heal()
	var tracers sync.WaitGroup
	for _, s := range c.servers {
		// Only the store: a JVM that cannot read its own classes crashes.
		files := must(filepath.Glob(s.path("store/jetstream/natrium/*/0*")))
		tracers.Go(func() { s.tamper("pread64", "error=EIO", 2*outage, files...) })
	}
	// Clients that keep up are served from memory, so ask for old messages too.
	for end, sequence := time.Now().Add(2*outage), 0; time.Now().Before(end); sequence += 37 {
		err := request(c.clients[0], "$JS.API.STREAM.MSG.GET.SET", fmt.Sprintf(`{"seq":%d}`, 1+sequence%100), &struct{}{})
		if err != nil && strings.Contains(err.Error(), "no message found") {
			panic("a message that cannot be read is reported as missing")
		}
		time.Sleep(outage / 20)
	}
	tracers.Wait()
}

// unreadableStart lets the clients reach a server that would come up with an empty store.
func unreadableStart(c *cluster, _ *workloads) {
	leader := c.leader()
	leader.kill()
	arguments := []string{"-f", "-qq", "-o", leader.path("trace"), "-e", "trace=pread64", "-e", "inject=pread64:error=EIO"}
	for _, segment := range must(filepath.Glob(leader.path("store/jetstream/natrium/journal/0*"))) {
		arguments = append(arguments, "-P", segment)
	}
	limit, cancel := context.WithTimeout(context.Background(), 6*outage)
	defer cancel()
	err := exec.CommandContext(limit, "strace", append(arguments, leader.program, "-c", leader.path("conf"))...).Run()
	if err == nil || limit.Err() != nil {
		panic("the server has started without its store")
	}
}

func slowDisk(c *cluster, _ *workloads) {
	leader := c.leader()
	leader.tamper("fsync,fdatasync,msync", "delay_enter=1s", 2*outage)
	log.Printf("leader before %s, after %s", leader.name, c.leader().name)
}

func damaged(text string, change func(*os.File, int64)) fault {
	return func(c *cluster, _ *workloads) {
		_, follower, _ := c.roles()
		follower.kill()
		follower.damage(text, change)
	}
}

// rotAtRest follows a clean stop, after which no Raft log has a second copy of the message.
func rotAtRest(c *cluster, _ *workloads) {
	_, follower, _ := c.roles()
	follower.end(syscall.SIGTERM)
	follower.damage(element, flipBit)
}

func rot(c *cluster, _ *workloads) {
	_, follower, _ := c.roles()
	follower.damage(element, flipBit)
}

func wipe(c *cluster, _ *workloads) {
	leader := c.leader()
	leader.kill()
	check(os.RemoveAll(leader.path("store/jetstream")))
}

// fakeClock has no effect on a statically linked server.
func fakeClock(s *server) {
	libraries := must(filepath.Glob("/usr/lib/*/faketime/libfaketimeMT.so.1"))
	if len(libraries) == 0 {
		log.Fatal("this row needs libfaketime")
	}
	s.write("clock", "+0")
	s.env = []string{"LD_PRELOAD=" + libraries[0], "FAKETIME_TIMESTAMP_FILE=" + s.path("clock"),
		"FAKETIME_CACHE_DURATION=1", "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0"}
}

func clockJumps(c *cluster, _ *workloads) {
	for _, offset := range []string{"+1h", "-1h", "+0"} {
		leader, follower, _ := c.roles()
		leader.write("clock", offset)
		time.Sleep(3 * time.Second)
		c.elect(follower)
	}
}

func smallHeap(s *server) {
	s.env = []string{"NATRIUM_JAVA_OPTS=" + os.Getenv("NATRIUM_JAVA_OPTS") + " -Xmx64m", "GOMEMLIMIT=64MiB"}
}

func floodBehindPause(c *cluster, _ *workloads) {
	leader, follower, _ := c.roles()
	follower.pause()
	flood(c, leader, 200)
	follower.resume()
}

func stuckClient(c *cluster, load *workloads) {
	leader := c.leader()
	stuck := must(net.Dial("tcp", leader.address()))
	defer stuck.Close()
	must(fmt.Fprint(stuck, "CONNECT {\"verbose\":false}\r\nSUB > 1\r\n"))
	flood(c, leader, 100)
	load.awaitProgress()
}

func reload(plugin string) fault {
	return func(c *cluster, _ *workloads) {
		admin := c.connect(c.leader(), nats.UserInfo("admin", "admin"))
		check(request(admin, "$SYS.REQ.SERVER."+admin.ConnectedServerId()+".PLUGIN.RELOAD", plugin, &struct{}{}))
	}
}

func roll(executable *string) fault {
	return func(c *cluster, _ *workloads) {
		for _, s := range c.servers {
			s.end(syscall.SIGTERM)
			s.program = cmp.Or(*executable, *program)
			c.heal()
		}
	}
}

func noDescriptors(c *cluster, load *workloads) {
	leader := c.leader()
	command("prlimit", "--pid", leader.pid(), "--nofile=256")
	for range 300 {
		if idle, err := net.DialTimeout("tcp", leader.address(), time.Second); err == nil {
			fmt.Fprint(idle, "CONNECT {\"verbose\":false}\r\n")
			defer idle.Close()
		}
	}
	time.Sleep(outage)
	load.awaitProgress()
}

func rescale(replicas int) fault {
	return func(c *cluster, load *workloads) {
		leader, first, second := c.roles()
		load.set.scale(replicas)
		c.network.separate(first, leader, second)
		time.Sleep(time.Duration(random.Intn(2000)) * time.Millisecond)
		c.heal()
		load.set.scale(size)
		time.Sleep(time.Duration(random.Intn(300)) * time.Millisecond)
		c.servers[random.Intn(size)].kill()
		c.heal()
		each(c.servers, c.elect) // so each is a member again before the next fault
	}
}
