package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"natrium.io/tests/rig"
)

const systemAccount, loadAccount, domain = "SYS", "SOAK", "hub"

// A deployment is a copy of an installation, and the cluster and leaf node that run from it. The main goroutine changes it.
type deployment struct {
	directory string
	ports     *rig.Ports
	// A reload would hide a leak within the plugin, and a restart one of class loaders, so each server has one role.
	steady, reloaded, restarted, leaf *server
	cluster, all                      []*server
}

const memberConfig = `server_tags: [s%d]
jetstream { store_dir: %q, max_file: 4GB, max_mem: 192MB, domain: %s, balance: leaders%s }
mqtt { listen: %s, stream_replicas: 3, ack_wait: "2s" }
leafnodes { %s }
plugins { store-s3 { archives {
  lasting { directory: %q, accounts: "*", chunk_size: 64KB, upload_delay: "2s", delete_after: "10s", sweep_interval: "30s" }
  cold %s
  alias %[8]s
} } }
`

const churnArchive = `{ directory: %q, accounts: "*", chunk_size: 16KB, upload_delay: "200ms", delete_after: "200ms", sweep_interval: "5s" }`

func newDeployment(executable, directory string) (*deployment, error) {
	executable, err := filepath.EvalSymlinks(executable)
	if err != nil {
		return nil, err
	}
	home := filepath.Join(filepath.Dir(executable), "..")
	if _, err := os.Stat(filepath.Join(home, "optional-plugins")); err != nil {
		return nil, fmt.Errorf("%s is not part of a full Natrium installation: %w", executable, err)
	}
	if directory == "" {
		directory, err = os.MkdirTemp("", "soak-")
	} else if directory, err = filepath.Abs(directory); err == nil {
		err = os.Mkdir(directory, 0o755)
	}
	if err != nil {
		return nil, err
	}
	d := &deployment{directory: directory}
	if d.ports, err = rig.ReservePorts(); err != nil {
		return nil, err
	}
	for _, name := range []string{"steady", "reloaded", "restarted", "leaf"} {
		s := &server{deployment: d, name: name}
		err = errors.Join(err, d.ports.Assign(&s.client, &s.monitor, &s.route, &s.mqtt, &s.leafnodes, &s.websocket, &s.api), s.clock().Set(0))
		d.all = append(d.all, s)
	}
	d.steady, d.reloaded, d.restarted, d.leaf, d.cluster = d.all[0], d.all[1], d.all[2], d.all[3], d.all[:3]
	for _, name := range []string{"histograms", "data/archive", "data/lasting"} {
		err = errors.Join(err, os.MkdirAll(d.path(name), 0o755))
	}
	for _, words := range [][]string{
		{"cp", "-RL", home + "/.", d.path("natrium")},
		{"openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=soak", "-addext", "subjectAltName=IP:127.0.0.1",
			"-keyout", d.path("key.pem"), "-out", d.path("certificate.pem")},
	} {
		command := exec.Command(words[0], words[1:]...)
		if text, err := command.CombinedOutput(); err != nil {
			return nil, fmt.Errorf("%v: %w: %s", words, err, text)
		}
	}
	return d, errors.Join(err, d.writeConfigs(), d.writeAccounts(0, nil), rig.BuildClockShim(directory))
}

func (d *deployment) path(name string) string { return filepath.Join(d.directory, name) }

func (d *deployment) writeConfigs() (err error) {
	var routes []string
	remotes := ""
	for _, s := range d.cluster {
		routes = append(routes, s.route)
		remotes += fmt.Sprintf("\"nats://%s:%[1]s@%s\"\n", loadAccount, rig.MachineNetwork().Hub(s.leafnodes))
	}
	for i, s := range d.all {
		text := fmt.Sprintf("server_name: %s, listen: %s, http: %s\nwebsocket { listen: %s, no_tls: true }\ninclude accounts.conf\n",
			s.name, s.client, s.monitor, s.websocket)
		text += "max_closed_clients: 200 # the default list would take hours to fill\n"
		text += "authorization { timeout: 60 } # logins wait during a reload of auth-basic\n"
		if s == d.reloaded {
			text += fmt.Sprintf("allow_non_tls: true, tls { cert_file: %q, key_file: %q, timeout: 30 }\n", d.path("certificate.pem"), d.path("key.pem"))
		}
		if s == d.leaf {
			text += fmt.Sprintf("leafnodes { remotes: [{account: %s, urls: [%s]}] }\n", loadAccount, remotes)
		} else {
			text += fmt.Sprintf(memberConfig, i, s.files("store"), domain, rig.FileShardsKey(), s.mqtt, rig.MachineNetwork().HubKeys(s.leafnodes),
				d.path("data/lasting"), fmt.Sprintf(churnArchive, d.path("data/archive"))) + rig.ClusterBlock("east", s.route, routes)
			text += fmt.Sprintf("http_api { listen: %q }\n", s.api)
		}
		err = errors.Join(err, os.MkdirAll(s.files("tmp"), 0o755), os.WriteFile(d.path(s.name+".conf"), []byte(text), 0o644),
			os.WriteFile(d.path(s.name+".log"), nil, 0o644))
	}
	return err
}

// writeAccounts also changes a limit of the clients that stay connected.
func (d *deployment) writeAccounts(round uint64, guests []string) error {
	text := fmt.Appendf(nil, "system_account: %s\naccounts {\n%[1]s { users: [{user: %[1]s, password: %[1]s}] }\n", systemAccount)
	for _, name := range append([]string{loadAccount}, guests...) {
		text = fmt.Appendf(text, "%s { jetstream: enabled, users: [{user: %[1]s, password: %[1]s}] }\n", name)
	}
	return os.WriteFile(d.path("accounts.conf"), fmt.Appendf(text, "}\nmax_payload: %dMB\n", 1+round%2), 0o644)
}

func (d *deployment) awaitHealth() error {
	for _, s := range d.all {
		if err := await(s.checkHealth); err != nil {
			return fmt.Errorf("%s is not healthy: %w", s.name, err)
		}
	}
	c := newClient("the leaf node", []*server{d.leaf})
	defer c.close()
	return c.do(func(ctx context.Context) error { // its health does not depend on its link
		_, err := c.AccountInfo(ctx)
		return err
	})
}

func (d *deployment) readLogs() (err error) {
	for _, s := range d.all {
		err = errors.Join(err, s.readLog(&history))
	}
	return err
}

func (d *deployment) stop() (err error) {
	defer history.disturb(lostServer)()
	for _, s := range d.all {
		if s.process.IsRunning() {
			err = errors.Join(err, s.process.Stop(syscall.SIGTERM, patience))
		}
	}
	return err
}

func (d *deployment) cleanUp(keepStores bool) error {
	err := errors.Join(d.ports.Close(), os.RemoveAll(d.path("natrium")))
	if keepStores {
		return err
	}
	return errors.Join(err, os.RemoveAll(d.path("data")))
}
