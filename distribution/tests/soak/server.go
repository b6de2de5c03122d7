package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"math"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"natrium.io/tests/rig"
)

// A server keeps its addresses across restarts. Only the main goroutine uses its process.
type server struct {
	deployment                                              *deployment
	name                                                    string
	client, monitor, route, mqtt, leafnodes, websocket, api string
	process                                                 *rig.Process
	cpu                                                     cpuMeter

	logOffset int64
	logReadAt time.Time
	isAlarmed atomic.Bool
}

// By default a full collection leaves some garbage in place, which a histogram counts as live.
const javaOptions = "-Xmx512m -XX:MarkSweepAlwaysCompactCount=1 "

func (s *server) files(name string) string { return s.deployment.path("data/" + s.name + "/" + name) }

func (s *server) start() (err error) {
	d := s.deployment
	command := exec.Command(d.path("natrium/bin/nats-server"), "-c", d.path(s.name+".conf"))
	command.Env = append(os.Environ(), "NATRIUM_CACHE=off", "NATRIUM_PLUGINS=store-s3,http", "TMPDIR="+s.files("tmp"),
		"NATRIUM_JAVA_OPTS="+javaOptions+os.Getenv("NATRIUM_JAVA_OPTS"))
	command.Env = append(command.Env, s.clock().Environment()...)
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
func (s *server) ask(verb, body string, result any) error {
	return s.request(func(id string) string { return "$SYS.REQ.SERVER." + id + "." + verb }, body, result)
}

func (s *server) askAPI(subject, body string, result any) error {
	return s.request(func(string) string { return "$JS.API." + subject }, body, result)
}

func (s *server) request(subjectFor func(serverID string) string, body string, result any) error {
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
	if result != nil {
		return json.Unmarshal(message.Data, result)
	}
	return err
}

// readLog passes on the whole lines that are new. One goroutine at a time calls it.
func (s *server) readLog(into *timeline) error {
	file, err := os.Open(s.deployment.path(s.name + ".log"))
	if err != nil {
		return err
	}
	defer file.Close()
	begin := s.logReadAt
	s.logReadAt = time.Now()
	text, err := io.ReadAll(io.NewSectionReader(file, s.logOffset, math.MaxInt64-s.logOffset))
	text = text[:bytes.LastIndexByte(text, '\n')+1]
	s.logOffset += int64(len(text))
	end := time.Now()
	for line := range strings.Lines(string(text)) {
		if alarming.MatchString(line) {
			s.isAlarmed.Store(true)
		}
		into.addLine(s.name, strings.TrimSpace(line), begin, end)
	}
	return err
}
