// Churn runs administrative operations and faults against servers that are under load, and checks what their clients see. See README.md.
package main

import (
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"time"

	"natrium.io/tests/rig"
)

var (
	serverCount   = flag.Int("servers", 1, "1, 3 for a cluster, or 5 for two clusters and a leaf node")
	replicas      = flag.Int("replicas", 0, "replicas of the streams; default one on each server of the first cluster")
	fileShards    = flag.Int("shards", 1, "file shards of each server, unless its machine has a number of its own")
	firstSeed     = flag.Uint64("seed", 1, "seed of the first round")
	seedCount     = flag.Uint64("seeds", 1, "number of seeds")
	alone         = flag.Bool("alone", false, "give each operation its own round instead of mixing them")
	turnCount     = flag.Int("turns", 20, "operations that each operator does in a round; with -workload, default each operation once")
	operatorCount = flag.Int("operators", 3, "operators that work at the same time")
	opsFlag       = flag.String("ops", "", "operations, separated by commas; default all; -name leaves one out")
	streamsFlag   = flag.String("streams", "", "streams to operate on, written like -ops")
	sampleSize    = flag.Int("sample", 0, "operate on only so many of the streams, which the seed selects; default all")
	loginsFlag    = flag.String("logins", "", "oidc, operator or pf4j: change who may log in, in place of streams")
	patience      = flag.Duration("patience", time.Minute, "how long a check waits")
	keep          = flag.Bool("keep", false, "keep the logs and stores of rounds that pass")
)

// A plan says what one round does.
type plan struct {
	seed       uint64
	operations []operation
	streams    []string
	names      []string // of the operations, with -workload
}

// has says whether any of these operations is among the names.
func (p plan) has(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(p.names, name) })
}

func newPlan(seed uint64, operations []operation, streams []string) plan {
	streams = slices.DeleteFunc(slices.Clone(streams), func(name string) bool {
		return len(applicable(operations, []string{name})) == 0
	})
	if *sampleSize > 0 && *sampleSize < len(streams) {
		random := rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(operations[0].name)))))
		random.Shuffle(len(streams), func(i, j int) { streams[i], streams[j] = streams[j], streams[i] })
		streams = streams[:*sampleSize]
	}
	return plan{seed: seed, operations: applicable(operations, streams), streams: streams}
}

func applicable(operations []operation, streams []string) []operation {
	return slices.DeleteFunc(slices.Clone(operations), func(o operation) bool { return len(o.targets(streams)) == 0 })
}

func (p plan) String() string {
	if p.names != nil {
		return fmt.Sprintf("-servers %d -seed %d -ops %s", *serverCount, p.seed, strings.Join(p.names, ","))
	}
	if len(p.operations) == 1 {
		return fmt.Sprintf("-servers %d -seed %d -ops %s", *serverCount, p.seed, p.operations[0].name)
	}
	return fmt.Sprintf("-servers %d -seed %d", *serverCount, p.seed)
}

func main() {
	if len(os.Args) > 1 && os.Args[1] == "guest" {
		os.Exit(playAsGuest(os.Args[2:]))
	}
	if len(os.Args) == 6 && os.Args[1] == "workers" {
		runWorkers(os.Args[2], os.Args[3], os.Args[4], os.Args[5])
	}
	flag.Parse()
	*fileShards = rig.FileShards(*fileShards)
	plans, err := makePlans()
	if err != nil {
		fmt.Fprintf(os.Stderr, "churn: %v\nusage: churn [flags] INSTALLATION/bin/nats-server; -h lists the flags\n", err)
		os.Exit(2)
	}
	failures := 0
	for remaining := plans; len(remaining) > 0; {
		played, passed := playOnNewServers(remaining)
		remaining = remaining[played:]
		if !passed {
			failures++
		}
	}
	fmt.Printf("%d of %d rounds passed\n", len(plans)-failures, len(plans))
	if len(operationCounts) > 0 {
		fmt.Println("operations that succeeded:", strings.TrimPrefix(fmt.Sprint(operationCounts), "map"))
	}
	if failures > 0 {
		os.Exit(1)
	}
}

// playOnNewServers plays rounds until one fails. They share the servers, because a JVM's start costs more than a round.
func playOnNewServers(plans []plan) (played int, passed bool) {
	d, err := newDeployment(flag.Arg(0))
	if err != nil {
		fmt.Fprintln(os.Stderr, "churn:", err)
		os.Exit(2)
	}
	if *loginsFlag != "" || *fleetSize > 0 || *workloadFlag != "" {
		play := playLogins
		if *fleetSize > 0 {
			play = playFleet
		} else if *workloadFlag != "" {
			play = playScenario
		}
		passed = play(d, plans[0])
		d.close(!passed || *keep)
		return 1, passed
	}
	for passed = true; passed && played < len(plans); played++ {
		passed = newRound(d, plans[played], played+1).play(played == len(plans)-1)
	}
	d.close(!passed || *keep)
	return played, passed
}

func isCluster() bool { return *serverCount > 1 }

func makePlans() ([]plan, error) {
	if *replicas == 0 {
		*replicas = homeSize()
	}
	switch {
	case flag.NArg() != 1:
		return nil, errors.New("name one server executable")
	case *serverCount != 1 && *serverCount != 3 && !isSupercluster():
		return nil, errors.New("-servers must be 1, 3 or 5")
	case *replicas != 1 && *replicas != homeSize():
		return nil, errors.New("-replicas must be 1 or the size of the first cluster")
	case isSupercluster() && *loginsFlag != "":
		return nil, errors.New("-logins needs 1 or 3 servers")
	case *fileShards < 1 || *fileShards > 8:
		return nil, errors.New("-shards must be between 1 and 8")
	case *sampleSize < 0:
		return nil, errors.New("-sample must not be negative")
	case *seedCount == 0 || *turnCount <= 0 || *operatorCount <= 0 || *patience <= 0:
		return nil, errors.New("-seeds, -turns, -operators and -patience must be positive")
	case isGiven("large") && (*largeFor <= 0 || isCluster() || slices.ContainsFunc([]string{"turns", "fleet", "logins", "queues"}, isGiven)):
		return nil, errors.New("-large needs a positive duration and one server, and excludes -turns, -fleet, -logins and -queues")
	case *workloadFlag != "":
		return makeWorkloadPlans()
	case slices.ContainsFunc(workloadFlags, isGiven):
		return nil, fmt.Errorf("-%s need -workload", strings.Join(workloadFlags, ", -"))
	case *fleetSize != 0:
		return makeFleetPlans()
	case *loginsFlag != "":
		return makeLoginPlans()
	}
	chosen, err := choose(*opsFlag, availableOperations(), func(o operation) string { return o.name })
	if err != nil {
		return nil, fmt.Errorf("-ops: %w", err)
	}
	streams, err := choose(*streamsFlag, targetNames(), func(name string) string { return name })
	if err != nil {
		return nil, fmt.Errorf("-streams: %w", err)
	}
	chosen = applicable(chosen, streams)
	if len(chosen) == 0 {
		return nil, errors.New("none of these operations applies to these streams")
	}
	perRound := len(chosen)
	if *alone {
		perRound = 1
	}
	var plans []plan
	for offset := range *seedCount {
		for operations := range slices.Chunk(chosen, perRound) {
			plans = append(plans, newPlan(*firstSeed+offset, operations, streams))
		}
	}
	return plans, nil
}

func makeLoginPlans() (plans []plan, err error) {
	if authorities[*loginsFlag] == nil {
		return nil, errors.New("-logins must be oidc, operator or pf4j")
	}
	return plansOfSeeds("logins", "alone", "operators", "replicas", "sample", "shards", "streams")
}

// plansOfSeeds is for a mode without streams, and refuses the flags that it would ignore.
func plansOfSeeds(mode string, ignored ...string) (plans []plan, err error) {
	flag.Visit(func(given *flag.Flag) {
		if slices.Contains(ignored, given.Name) {
			err = fmt.Errorf("-%s has no effect with -%s", given.Name, mode)
		}
	})
	for offset := range *seedCount {
		plans = append(plans, plan{seed: *firstSeed + offset})
	}
	return plans, err
}

// choose applies a list such as "a,b" (only these) or "-a,-b" (all but these).
func choose[T any](list string, all []T, nameOf func(T) string) ([]T, error) {
	var names []string
	for _, item := range all {
		names = append(names, nameOf(item))
	}
	words := strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
	onlyListed := false
	for _, word := range words {
		name, isLeftOut := strings.CutPrefix(word, "-")
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("%q is none of %s", name, strings.Join(names, ", "))
		}
		onlyListed = onlyListed || !isLeftOut
	}
	return slices.DeleteFunc(slices.Clone(all), func(item T) bool {
		return slices.Contains(words, "-"+nameOf(item)) || onlyListed && !slices.Contains(words, nameOf(item))
	}), nil
}
