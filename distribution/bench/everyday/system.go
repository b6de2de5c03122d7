package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"natrium.io/tests/rig"
)

// A system is one server or a cluster, with a stream ORDERS, its consumer, a bucket and an echo service.
type system struct {
	name, dir, url string
	monitors       []string
	executable     string
	ports          *rig.Ports
	processes      []*rig.Process
	clients        []*nats.Conn
	worker         jetstream.Consumer
	js             jetstream.JetStream
	figures        []*figure
}

func start(name, executable string) *system {
	ports, addresses := must(rig.ReservePorts()), make([]string, 3**servers)
	for i := range addresses {
		check(ports.Assign(&addresses[i]))
	}
	routes := addresses[*servers : 2**servers]
	s := &system{name: name, executable: executable, dir: must(os.MkdirTemp("", "everyday")),
		ports: ports, url: addresses[0], monitors: addresses[2**servers:]}
	for i := range *servers {
		text := fmt.Sprintf("server_name: s%d\nlisten: %q\njetstream {\n store_dir: \"%s/%d\"\n", i, addresses[i], s.dir, i)
		if *interval != "" {
			text += fmt.Sprintf(" sync_interval: %q\n", *interval)
		}
		text += fmt.Sprintf("}\nhttp: %q\n", s.monitors[i])
		if *servers > 1 {
			text += rig.ClusterBlock("c", routes[i], routes)
		}
		check(os.WriteFile(s.configFile(i), []byte(text), 0o600))
		s.processes = append(s.processes, s.launch(i))
	}
	nc, js := s.connect()
	must(nc.Subscribe("echo", func(m *nats.Msg) { m.Respond(m.Data) }))
	orders := eventually(func() (jetstream.Stream, error) {
		brief, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		return js.CreateStream(brief, jetstream.StreamConfig{Name: "ORDERS", Subjects: []string{"orders.>"}, Replicas: *servers})
	})
	s.js = js
	s.worker = must(orders.CreateConsumer(ctx, jetstream.ConsumerConfig{Durable: "worker"}))
	must(must(js.CreateKeyValue(ctx, jetstream.KeyValueConfig{Bucket: "B", Replicas: *servers})).Put(ctx, "settings", payload))
	return s
}

func (s *system) configFile(i int) string { return fmt.Sprintf("%s/%d.conf", s.dir, i) }

func (s *system) launch(i int) *rig.Process {
	command := exec.Command(s.executable, "-c", s.configFile(i))
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return must(rig.Start(command, fmt.Sprintf("%s/%d.log", s.dir, i)))
}

func eventually[T any](try func() (T, error)) T {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(200 * time.Millisecond) {
		if value, err := try(); err == nil || time.Now().After(deadline) {
			return must(value, err)
		}
	}
}

func (s *system) connect() (*nats.Conn, jetstream.JetStream) {
	nc := eventually(func() (*nats.Conn, error) { return nats.Connect(s.url) })
	s.clients = append(s.clients, nc)
	return nc, must(jetstream.New(nc))
}

// usage returns the CPU time and resident megabytes of all servers.
func (s *system) usage() (cpu time.Duration, resident int) {
	for _, process := range s.processes {
		pages := strings.Fields(string(must(os.ReadFile(fmt.Sprintf("/proc/%d/statm", process.Pid)))))[1]
		cpu += must(process.CPUTime())
		resident += must(strconv.Atoi(pages)) * os.Getpagesize() >> 20
	}
	return cpu, resident
}

func (s *system) stop() {
	for _, nc := range s.clients {
		nc.Close()
	}
	for _, process := range s.processes {
		if process.IsRunning() {
			check(process.Stop(syscall.SIGKILL, time.Minute))
		}
	}
	check(s.ports.Close())
	os.RemoveAll(s.dir)
}
