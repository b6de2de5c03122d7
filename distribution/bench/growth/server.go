package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
	"natrium.io/tests/rig"
)

// A setup describes the servers that an operation needs. In its settings, @DIR@ is a server's directory,
// @SYNC@ the place of sync_interval, and the name of a listener between two @ its address.
type setup struct {
	settings   string
	clustered  bool
	syncAlways bool
}

const (
	replicas      = 3
	withJetStream = `jetstream { store_dir: "@DIR@", max_file_store: 8GB @SYNC@ }` + "\n"
	plain         = withJetStream + `mqtt { listen: "@mqtt@" }
websocket { listen: "@ws@", no_tls: true, compression: true }
`
)

// A product is nats-server or a release of Natrium. Its processes stay while operations need the same setup.
type product struct {
	name, path string
	natrium    bool
	ports      *rig.Ports
	nodes      [replicas]node
	running    []node // a prefix of nodes
	setup      setup
}

// A node is one server. It keeps its addresses from one setup to the next.
type node struct {
	address   map[string]string // by listener
	dir       string
	process   *rig.Process
	compilers map[string]time.Duration // the CPU time of each thread of the JIT compilers, also after its end
}

func newProduct(argument string, natrium bool) *product {
	name, path, named := strings.Cut(argument, "=")
	expect(named, "%s is not NAME=EXECUTABLE", argument)
	p := &product{name: name, path: path, natrium: natrium, ports: must(rig.ReservePorts())}
	for i := range p.nodes {
		p.nodes[i].address = map[string]string{}
		for _, listener := range []string{"nats", "route", "monitor", "mqtt", "ws", "http"} {
			var address string
			check(p.ports.Assign(&address))
			p.nodes[i].address[listener] = address
		}
	}
	return p
}

func (p *product) address(listener string) string { return p.nodes[0].address[listener] }

func (p *product) start(wanted setup) {
	if len(p.running) > 0 && p.setup == wanted {
		return
	}
	p.stop()
	p.setup = wanted
	for i := range p.nodes {
		if i > 0 && !wanted.clustered {
			break
		}
		n := &p.nodes[i]
		n.dir, n.compilers = must(os.MkdirTemp("", "growth-")), map[string]time.Duration{}
		check(os.Mkdir(filepath.Join(n.dir, "archive"), 0o700))
		command := exec.Command(p.path, "-c", p.configure(i, wanted.settings))
		command.Env = append(os.Environ(), "NATRIUM_PLUGINS=http,store-s3")
		command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		n.process = must(rig.Start(command, filepath.Join(n.dir, "log")))
		p.running = p.nodes[:i+1]
	}
	for _, n := range p.running {
		n.await(func() bool { return rig.Health(n.address["monitor"], "", time.Second) == nil })
	}
}

// configure writes a server's configuration file, and returns its path.
func (p *product) configure(i int, settings string) string {
	n := p.nodes[i]
	text := fmt.Sprintf("server_name: s%d\nlisten: \"@nats@\"\nhttp: \"@monitor@\"\n%s\n", i, settings)
	if p.natrium {
		text += "http_api { listen: \"@http@\" }\n"
	}
	if p.setup.clustered {
		var routes []string
		for _, other := range p.nodes {
			routes = append(routes, other.address["route"])
		}
		text += rig.ClusterBlock("c", n.address["route"], routes)
	}
	words := []string{"@DIR@", n.dir, "@SYNC@", ""}
	if p.setup.syncAlways {
		words[3] = ", sync_interval: always"
	}
	for listener, address := range n.address {
		words = append(words, "@"+listener+"@", address)
	}
	file := filepath.Join(n.dir, "server.conf")
	check(os.WriteFile(file, []byte(strings.NewReplacer(words...).Replace(text)), 0o600))
	return file
}

func (n node) log() []byte { return must(os.ReadFile(filepath.Join(n.dir, "log"))) }

func (n node) await(done func() bool) {
	for end := time.Now().Add(*limit); !done(); time.Sleep(10 * time.Millisecond) {
		log := n.log()
		expect(n.process.IsRunning() && time.Now().Before(end) && !bytes.Contains(log, []byte("Failed to reload")),
			"the server is stuck after %q", log[max(0, len(log)-300):])
	}
}

// reload replaces the settings of a single server.
func (p *product) reload(settings string) {
	n := p.running[0]
	reloads := func() int { return bytes.Count(n.log(), []byte("Reloaded server configuration")) }
	before := reloads()
	p.configure(0, settings)
	check(n.process.Signal(syscall.SIGHUP))
	n.await(func() bool { return reloads() > before })
}

func (p *product) stop() {
	for _, n := range p.running {
		if n.process.IsRunning() {
			check(n.process.Stop(syscall.SIGKILL, time.Minute))
		}
		check(os.RemoveAll(n.dir))
	}
	p.running = nil
}

func (p *product) close() {
	p.stop()
	check(p.ports.Close())
}

// cpu is the CPU time of all servers, less that of the JIT compilers.
// It reads each process's clock, because the ticks of rig.Process.CPUTime are as long as the shortest rows.
func (p *product) cpu() (total time.Duration) {
	for _, n := range p.running {
		for _, task := range must(filepath.Glob(fmt.Sprintf("/proc/%d/task/*", n.process.Pid))) {
			if name, _ := os.ReadFile(task + "/comm"); bytes.Contains(name, []byte("CompilerThre")) {
				stat, _ := os.ReadFile(task + "/schedstat") // a thread may end meanwhile
				first, _, _ := strings.Cut(string(stat), " ")
				if spent, err := strconv.ParseInt(first, 10, 64); err == nil {
					n.compilers[task] = time.Duration(spent)
				}
			}
		}
		var now unix.Timespec
		check(unix.ClockGettime(int32(^n.process.Pid<<3|2), &now)) // as clock_getcpuclockid(3) makes it
		total += time.Duration(now.Nano())
		for _, spent := range n.compilers {
			total -= spent
		}
	}
	return total
}

// settle waits up to three seconds for work in the background to end.
func (p *product) settle() {
	for range 30 {
		before := p.cpu()
		time.Sleep(100 * time.Millisecond)
		if p.cpu()-before < 5*time.Millisecond {
			return
		}
	}
}

// jcmd sends a command to the first server.
func (p *product) jcmd(words ...string) {
	must(exec.Command("jcmd", append([]string{strconv.Itoa(p.running[0].process.Pid)}, words...)...).Output())
}
