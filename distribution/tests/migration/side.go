package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"natrium.io/tests/rig"
)

// A side is the origin or the target, with the checker's connection to it.
type side struct {
	*nats.Conn
	run                           *run
	name, program, user, password string
	nodes                         []*node
	relay                         rig.Relay // carries only the command's connections
}

type node struct {
	name, client, route, monitor, leaf, relayed string
	process                                     *rig.Process
}

const serverConfig = `server_name: %s, listen: %s, http: %s
jetstream { store_dir: %q, max_mem: 64MB%s }
authorization { timeout: 60 }
accounts { APP { jetstream: enabled, users: [{user: app, password: %q}] } %s }
`

func (r *run) newSide(name, program string, size int, delay time.Duration) *side {
	s := &side{run: r, name: name, program: program, user: "app", password: rand.Text()}
	s.relay.RoundTrip = delay
	var routes []string
	for i := range size {
		n := &node{name: fmt.Sprint(name, i)}
		must(r.ports.Assign(&n.client, &n.route, &n.monitor, &n.leaf, &n.relayed))
		must(s.relay.Forward(n.relayed, n.client))
		s.nodes, routes = append(s.nodes, n), append(routes, n.route)
	}
	var domain, shards, accounts string
	if program == installed("nats-server") {
		shards = rig.FileShardsKey()
	}
	for i := range *flowCount {
		domain = ", domain: hub"
		accounts += fmt.Sprintf(trialAccounts, r.seed+i, s.password)
	}
	for _, n := range s.nodes {
		config := fmt.Sprintf(serverConfig, n.name, n.client, n.monitor, s.path(n, ".store"), domain+shards, s.password, accounts)
		if *flowCount > 0 {
			config += fmt.Sprintf("leafnodes { %s, authorization { timeout: 60 } }\n", rig.MachineNetwork().HubKeys(n.leaf))
		}
		if size > 1 {
			config += rig.ClusterBlock(name, n.route, routes, "no_advertise: true") // or the command would go around the relay
		}
		must(os.WriteFile(s.path(n, ".conf"), []byte(config), 0o600))
	}
	return s
}

func (s *side) path(n *node, extension string) string {
	return filepath.Join(s.run.dir, n.name+extension)
}

func installed(program string) string { return filepath.Join(*home, "bin", program) }

// child prepares a process that cannot outlive the checker.
func child(ctx context.Context, program string, arguments ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, program, arguments...)
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return command
}

func (s *side) urls(isRelayed bool) string {
	var urls []string
	for _, n := range s.nodes {
		address := n.client
		if isRelayed {
			address = n.relayed
		}
		urls = append(urls, fmt.Sprintf("nats://%s:%s@%s", s.user, s.password, address))
	}
	return strings.Join(urls, ",")
}

func (s *side) launch(n *node) {
	command := child(context.Background(), s.program, "-c", s.path(n, ".conf"))
	command.Env = append(os.Environ(), "TMPDIR="+s.run.dir) // a killed server leaves files there
	n.process = checked(rig.Start(command, s.path(n, ".log")))
}

func (s *side) start() {
	for _, n := range s.nodes {
		s.launch(n)
	}
	s.awaitHealth()
	s.connect()
}

// as connects to the same servers as another user.
func (s *side) as(r *run, user string) *side {
	other := &side{run: r, name: s.name, user: user, password: s.password, nodes: s.nodes}
	other.connect()
	return other
}

func (s *side) connect() {
	s.Conn = checked(nats.Connect(s.urls(false), nats.Timeout(*patience), nats.IgnoreDiscoveredServers(),
		nats.MaxReconnects(-1), nats.ReconnectWait(200*time.Millisecond),
		nats.ReconnectBufSize(-1), // a buffered publish could take effect at any later time
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { s.run.note("client of the %s: %v", s.name, err) })))
}

func (s *side) awaitHealth() {
	for _, n := range s.nodes {
		must(s.run.eventually("the health of "+n.name, func() error { return rig.Health(n.monitor, "", requestTimeout) }))
	}
}

var bugInLog = regexp.MustCompile(`(?m)^.*(\[FTL\]|java\.(lang|util)\.\w+(Exception|Error)).*$`)

func (s *side) stop() {
	s.Close()
	must(s.relay.Close())
	for _, n := range s.nodes {
		if n.process == nil {
			continue
		}
		if err := n.process.Stop(syscall.SIGKILL, *patience); err != nil {
			s.run.fail("stopping %s: %v", n.name, err)
		}
		log := string(checked(os.ReadFile(s.path(n, ".log"))))
		s.run.checkNoPassword("the log of "+n.name, log)
		if line := bugInLog.FindString(log); line != "" {
			s.run.fail("the log of %s: %.300s", n.name, line)
		}
	}
}

func (r *run) checkNoPassword(place, text string) {
	for _, s := range r.sides() {
		if strings.Contains(text, s.password) {
			r.fail("%s has the password of the %s", place, s.name)
		}
	}
}
