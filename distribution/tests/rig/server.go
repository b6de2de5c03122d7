// Package rig launches the servers and clusters of the testers and benchmarks that are written in Go.
package rig

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

// A Process is one run of a server.
type Process struct {
	*os.Process
	// Life ends when the process has exited.
	Life context.Context
}

// Start runs a server. Its output, and in the end its exit status, are appended to the log.
func Start(command *exec.Cmd, logFile string) (*Process, error) {
	log, err := os.OpenFile(logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, err
	}
	command.Stdout, command.Stderr = log, log
	if err := command.Start(); err != nil {
		return nil, errors.Join(err, log.Close())
	}
	life, end := context.WithCancel(context.Background())
	go func() {
		defer end()
		defer log.Close()
		if err := command.Wait(); err != nil {
			fmt.Fprintln(log, "the server has exited:", err)
		}
	}()
	return &Process{command.Process, life}, nil
}

// IsRunning is false for nil too.
func (p *Process) IsRunning() bool { return p != nil && p.Life.Err() == nil }

// Stop sends a signal and waits for the end. It returns os.ErrProcessDone if the server has ended by itself.
func (p *Process) Stop(signal syscall.Signal, limit time.Duration) error {
	if err := p.Signal(signal); err != nil {
		return err
	}
	select {
	case <-p.Life.Done():
		return nil
	case <-time.After(limit):
		return fmt.Errorf("process %d still runs %v after signal %d", p.Pid, limit, signal)
	}
}

// Health asks /healthz at a monitoring address, and returns its answer as an error unless it is ok.
func Health(address, query string, timeout time.Duration) error {
	answer, err := (&http.Client{Timeout: timeout}).Get("http://" + address + "/healthz?" + query)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if answer.StatusCode != http.StatusOK {
		return errors.New(strings.Join(strings.Fields(string(body)), " "))
	}
	return err
}

// ClusterBlock is the configuration of a member of a cluster, with routes to the given addresses over the machine's network.
func ClusterBlock(name, listen string, routes []string, options ...string) string {
	return MachineNetwork().ClusterBlock(name, listen, routes, options...)
}

// RelayedClusterBlock is for routes that lead to relays. It advertises a dead end, so that gossip opens no way around them.
func RelayedClusterBlock(name, listen string, relays []string, deadEnd string, options ...string) string {
	return clusterBlock(name, listen, relays, append([]string{"advertise: " + deadEnd}, options...)...)
}

func clusterBlock(name, listen string, routes []string, options ...string) string {
	return fmt.Sprintf("cluster {\nname: %s\nlisten: %s\nroutes: [nats://%s]\n%s\n}\n",
		name, listen, strings.Join(routes, ", nats://"), strings.Join(options, "\n"))
}

// CPUTime is the time that the process has run, in user and kernel mode.
func (p *Process) CPUTime() (time.Duration, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.Pid))
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	var user, kernel time.Duration
	_, err = fmt.Sscan(strings.Join(strings.Fields(rest)[11:13], " "), &user, &kernel)
	return (user + kernel) * 10 * time.Millisecond, err
}

// StealTime is the CPU time that the host of a virtual machine has given to others, on Linux.
func StealTime() (time.Duration, error) {
	stat, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0, err
	}
	var ticks time.Duration
	_, err = fmt.Sscan(strings.Fields(string(stat))[8], &ticks)
	return ticks * 10 * time.Millisecond, err
}
