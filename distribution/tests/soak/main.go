// Soak keeps a cluster under mixed load, and checks that it loses nothing and that nothing grows.
// See distribution/docs/internals/testing.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"
)

var (
	seed      = flag.Uint64("seed", 1, "seed of the payloads, the clients' choices and churn")
	rate      = flag.Int("rate", 40, "messages per second of each publisher, at most")
	cycleTime = flag.Duration("cycle", 20*time.Second, "least time for a round of churn, a sample and a disturbance")
	growth    = flag.Bool("growth", true, "fail if a figure grows; a run that is too short to fill the caches needs false")
	output    = flag.String("out", "", "new directory for the results, logs and stores; default a temporary one")
	churnPath = flag.String("churn", "churn", "the executable of churn")
	jcmdPath  = flag.String("jcmd", "jcmd", "the JDK's jcmd, which measures the live heap")
)

func main() {
	flag.Parse()
	length, err := checkArguments()
	if err != nil {
		fmt.Fprintf(os.Stderr, "soak: %v\nusage: soak [flags] INSTALLATION/bin/nats-server LENGTH\n", err)
		os.Exit(2)
	}
	d, err := newDeployment(flag.Arg(0), *output)
	if err != nil {
		fmt.Fprintln(os.Stderr, "soak:", err)
		os.Exit(2)
	}
	log.Print("the results will be in ", d.directory)
	interrupt, restoreSignals := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(interrupt, restoreSignals) // the second signal kills
	r := &run{deployment: d, counts: map[string]uint64{}}
	stopReading := r.followLogs()
	r.check("the run", r.play(interrupt, length))
	r.check("stopping the servers", d.stop())
	stopReading()
	for _, err := range history.unexplained() {
		r.check("no disturbance explains an error", err)
	}
	passed, err := r.report()
	if err = errors.Join(err, d.cleanUp(!passed)); err != nil {
		log.Fatal(err)
	}
	if !passed {
		os.Exit(1)
	}
}

func checkArguments() (time.Duration, error) {
	if flag.NArg() != 2 {
		return 0, errors.New("name a server and a length")
	}
	length, err := time.ParseDuration(flag.Arg(1))
	switch {
	case err != nil:
		return 0, err
	case *rate < 1 || *rate > 500:
		return 0, errors.New("-rate must be between 1 and 500")
	case *seed > 1e9:
		return 0, errors.New("-seed must be at most 1000000000")
	case *cycleTime <= 0 || length < 4**cycleTime:
		return 0, errors.New("-cycle must be positive, and the length at least four cycles")
	}
	_, churnErr := exec.LookPath(*churnPath)
	_, jcmdErr := exec.LookPath(*jcmdPath)
	return length, errors.Join(churnErr, jcmdErr)
}
