package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"golang.org/x/sys/unix"
)

// A vault is a work queue without workers, so its standby must keep every job. Its limit makes nats-server use small files.
type vault struct {
	*site
	jobs int
}

const (
	vaultBytes   = 127_000
	vaultPayload = 2000
)

// troubles are what can happen to an origin that goes on afterwards.
var troubles = []struct {
	name   string
	strike func(*vault, *follower)
}{
	{"read errors", (*vault).failReads},
	{"a damaged block", (*vault).damage},
	{"a restore", (*vault).restore},
	{"leader changes", (*vault).changeLeaders},
}

func (s *site) newVault() *vault {
	v := &vault{site: s}
	s.add("VAULT", object{"retention": "workqueue", "max_bytes": vaultBytes})
	v.fill(35)
	return v
}

func (v *vault) marker(job int) []byte { return fmt.Appendf(nil, "<%s job %d>", v.name, job) }

func (v *vault) fill(count int) {
	js := checked(jetstream.New(v.origin.Conn))
	for range count {
		v.jobs++
		payload := append(v.marker(v.jobs), bytes.Repeat([]byte{'x'}, vaultPayload)...)
		must(v.eventually("a job for the vault", func() error {
			_, err := send(js, v.stream("VAULT")+".job", payload, jetstream.WithMsgID(fmt.Sprint(v.jobs)))
			return err
		}))
	}
}

// endure returns once the standby is current again after a trouble.
func (v *vault) endure(strike func(*vault, *follower), f *follower) {
	strike(v, f)
	v.fill(1)
	mended := time.Now()
	must(v.eventually("a complete pass after the trouble", func() error {
		if at := v.standbyTime(); at.Before(mended) {
			return fmt.Errorf("the last one was at %v", at)
		}
		return nil
	}))
}

func (v *vault) check() {
	stored := v.stored("VAULT")
	for job := 1; job <= v.jobs; job++ {
		if !stored[fmt.Sprintf("job %s%s", v.marker(job), bytes.Repeat([]byte{'x'}, vaultPayload))] {
			v.fail("%s lacks job %d", v.stream("VAULT"), job)
		}
	}
}

func (v *vault) leader() *node {
	name := v.origin.leaderOf(v.stream("VAULT"))
	return v.origin.nodes[max(0, slices.IndexFunc(v.origin.nodes, func(n *node) bool { return n.name == name }))]
}

func (v *vault) restart(n *node, meanwhile func()) {
	must(n.process.Stop(syscall.SIGKILL, *patience))
	meanwhile()
	v.origin.launch(n)
	v.origin.awaitHealth()
}

// failReads takes the leader's file descriptors when jobs are not copied yet, and have left its cache.
func (v *vault) failReads(f *follower) {
	const cacheTime = 11 * time.Second
	must(f.command.Process.Signal(syscall.SIGSTOP))
	v.fill(20)
	sleep(v.ctx, cacheTime)
	n := v.leader()
	var former unix.Rlimit
	must(unix.Prlimit(n.process.Pid, unix.RLIMIT_NOFILE, nil, &former))
	must(unix.Prlimit(n.process.Pid, unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 3, Max: former.Max}, nil))
	must(f.command.Process.Signal(syscall.SIGCONT))
	sleep(v.ctx, 3*time.Second)
	v.restart(n, func() {}) // it may have given its store up
}

// damage zeroes a part of a job in the leader's store, which is not in the last file of nats-server.
func (v *vault) damage(*follower) {
	n, marker := v.leader(), v.marker(1+v.random.IntN(20))
	v.restart(n, func() {
		must(filepath.WalkDir(v.origin.path(n, ".store"), func(path string, entry fs.DirEntry, err error) error {
			if err != nil || !entry.Type().IsRegular() || filepath.Base(filepath.Dir(filepath.Dir(filepath.Dir(path)))) == "_js_" {
				return err // the Raft logs of nats-server stay whole
			}
			content := checked(os.ReadFile(path))
			if at := bytes.Index(content, marker); at >= 0 {
				clear(content[at : at+512])
				v.note("damaging %s", path)
				return os.WriteFile(path, content, 0o600)
			}
			return nil
		}))
	})
}

func (v *vault) restore(f *follower) {
	name, directory := v.stream("VAULT"), filepath.Join(v.dir, v.name+".backup")
	mustRun := func(arguments ...string) {
		if e := v.origin.cli(arguments...); e.status != 0 {
			must(fmt.Errorf("nats %v: %v", arguments, e))
		}
	}
	mustRun("backup", "stream", name, directory)
	v.origin.insist("STREAM.DELETE."+name, nil, nil, codeNoStream)
	mustRun("backup", "restore", "stream", directory)
	v.fill(1)
	v.changeLeaders(f)
}

func (v *vault) changeLeaders(*follower) {
	if len(v.origin.nodes) == 1 {
		v.restart(v.origin.nodes[0], func() {})
		return
	}
	inParallel(v.run, []string{"VAULT", "JOBS", "STAGE", "KEYS", "DONE"}, func(kind string) {
		v.origin.insist("STREAM.LEADER.STEPDOWN."+v.stream(kind), nil, nil)
	})
}
