package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/nats-io/nats.go"
	"natrium.io/tests/rig"
)

// A deployment is a directory with a copy of the installation, and the servers that run from it.
type deployment struct {
	// isGuest is set where another program has written the accounts.
	isGuest bool

	directory   string
	diary       *os.File
	ports       *rig.Ports
	servers     []*server
	idleClients []*nats.Conn
	authority   authority // only with -logins
	leaf        *server   // only in a supercluster and with -large
	wan         *rig.Relay
	// settings replaces the configuration of a server, apart from its cluster block. Only with -workload.
	settings func(*server) string
	// declared has the jetstream blocks of the accounts that declare a stream. The serverLock guards it.
	declared map[string]string
	// hasWrongDates is set once a clock has stepped.
	hasWrongDates atomic.Bool
}

const (
	systemAccount = "SYS"
	idleAccount   = "IDLE"
)

func newDeployment(executable string) (*deployment, error) {
	executable, err := filepath.EvalSymlinks(executable)
	if err != nil {
		return nil, err
	}
	home := filepath.Join(filepath.Dir(executable), "..")
	if _, err := os.Stat(filepath.Join(home, "bin", "natrium")); err != nil {
		return nil, fmt.Errorf("%s is not part of a Natrium installation: %w", executable, err)
	}
	d := &deployment{wan: rig.MachineNetwork().Gateway()}
	if d.directory, err = os.MkdirTemp("", "churn-"); err != nil {
		return nil, err
	}
	if d.diary, err = os.Create(d.path("diary")); err != nil {
		return nil, err
	}
	if d.ports, err = rig.ReservePorts(); err != nil {
		return nil, err
	}
	for i := range *serverCount {
		tag := fmt.Sprint("s", i)
		s := &server{deployment: d, tag: tag, name: tag, cluster: clusterOf(i)}
		if err := d.ports.Assign(&s.client, &s.monitor, &s.route, &s.mqtt); err != nil {
			return nil, err
		}
		d.servers = append(d.servers, s)
	}
	if isSupercluster() {
		if err := d.joinClusters(); err != nil {
			return nil, err
		}
	}
	if hasLargeMessages() {
		if err := errors.Join(d.ports.Assign(&d.servers[0].leafnodes), d.addLeaf()); err != nil {
			return nil, err
		}
	}
	return d, errors.Join(os.Mkdir(d.path("archive"), 0o755), d.install(home), d.installSaboteur(), rig.BuildClockShim(d.directory))
}

func (d *deployment) path(name string) string { return filepath.Join(d.directory, name) }

// install copies the installation.
func (d *deployment) install(home string) error {
	if output, err := exec.Command("cp", "-RL", home+"/.", d.path("natrium")).CombinedOutput(); err != nil {
		return fmt.Errorf("copying %s: %w: %s", home, err, output)
	}
	return nil
}

func optionalPlugin() string {
	if *loginsFlag == "oidc" {
		return "auth-oidc"
	}
	if *workloadFlag == "http" {
		return "http"
	}
	if *workloadFlag == "trail" {
		return "audit"
	}
	if *workloadFlag == "reloads" {
		return "http,quotas,store-s3"
	}
	return "store-s3"
}

func (d *deployment) anyServer() *server { return d.servers[rand.IntN(len(d.servers))] }

// writeAccounts writes the file that all servers include. The map says whether an account has JetStream.
func (d *deployment) writeAccounts(accounts map[string]bool) error {
	var text strings.Builder
	var imports []string
	for _, name := range slices.Sorted(maps.Keys(accounts)) {
		imports = append(imports, fmt.Sprintf(`{service: {account: %s, subject: "$JS.API.>"}, to: "%s>"}`, name, importedAPI(name)))
	}
	add := func(name string, hasJetStream bool) {
		option := ""
		if hasJetStream {
			option = "jetstream: " + cmp.Or(d.declared[name], "enabled") + ", "
		}
		if name == idleAccount {
			option += "imports: [" + strings.Join(imports, ", ") + "], "
		} else if name != systemAccount {
			option += `exports: [{service: "$JS.API.>"}], `
		}
		fmt.Fprintf(&text, "  %s { %susers: [{user: %[1]s, password: %[1]s}] }\n", name, option)
	}
	add(systemAccount, false)
	add(idleAccount, true)
	for name, hasJetStream := range accounts {
		add(name, hasJetStream)
	}
	content := fmt.Appendf(nil, "system_account: %s\naccounts {\n%s}\n", systemAccount, &text)
	return os.WriteFile(d.path("accounts.conf"), content, 0o644)
}

// checkArchiveIsEmpty allows the ID at the root, which stays for ever.
func (d *deployment) checkArchiveIsEmpty() error {
	return filepath.WalkDir(d.path("archive"), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !strings.HasPrefix(path, d.path("archive/archive-id-")) {
			return fmt.Errorf("%s is left", path)
		}
		return err
	})
}

func (d *deployment) close(keepEvidence bool) {
	for _, connection := range d.idleClients {
		connection.Close()
	}
	err := d.wan.Close()
	for _, s := range d.processes() {
		if s.isRunning() {
			err = errors.Join(err, s.kill())
		}
		if s.hasOwnDisk {
			err = errors.Join(err, syscall.Unmount(s.store(), 0))
		}
	}
	unwanted := d.directory
	if keepEvidence {
		unwanted = d.path("natrium")
		fmt.Println("the logs, the stores and the diary are in", d.directory)
	}
	if err = errors.Join(err, d.diary.Close(), d.ports.Close(), os.RemoveAll(unwanted)); err != nil {
		log.Print("cleaning up: ", err)
	}
}
