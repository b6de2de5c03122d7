package main

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
)

// A node is a server process with its directory.
type node struct {
	name, executable, dir        string
	port, routePort, monitorPort int
	jetStreamConfig, otherConfig string
	process                      *os.Process // nil while it is stopped
	ended                        chan error
}

func (r *run) newNode(name, executable string) *node {
	n := &node{name: name, executable: executable, dir: filepath.Join(r.dir, name)}
	n.port, n.routePort, n.monitorPort = r.ports.take(), r.ports.take(), r.ports.take()
	must(os.MkdirAll(n.store(), 0o755))
	must(os.WriteFile(n.logFile(), nil, 0o644))
	if *mount {
		execute("mount", "-t", "tmpfs", "-o", fmt.Sprint("size=", diskSize), "tmpfs", n.store())
	}
	return n
}

func (n *node) store() string   { return filepath.Join(n.dir, "store") }
func (n *node) logFile() string { return filepath.Join(n.dir, "log") }

const configTemplate = `server_name: %s
listen: %q
http: %q
jetstream {
store_dir: %q
%s
%s
}
%s
`

// start takes further options for the jetstream block.
func (n *node) start(options string) {
	file := filepath.Join(n.dir, "server.conf")
	config := fmt.Sprintf(configTemplate, n.name, address(n.port), address(n.monitorPort), n.store(), n.jetStreamConfig, options, n.otherConfig)
	must(os.WriteFile(file, []byte(config), 0o644))
	log := checked(os.OpenFile(n.logFile(), os.O_APPEND|os.O_WRONLY, 0))
	defer log.Close()
	server, ended := command(n.executable, "-c", file), make(chan error, 1)
	server.Stdout, server.Stderr = log, log
	must(server.Start())
	go func() { ended <- server.Wait() }()
	n.process, n.ended = server.Process, ended
}

func (n *node) awaitHealth() {
	client := http.Client{Timeout: 5 * time.Second}
	for end := time.Now().Add(3 * timeout); len(n.ended) == 0 && time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		if answer, err := client.Get("http://" + address(n.monitorPort) + "/healthz"); err == nil {
			answer.Body.Close()
			if answer.StatusCode == http.StatusOK {
				return
			}
		}
	}
	panic(n.name + " does not become healthy")
}

func (n *node) stop(how syscall.Signal) error {
	process := n.process
	if process == nil {
		return nil
	}
	n.process = nil
	if err := process.Signal(how); err != nil {
		return fmt.Errorf("%s: %w", n.name, err)
	}
	select {
	case <-n.ended:
		return nil
	case <-time.After(timeout):
		return errors.Join(fmt.Errorf("%s does not stop", n.name), process.Kill(), <-n.ended)
	}
}

func (n *node) connect() *nats.Conn {
	return checked(nats.Connect(address(n.port), nats.NoReconnect(), nats.Timeout(timeout), nats.SyncQueueLen(max(*burst, 1<<14))))
}

// command prepares a server or its tool. Neither lives long enough to repay the optimizing compiler or a class cache.
func command(executable string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(interrupted, executable, args...)
	cmd.Env = append(os.Environ(), "NATRIUM_CACHE=off", "NATRIUM_STORE_KEY="+storeKey,
		"NATRIUM_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Xmx"+*heap+" "+os.Getenv("NATRIUM_JAVA_OPTS"))
	return cmd
}

func execute(program string, args ...string) {
	if output, err := exec.Command(program, args...).CombinedOutput(); err != nil {
		panic(fmt.Sprintf("%s %v: %v: %s", program, args, err, output))
	}
}
