package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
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

var (
	alarming = regexp.MustCompile(`OutOfMemoryError|LEAK:|\[FTL\]|^(Exception in|java\.lang\.)|\[ERR\].* (java\.lang\.|lost|corrupt)`)
	// Restarts and elections cause these.
	expectedError = regexp.MustCompile(`Error trying to connect (to route|as leafnode)|No INFO within first_info_timeout|` +
		`(a publish was not stored|unable to keep the MQTT session in JetStream): .*` +
		`(no answer on|did not answer in time|nobody answers|no stream takes|temporarily unavailable|there is no leader|leader of the stream has changed)`)
	// churn deletes the MQTT streams of its own accounts while its sensor publishes.
	deletedByChurn = regexp.MustCompile(`"sensor" - a publish was not stored: .*stream not found`)
)

func isTrouble(line string) bool {
	return alarming.MatchString(line) ||
		strings.Contains(line, "[ERR]") && !expectedError.MatchString(line) && !deletedByChurn.MatchString(line)
}

func (s *server) checkLog() error {
	file, err := os.Open(s.deployment.path(s.name + ".log"))
	if err != nil {
		return err
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	for lines.Scan() {
		if isTrouble(lines.Text()) {
			return fmt.Errorf("%s", lines.Bytes())
		}
	}
	return lines.Err()
}
