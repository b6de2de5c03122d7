package main

import (
	"context"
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

// A server is one process. A replacement has another name and store, but the same tag, addresses and log.
type server struct {
	deployment                   *deployment
	tag, name, cluster           string
	client, monitor, route, mqtt string
	// Only in a supercluster. The other cluster reaches the gateway through the relay.
	gateway, relay, leafnodes string

	process           *rig.Process
	firstPluginReload instant
	bystander         *nats.Conn // only with -logins
	excuses           []excuse
	// hidden are the addresses on which no client of a round finds it.
	hidden struct{ client, monitor, mqtt string }
}

const serverConfig = `server_name: %s, server_tags: [%s], listen: %s, http: %s
jetstream { store_dir: %q, nats_server_store: ignore, max_file: 4GB, max_mem: 128MB, file_shards: %d, domain: %q, scrub_interval: "2s", balance: leaders }
mqtt { listen: %s, stream_replicas: %d, ack_wait: "2s" }
plugins { store-s3 { archives { %s %s, %s %s } } }
log_rate_limit: 50 # each reload is awaited in the log
plugin_restarts: 1000
include accounts.conf
`

// A deleted stream looks for late uploads after sweep_interval, and a round waits for that if there was one.
const archiveConfig = `{ directory: %q, accounts: "*", chunk_size: 16KB, upload_delay: "200ms", delete_after: "200ms", sweep_interval: "5s" }`

const startTimeout = 2 * time.Minute

// Short runs do not earn back the CPU time of the optimizing compiler.
const javaOptions = "-Xmx512m -XX:TieredStopAtLevel=1 "

func (s *server) config() []byte {
	d := s.deployment
	if s == d.leaf {
		return fmt.Appendf(nil, leafConfig, s.client, s.monitor)
	}
	archive := fmt.Sprintf(archiveConfig, d.path("archive"))
	text := fmt.Appendf(nil, serverConfig, s.name, s.tag, s.client, s.monitor,
		d.path(s.name+".store"), *fileShards, domain(), s.mqtt, homeSize(), archiveName, archive, archiveAlias, archive)
	if d.authority != nil {
		text = fmt.Appendf(nil, "server_name: %s, listen: %s, authorization { timeout: 50 }\n%s", s.name, s.client, d.authority.config(s))
	}
	if *fleetSize > 0 {
		text = fmt.Appendf(nil, fleetConfig, s.name, s.client, s.monitor, d.path(s.name+".store"), *fileShards, s.mqtt, fleetLimits())
	}
	if *hasQueues && s == d.servers[0] {
		text = append(text, "include queues.conf\n"...)
	}
	if isCluster() {
		routes := d.addresses(s.cluster, func(s *server) string { return s.route })
		text = append(text, rig.ClusterBlock(s.cluster, s.route, routes)...)
	}
	if isSupercluster() {
		text = append(text, s.linkConfig()...)
	}
	return text
}

func (d *deployment) command(ctx context.Context, program string, arguments ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, d.path("natrium/bin/"+program), arguments...)
	command.Env = append(os.Environ(), "NATRIUM_CACHE=off", "TMPDIR="+d.directory, "NATRIUM_PLUGINS="+optionalPlugin(),
		"NATRIUM_JAVA_OPTS="+javaOptions+os.Getenv("NATRIUM_JAVA_OPTS"))
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return command
}

func (s *server) start() error {
	d := s.deployment
	if err := os.WriteFile(d.path(s.tag+".conf"), s.config(), 0o644); err != nil {
		return err
	}
	// With a stream of nats-server in it, each start and plugin reload compares the two stores.
	if *fleetSize == 0 {
		if err := os.MkdirAll(d.path(s.name+".store/jetstream/"+idleAccount+"/streams/LEFT"), 0o755); err != nil {
			return err
		}
	}
	before, err := s.log()
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	command := d.command(context.Background(), "nats-server", "-c", d.path(s.tag+".conf"))
	if err := s.setClock(0); err != nil {
		return err
	}
	command.Env = append(command.Env, s.clockEnvironment()...)
	if s.process, err = rig.Start(command, d.path(s.tag+".log")); err != nil {
		return err
	}
	s.firstPluginReload = never
	return s.awaitLog(len(before), "Server is ready", max(*patience, startTimeout))
}

func (s *server) isRunning() bool { return s.process.IsRunning() }
func (s *server) stop() error     { return s.process.Stop(syscall.SIGTERM, *patience) }
func (s *server) kill() error     { return s.process.Stop(syscall.SIGKILL, *patience) }

// signalAndAwait sends a signal, and waits until the log has the text once more.
func (s *server) signalAndAwait(signal syscall.Signal, text string) error {
	before, err := s.log()
	if err = errors.Join(err, s.process.Signal(signal)); err != nil {
		return err
	}
	return s.awaitLog(len(before), text, *patience)
}

func (s *server) awaitLog(offset int, text string, limit time.Duration) error {
	for begin := now(); begin.age() < limit && s.isRunning(); time.Sleep(30 * time.Millisecond) {
		if after, err := s.log(); err != nil || strings.Contains(after[offset:], text) {
			return err
		}
	}
	return fmt.Errorf("%s does not log %q", s.tag, text)
}

func (s *server) reload() error {
	return s.signalAndAwait(syscall.SIGHUP, "Reloaded server configuration")
}

func (s *server) dumpThreads() error { return s.signalAndAwait(syscall.SIGQUIT, "JNI global refs") }

func (s *server) log() (string, error) {
	content, err := os.ReadFile(s.deployment.path(s.tag + ".log"))
	return string(content), err
}

var (
	// The watchdog of the event loops prints stacks on a busy machine.
	watchdogReport = regexp.MustCompile(`holds thread .*(\n\s+at .*)+`)
	trouble        = regexp.MustCompile(`(?m)^.*(\n\s+at \S+\(|still holds its classes|\[ERR\].* (java\.lang\.|JetStream|declared|lost|corrupt)).*$`)

	// MQTT cannot take sessions while JetStream waits for its restart.
	jetStreamFailure = regexp.MustCompile(`(?s)Plugin jetstream failed: by churn.*?Plugin jetstream restarted`)
	mqttRefusal      = regexp.MustCompile(`unable to keep the MQTT session in JetStream.*`)
)

func (s *server) checkLog() error {
	text, err := s.log()
	text = s.withoutExcusedLines(text)
	if found := divergenceReport.FindString(text); found != "" {
		return errors.New(found)
	}
	text = lostStore.ReplaceAllString(text, "")
	text = jetStreamFailure.ReplaceAllStringFunc(text, func(lines string) string { return mqttRefusal.ReplaceAllString(lines, "") })
	if *fleetSize > 0 { // its devices connect during elections
		text = mqttRefusal.ReplaceAllString(text, "")
	}
	if found := trouble.FindString(watchdogReport.ReplaceAllString(text, "")); found != "" {
		return errors.New(found)
	}
	return err
}

func (s *server) checkHealth() error {
	return rig.Health(s.monitor, "archives=true", *patience)
}
