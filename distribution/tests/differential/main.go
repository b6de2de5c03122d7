// Differential applies the same random operations to nats-server and to Natrium, and compares the answers.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"
)

var (
	referencePath = flag.String("reference", "", "nats-server's executable")
	candidatePath = flag.String("candidate", "", "Natrium's bin/nats-server")
	work          = flag.String("work", "", "directory for stores, logs and traces")
	firstSeed     = flag.Int64("seed", 1, "first seed")
	duration      = flag.Duration("duration", 0, "run further seeds until this time has passed")
	maxOps        = flag.Int("ops", 1500, "operations per seed")
	burst         = flag.Int("burst", 8000, "max messages of one publish operation")
	heap          = flag.String("heap", "96m", "the candidate's heap, from which the size of its caches follows")
	servers       = flag.Int("servers", 1, "1, or 3 for a cluster with replicated streams")
	archive       = flag.Bool("archive", false, "move old messages to a directory; needs the plugin store-s3")
	overHTTP      = flag.Bool("http", false, "use the candidate through the plugin http, with the operations of http.go")
	fromLeaf      = flag.Bool("leaf", false, "with -http: send the requests to a leaf node that has a domain of its own")
	mount         = flag.Bool("mount", false, "put each store on a tmpfs that can be filled; run behind unshare --mount")
	kinds         = flag.String("kinds", "plain,"+strings.Join(streamKinds, ","), "the streams")
	only          = flag.String("only", "", "operations to run, instead of all")
	skip          = flag.String("skip", "", "operations to leave out")
	keep          = flag.Bool("keep", false, "keep the stores, unless they are on a tmpfs")
)

// interrupted ends on SIGINT or SIGTERM, which kills the servers.
var interrupted, _ = signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)

func main() {
	flag.Parse()
	if err := checkFlags(); err != nil {
		fmt.Fprintln(os.Stderr, "differential:", err)
		os.Exit(2)
	}
	debug.SetGCPercent(400) // leaves more CPU time to the servers
	end := time.Now().Add(*duration)
	hasTime := func() bool { return interrupted.Err() == nil && (*duration == 0 || time.Now().Before(end)) }
	passed := newRun(*firstSeed).play(hasTime)
	for seed := *firstSeed + 1; *duration > 0 && hasTime(); seed++ {
		passed = newRun(seed).play(hasTime) && passed
	}
	if !passed || interrupted.Err() != nil {
		os.Exit(1)
	}
}

func checkFlags() error {
	switch {
	case flag.NArg() > 0:
		return fmt.Errorf("unexpected argument %q", flag.Arg(0))
	case *referencePath == "" || *candidatePath == "" || *work == "":
		return errors.New("-reference, -candidate and -work are required")
	case *servers != 1 && *servers != 3:
		return errors.New("-servers must be 1 or 3")
	case *fromLeaf && !*overHTTP:
		return errors.New("-leaf needs -http")
	case *overHTTP && (*archive || *only != "" || *skip != ""):
		return errors.New("-http does not go with -archive, -only or -skip")
	case *burst < 1 || *maxOps < 1:
		return errors.New("-burst and -ops must be positive")
	}
	for _, kind := range strings.Split(*kinds, ",") {
		if !slices.Contains(streamKinds, kind) {
			return fmt.Errorf("unknown kind %q; choose from %v", kind, streamKinds)
		}
	}
	for _, name := range strings.Split(*only+","+*skip, ",") {
		if name != "" && !slices.Contains(operationNames(), name) {
			return fmt.Errorf("unknown operation %q; choose from %v", name, operationNames())
		}
	}
	if len(operationDeck()) == 0 {
		return errors.New("-only and -skip leave no operation to repeat")
	}
	return nil
}

// must aborts the seed on an error.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

func checked[T any](value T, err error) T {
	must(err)
	return value
}
