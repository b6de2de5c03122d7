package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"natrium.io/tests/rig"
)

const serverConfig = `server_name: %s, server_tags: [%[1]s], listen: %s, http: %s
jetstream { store_dir: %q, domain: %q }
accounts { APP { jetstream: on, users: [{user: app, password: app}] }, SYS { users: [{user: sys, password: sys}] } }
system_account: SYS, no_auth_user: app
%s
`

// first is the server that has the clients and the leaders.
const first = "s0"

// A system is the servers of one executable, the links between them, and their clients.
type system struct {
	executable, dir string
	ports           *rig.Ports
	network         *rig.Network
	servers         []*server
	clients         []*nats.Conn
}

type server struct {
	*rig.Process
	client, monitor string
}

func newSystem(executable string) *system {
	return &system{executable: executable, dir: must(os.MkdirTemp("", "distance")), ports: must(rig.ReservePorts()),
		network: &rig.Network{Link: rig.Link{RoundTrip: *rtt, Mbit: *mbit}}}
}

func (s *system) start(domain, block string) *server {
	n, name := &server{}, fmt.Sprint("s", len(s.servers))
	check(s.ports.Assign(&n.client, &n.monitor))
	path := filepath.Join(s.dir, name)
	check(os.WriteFile(path+".conf", fmt.Appendf(nil, serverConfig, name, n.client, n.monitor, path, domain, block), 0o600))
	command := exec.Command(s.executable, "-c", path+".conf")
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	n.Process = must(rig.Start(command, path+".log"))
	s.servers = append(s.servers, n)
	return n
}

func (s *system) hubAndEdge() (hub, edge jetstream.JetStream) {
	var listen string
	check(s.ports.Assign(&listen))
	hub = s.connect(s.start("hub", "leafnodes { "+s.network.HubKeys(listen)+" }").client)
	edge = s.connect(s.start("edge", `leafnodes { remotes: [{account: APP, url: "nats://app:app@`+s.network.Hub(listen)+`"}] }`).client)
	eventually(func() (any, error) { return hub.Conn().Request("$JS.edge.API.INFO", nil, 5*time.Second) })
	return hub, edge
}

// cluster starts three servers, and returns a client of the first.
func (s *system) cluster() jetstream.JetStream {
	routes := make([]string, 3)
	check(s.ports.Assign(&routes[0], &routes[1], &routes[2]))
	for _, route := range routes {
		s.start("", s.network.ClusterBlock("c", route, routes))
	}
	for _, n := range s.servers {
		js := s.connect(n.client)
		eventually(func() (any, error) { return js.AccountInfo(ctx) })
	}
	moveLeader(s.connect("sys:sys@"+s.servers[0].client), "META.LEADER.STEPDOWN", func() string { return s.servers[0].state().Meta.Leader })
	return s.connect(s.servers[0].client)
}

func moveLeader(js jetstream.JetStream, stepDown string, leader func() string) {
	eventually(func() (any, error) {
		if leader() == first {
			return nil, nil
		}
		_, err := js.Conn().Request("$JS.API."+stepDown, []byte(`{"placement":{"preferred":"`+first+`"}}`), 2*time.Second)
		time.Sleep(time.Second)
		return nil, errors.Join(err, errors.New(stepDown+" has no effect"))
	})
}

func moveStreamLeader(js jetstream.JetStream, name string) {
	moveLeader(js, "STREAM.LEADER.STEPDOWN."+name, func() string {
		return eventually(func() (jetstream.Stream, error) { return js.Stream(ctx, name) }).CachedInfo().Cluster.Leader
	})
}

func create(js jetstream.JetStream, config jetstream.StreamConfig) jetstream.Stream {
	stream := eventually(func() (jetstream.Stream, error) { return js.CreateStream(ctx, config) })
	if config.Replicas > 1 {
		moveStreamLeader(js, config.Name)
	}
	return stream
}

// backlog fills unreplicated streams, and returns their names.
func backlog(js jetstream.JetStream, placement *jetstream.Placement) (names []string) {
	for i := range *streams {
		name := fmt.Sprint("S", i)
		create(js, jetstream.StreamConfig{Name: name, Placement: placement})
		for left := messagesPerStream(); left > 0; {
			var answers []jetstream.PubAckFuture
			for ; left > 0 && len(answers) <= min(1000, 4e6 / *size); left-- {
				answers = append(answers, must(js.PublishAsync(name, noise(*size))))
			}
			for _, answer := range answers {
				select {
				case <-answer.Ok():
				case err := <-answer.Err():
					check(err)
				}
			}
		}
		names = append(names, name)
	}
	return names
}

func (s *system) connect(address string) jetstream.JetStream {
	nc := eventually(func() (*nats.Conn, error) { return nats.Connect("nats://"+address, nats.Timeout(10*time.Second)) })
	s.clients = append(s.clients, nc)
	return must(jetstream.New(nc, jetstream.WithPublishAsyncTimeout(time.Minute)))
}

type state struct {
	Meta     struct{ Leader string } `json:"meta_cluster"`
	Accounts []struct {
		Streams []struct {
			Name  string
			State struct{ Messages int }
		} `json:"stream_detail"`
	} `json:"account_details"`
}

func (n *server) state() (found state) {
	answer := eventually(func() (*http.Response, error) {
		return (&http.Client{Timeout: time.Minute}).Get("http://" + n.monitor + "/jsz?streams=true")
	})
	defer answer.Body.Close()
	check(json.NewDecoder(answer.Body).Decode(&found))
	return found
}

// messagesIn counts what this server's own replicas hold.
func (n *server) messagesIn(names []string) (count int) {
	for _, account := range n.state().Accounts {
		for _, stream := range account.Streams {
			if slices.Contains(names, stream.Name) {
				count += stream.State.Messages
			}
		}
	}
	return count
}

func (s *system) carried() float64 {
	counts := s.network.Carried()
	return float64(counts[rig.Routes] + counts[rig.LeafNodes])
}

// timeTransfer gives the figures of moving the megabytes over each of so many links.
func (s *system) timeTransfer(links float64, isMoved func() bool) string {
	begin, before := time.Now(), s.carried()
	isDone := isMoved()
	return fmt.Sprintf("done=%t s=%.1f floor_s=%.1f wire_per_byte=%.2f", isDone, time.Since(begin).Seconds(),
		(*rtt + s.network.TimeFor(int(*volume*1e6))).Seconds(), (s.carried()-before)/links/1e6 / *volume)
}

func (s *system) stop() {
	for _, nc := range s.clients {
		nc.Close()
	}
	err := errors.Join(s.network.Close(), s.ports.Close())
	for _, n := range s.servers {
		err = errors.Join(err, n.Stop(syscall.SIGKILL, time.Minute))
	}
	if *keep {
		fmt.Println("the logs and stores are in", s.dir)
	} else {
		err = errors.Join(err, os.RemoveAll(s.dir))
	}
	check(err)
}
