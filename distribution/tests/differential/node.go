package main

import (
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

// A node is a server process with its directory.
type node struct {
	name, executable, dir        string
	client, route, monitor       string
	jetStreamConfig, otherConfig string
	process                      *rig.Process // nil while it is stopped
}

func (r *run) newNode(name, executable string) *node {
	n := &node{name: name, executable: executable, dir: filepath.Join(r.dir, name)}
	must(r.ports.Assign(&n.client, &n.route, &n.monitor))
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
	config := fmt.Sprintf(configTemplate, n.name, n.client, n.monitor, n.store(), n.jetStreamConfig, options, n.otherConfig)
	must(os.WriteFile(file, []byte(config), 0o644))
	n.process = checked(rig.Start(command(n.executable, "-c", file), n.logFile()))
}

func (n *node) awaitHealth() {
	for end := time.Now().Add(3 * timeout); n.process.IsRunning() && time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		if rig.Health(n.monitor, "", 5*time.Second) == nil {
			return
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
	if err := process.Stop(how, timeout); err != nil {
		return errors.Join(fmt.Errorf("%s: %w", n.name, err), process.Stop(syscall.SIGKILL, timeout))
	}
	return nil
}

func (n *node) connect() *nats.Conn {
	return checked(nats.Connect(n.client, nats.NoReconnect(), nats.Timeout(timeout), nats.SyncQueueLen(max(*burst, 1<<14))))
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
