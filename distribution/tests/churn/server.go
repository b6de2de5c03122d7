package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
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
	api                          string // of the http plugin
	// Only in a supercluster. The other cluster reaches the gateway through the relay.
	gateway, relay, leafnodes string
	// Only in the fault table. It advertises the dead end, so that all routes pass the relays.
	relayedRoutes []string
	deadEnd       string

	// A scenario may change these before a start.
	program            string
	environment        []string
	hoursAhead         int
	isPID1, hasOwnDisk bool

	process           *rig.Process
	logOffset         int // where the log of this process begins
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
` + senderRule

// A deleted stream looks for late uploads after sweep_interval, and a round waits for that if there was one.
const archiveConfig = `{ directory: %q, accounts: "*", chunk_size: 16KB, upload_delay: "200ms", delete_after: "200ms", sweep_interval: "5s" }`

const startTimeout = 2 * time.Minute

// Short runs do not earn back the CPU time of the optimizing compiler.
const javaOptions = "-Xmx512m -XX:TieredStopAtLevel=1 "

func (s *server) config() []byte {
	d := s.deployment
	if s == d.leaf && hasLargeMessages() {
		return fmt.Appendf(nil, edgeConfig, s.client, s.monitor, s.store(), *fileShards, domainAt(true), s.mqtt)
	}
	if s == d.leaf {
		return fmt.Appendf(nil, leafConfig, s.client, s.monitor)
	}
	archive := fmt.Sprintf(archiveConfig, d.path("archive"))
	text := fmt.Appendf(nil, serverConfig, s.name, s.tag, s.client, s.monitor,
		d.path(s.name+".store"), *fileShards, domain(), s.mqtt, homeSize(), archiveName, archive, archiveAlias, archive)
	if d.authority != nil {
		text = fmt.Appendf(nil, "server_name: %s, listen: %s\n%s", s.name, s.client, d.authority.config(s))
		// The door sets its own timeout, because this block would close the server without it too.
		if _, isDoor := d.authority.(*door); !isDoor {
			text = append(text, "\nauthorization { timeout: 50 }\n"...)
		}
	}
	if *fleetSize > 0 {
		text = fmt.Appendf(nil, fleetConfig, s.name, s.client, s.monitor, d.path(s.name+".store"), *fileShards, s.mqtt, fleetLimits())
	}
	if d.settings != nil {
		text = []byte(d.settings(s))
	}
	if *hasQueues && s == d.servers[0] {
		text = append(text, "include queues.conf\n"...)
	}
	if s.relayedRoutes != nil {
		text = append(text, rig.RelayedClusterBlock(s.cluster, s.route, s.relayedRoutes, s.deadEnd)...)
	} else if isCluster() {
		routes := d.addresses(s.cluster, func(s *server) string { return s.route })
		text = append(text, rig.ClusterBlock(s.cluster, s.route, routes)...)
	}
	if isSupercluster() {
		text = append(text, s.linkConfig()...)
	}
	if hasLargeMessages() {
		text = fmt.Appendf(text, "leafnodes { %s }\n", rig.MachineNetwork().HubKeys(s.leafnodes))
	}
	return text
}

func (d *deployment) command(ctx context.Context, program string, arguments ...string) *exec.Cmd {
	return d.child(ctx, append([]string{d.path("natrium/bin/" + program)}, arguments...))
}

func (d *deployment) child(ctx context.Context, words []string) *exec.Cmd {
	command := exec.CommandContext(ctx, words[0], words[1:]...)
	command.Env = append(os.Environ(), "NATRIUM_CACHE=off", "TMPDIR="+d.directory, "NATRIUM_PLUGINS="+optionalPlugin(),
		"NATRIUM_JAVA_OPTS="+javaOptions+os.Getenv("NATRIUM_JAVA_OPTS"))
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return command
}

// command runs the server, behind the words of a wrapper if there are any.
func (s *server) command(ctx context.Context, wrapper ...string) *exec.Cmd {
	d := s.deployment
	if s.isPID1 {
		wrapper = append(wrapper, "unshare", "--mount-proc")
	}
	command := d.child(ctx, append(wrapper, cmp.Or(s.program, *programFlag, d.path("natrium/bin/nats-server")), "-c", d.path(s.tag+".conf")))
	command.Env = slices.Concat(command.Env, s.clock().Environment(), s.environment)
	if s.isPID1 {
		command.SysProcAttr.Cloneflags = syscall.CLONE_NEWPID
	}
	return command
}

func (s *server) file(suffix string) string { return s.deployment.path(s.name + "." + suffix) }
func (s *server) store() string             { return s.file("store") }

func (s *server) start() error {
	if err := s.launch(); err != nil {
		return err
	}
	return s.awaitReady()
}

func (s *server) awaitReady() error {
	return s.awaitLog(s.logOffset, "Server is ready", max(*patience, startTimeout))
}

func (s *server) launch() error {
	d := s.deployment
	if err := os.WriteFile(d.path(s.tag+".conf"), s.config(), 0o644); err != nil {
		return err
	}
	// With a stream of nats-server in it, each start and plugin reload compares the two stores.
	if *fleetSize == 0 && *workloadFlag == "" && s != d.leaf {
		if err := os.MkdirAll(d.path(s.name+".store/jetstream/"+idleAccount+"/streams/LEFT"), 0o755); err != nil {
			return err
		}
	}
	before, err := s.log()
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if err := s.clock().Set(s.hoursAhead); err != nil {
		return err
	}
	s.firstPluginReload, s.logOffset = never, len(before)
	s.process, err = rig.Start(s.command(context.Background()), d.path(s.tag+".log"))
	return err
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
	trouble        = regexp.MustCompile(`(?m)^.*(\n\s+at \S+\(|still holds its classes|OutOfMemoryError|\[ERR\].* (java\.lang\.|JetStream|declared|lost|corrupt)).*$`)
)

func (s *server) checkLog() error {
	text, err := s.log()
	if found := findTrouble(text, s.excuses); found != "" {
		return errors.New(found)
	}
	return err
}

// findTrouble returns a line that tells of a fault and has no excuse, or "".
func findTrouble(log string, excuses []excuse) string {
	log = withoutExcusedLines(log, excuses)
	return cmp.Or(divergenceReport.FindString(log), trouble.FindString(watchdogReport.ReplaceAllString(log, "")))
}

func (s *server) checkHealth() error {
	return rig.Health(s.monitor, "archives=true", *patience)
}
