package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"natrium.io/tests/rig"
)

// The ports are fixed, because the network namespace has no other users.
const size, clientPort, routePort, relayPort, httpPort = 3, 4000, 6000, 7000, 8000

const configuration = `server_name: %s
listen: 127.0.0.1:%d
http: 127.0.0.1:%d
jetstream { store_dir: %q, max_file: 10GB }
accounts { $SYS { users: [{ user: admin, password: admin }] } }
%s
`

type server struct {
	number  int
	name    string
	folder  string
	program string
	env     []string
	process *rig.Process
}

type cluster struct {
	servers []*server
	network *network
	clients []*nats.Conn
}

func newCluster(folder string, r row) *cluster {
	c := &cluster{network: newNetwork()}
	for i := range size {
		s := &server{number: i, name: fmt.Sprint("s", i), program: *program}
		s.folder = filepath.Join(folder, s.name)
		check(os.MkdirAll(s.store(), 0o755))
		var routes []string
		for to := range size {
			if to != i {
				routes = append(routes, relayAddress(i, to))
			}
		}
		// The advertised address leads nowhere, so all routes pass the relays.
		block := rig.ClusterBlock("faults", fmt.Sprint("127.0.0.1:", routePort+i), routes, "advertise: 127.0.0.1:1")
		s.write("conf", fmt.Sprintf(configuration, s.name, clientPort+i, httpPort+i, s.store(), block))
		if r.setup != nil {
			r.setup.prepare(s)
		}
		c.servers = append(c.servers, s)
	}
	return c
}

// heal ends all partitions, starts the servers that do not run, and waits until all are healthy.
func (c *cluster) heal() {
	c.network.heal()
	each(c.servers, (*server).start)
	each(c.servers, func(s *server) { await(s.name+" is healthy", s.health) })
}

func (c *cluster) close() {
	each(c.clients, (*nats.Conn).Close)
	each(c.servers, (*server).kill)
	c.network.close()
}

// connect opens a client that stays with one server and sends nothing while it is away.
func (c *cluster) connect(s *server, more ...nats.Option) *nats.Conn {
	client := must(nats.Connect(s.address(), append(more, nats.IgnoreDiscoveredServers(),
		nats.MaxReconnects(-1), nats.ReconnectWait(100*time.Millisecond), nats.ReconnectBufSize(-1),
		nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}))...))
	c.clients = append(c.clients, client)
	return client
}

// leader returns the leader of the stream of the set workload.
func (c *cluster) leader() (leader *server) {
	await("the stream has a leader", func() error {
		var info struct{ Cluster struct{ Leader string } }
		err := request(c.clients[0], "$JS.API.STREAM.INFO.SET", "", &info)
		for _, s := range c.servers {
			if s.name == info.Cluster.Leader {
				leader = s
				return nil
			}
		}
		return fmt.Errorf("no leader: %v", err)
	})
	return leader
}

// elect makes a server the leader of the stream of the set workload.
func (c *cluster) elect(s *server) {
	await(s.name+" leads", func() error {
		if c.leader() == s {
			return nil
		}
		wish := fmt.Sprintf(`{"placement":{"preferred":%q}}`, s.name)
		err := request(c.clients[0], "$JS.API.STREAM.LEADER.STEPDOWN.SET", wish, &struct{}{})
		time.Sleep(300 * time.Millisecond)
		return fmt.Errorf("it does not: %v", err)
	})
}

// roles returns the leader and its two followers.
func (c *cluster) roles() (leader, first, second *server) {
	leader = c.leader()
	return leader, c.servers[(leader.number+1)%size], c.servers[(leader.number+2)%size]
}

// request reads a JSON answer into result. An error of the API is a *nats.APIError.
func request(client *nats.Conn, subject, body string, result any) error {
	answer, err := client.Request(subject, []byte(body), 10*time.Second)
	if err != nil {
		return err
	}
	var envelope struct{ Error *nats.APIError }
	if json.Unmarshal(answer.Data, &envelope) == nil && envelope.Error != nil {
		return envelope.Error
	}
	return json.Unmarshal(answer.Data, result)
}

func each[T any](all []T, action func(T)) {
	for _, one := range all {
		action(one)
	}
}

func (s *server) address() string         { return fmt.Sprint("127.0.0.1:", clientPort+s.number) }
func (s *server) path(name string) string { return filepath.Join(s.folder, name) }
func (s *server) store() string           { return s.path("store") }
func (s *server) pid() string             { return fmt.Sprint(s.process.Pid) }

func (s *server) write(name, text string) {
	check(os.WriteFile(s.path(name), []byte(text), 0o644))
}

// start starts a server that was stopped. One that has ended by itself stays unhealthy.
func (s *server) start() {
	if s.process != nil {
		return
	}
	command := exec.Command(s.program, "-c", s.path("conf"))
	command.Env = append(os.Environ(), s.env...)
	s.process = must(rig.Start(command, s.path("log")))
}

func (s *server) signal(signal syscall.Signal) {
	_ = s.process.Signal(signal) // it may have ended
}

func (s *server) end(signal syscall.Signal) {
	if s.process != nil {
		if err := s.process.Stop(signal, 5*time.Minute); !errors.Is(err, os.ErrProcessDone) {
			check(err)
		}
		s.process = nil
	}
}

func (s *server) kill()   { s.end(syscall.SIGKILL) }
func (s *server) pause()  { s.signal(syscall.SIGSTOP) }
func (s *server) resume() { s.signal(syscall.SIGCONT) }

func (s *server) health() error {
	return rig.Health(fmt.Sprint("127.0.0.1:", httpPort+s.number), "", 5*time.Second)
}
