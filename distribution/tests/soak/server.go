package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"natrium.io/tests/rig"
)

// A server keeps its addresses across restarts. Only the main goroutine uses its process.
type server struct {
	deployment                                         *deployment
	name                                               string
	client, monitor, route, mqtt, leafnodes, websocket string
	process                                            *rig.Process
	cpu                                                cpuMeter
}

// By default a full collection leaves some garbage in place, which a histogram counts as live.
const javaOptions = "-Xmx512m -XX:MarkSweepAlwaysCompactCount=1 "

func (s *server) files(name string) string { return s.deployment.path("data/" + s.name + "/" + name) }

func (s *server) start() (err error) {
	d := s.deployment
	command := exec.Command(d.path("natrium/bin/nats-server"), "-c", d.path(s.name+".conf"))
	command.Env = append(os.Environ(), "NATRIUM_CACHE=off", "TMPDIR="+s.files("tmp"),
		"NATRIUM_JAVA_OPTS="+javaOptions+os.Getenv("NATRIUM_JAVA_OPTS"))
	command.SysProcAttr = childOfThisProcess()
	s.cpu = cpuMeter{since: time.Now()}
	s.process, err = rig.Start(command, d.path(s.name+".log"))
	return err
}

// childOfThisProcess ends with the tester, but outlives Ctrl-C, after which the final checks still run.
func childOfThisProcess() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
}

func (s *server) checkHealth() error {
	if !s.process.IsRunning() {
		return violationf("it has exited")
	}
	return rig.Health(s.monitor, "", requestTimeout)
}

// ask sends a request of the system account to this server.
func (s *server) ask(verb, body string) error {
	return s.request(func(id string) string { return "$SYS.REQ.SERVER." + id + "." + verb }, body)
}

func (s *server) request(subjectFor func(serverID string) string, body string) error {
	connection, err := nats.Connect(s.client, nats.UserInfo(systemAccount, systemAccount), nats.Timeout(patience))
	if err != nil {
		return err
	}
	defer connection.Close()
	message, err := connection.Request(subjectFor(connection.ConnectedServerId()), []byte(body), patience)
	if err != nil {
		return err
	}
	var answer struct{ Error json.RawMessage }
	if err = json.Unmarshal(message.Data, &answer); answer.Error != nil {
		return errors.New(string(answer.Error))
	}
	return err
}

var trouble = regexp.MustCompile(`still holds its classes|OutOfMemoryError|LEAK:|^(Exception in|java\.lang\.)|\[ERR\].* (java\.lang\.|lost|corrupt)`)

func (s *server) checkLog() error {
	file, err := os.Open(s.deployment.path(s.name + ".log"))
	if err != nil {
		return err
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		if trouble.Match(lines.Bytes()) {
			return fmt.Errorf("%s", lines.Bytes())
		}
	}
	return lines.Err()
}
