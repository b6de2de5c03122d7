package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// A system is one server or a cluster, with a stream ORDERS, its consumer, a bucket and an echo service.
type system struct {
	name, dir, url string
	monitors       []string
	processes      []*exec.Cmd
	clients        []*nats.Conn
	worker         jetstream.Consumer
	js             jetstream.JetStream
	figures        []*figure
}

func freeAddresses(count int) (addresses []string) {
	for range count {
		listener := must(net.Listen("tcp", "127.0.0.1:0"))
		defer listener.Close()
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses
}

func start(name, executable string) *system {
	addresses := freeAddresses(3 * *servers)
	routes := addresses[*servers : 2**servers]
	s := &system{name: name, dir: must(os.MkdirTemp("", "everyday")), url: addresses[0], monitors: addresses[2**servers:]}
	for i := range *servers {
		text := fmt.Sprintf("server_name: s%d\nlisten: %q\njetstream {\n store_dir: \"%s/%d\"\n", i, addresses[i], s.dir, i)
		if *interval != "" {
			text += fmt.Sprintf(" sync_interval: %q\n", *interval)
		}
		text += fmt.Sprintf("}\nhttp: %q\n", s.monitors[i])
		if *servers > 1 {
			text += fmt.Sprintf("cluster { name: c, listen: %q, routes: [\"nats://%s\"] }\n", routes[i], strings.Join(routes, `", "nats://`))
		}
		file := fmt.Sprintf("%s/%d.conf", s.dir, i)
		check(os.WriteFile(file, []byte(text), 0o600))
		s.processes = append(s.processes, launch(executable, "-c", file))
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

func launch(args ...string) *exec.Cmd {
	process := exec.Command(args[0], args[1:]...)
	process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check(process.Start())
	return process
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
		_, stat, _ := strings.Cut(string(must(os.ReadFile(fmt.Sprintf("/proc/%d/stat", process.Process.Pid)))), ") ")
		field := func(number int) int { return must(strconv.Atoi(strings.Fields(stat)[number-3])) }
		cpu += time.Duration(field(14)+field(15)) * 10 * time.Millisecond
		resident += field(24) * os.Getpagesize() >> 20
	}
	return cpu, resident
}

func (s *system) stop() {
	for _, nc := range s.clients {
		nc.Close()
	}
	for _, process := range s.processes {
		process.Process.Kill()
		process.Wait()
	}
	os.RemoveAll(s.dir)
}
