package main

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
)

var (
	workloadFlag = flag.String("workload", "", "faults, crash, replicas, order, order-speed, qos, commands, http, reloads or trail, in place of the catalog of streams")
	programFlag  = flag.String("program", "", "-workload: run this executable, such as nats-server, in place of the installation's")
	otherFlag    = flag.String("other", "", "-workload faults or crash: the executable of another build with the same store format")
)

// A workload has its own clients, operations and checks. Each seed is a scenario on new servers.
type workload struct {
	play func(*scenario)
	// sizes are the possible numbers of servers, with the default first.
	sizes      []int
	operations []string
	// isAlone gives each operation new servers, unless -alone says otherwise.
	isAlone bool
	// mounting are the operations that need a file system of their own, and so root.
	mounting []string
	// flags are those that it reads, apart from the common ones.
	flags []string
}

var workloads = map[string]workload{
	"faults": faultsWorkload, "crash": crashWorkload, "replicas": replicasWorkload,
	"order": orderWorkload, "order-speed": orderSpeedWorkload, "qos": qosWorkload, "commands": commandsWorkload,
	"http": httpWorkload, "reloads": reloadsWorkload, "trail": trailWorkload,
}

var (
	commonFlags = []string{"workload", "servers", "seed", "seeds", "ops", "alone", "turns", "patience", "keep", "program"}
	// workloadFlags mean nothing without -workload.
	workloadFlags = []string{"program", "other", "rest", "slow", "order-by", "messages", "small-streams"}
)

func givenFlags() (names []string) {
	flag.Visit(func(given *flag.Flag) { names = append(names, given.Name) })
	return names
}

func isGiven(name string) bool { return slices.Contains(givenFlags(), name) }

func namesOf[T any](table map[string]T) []string { return slices.Sorted(maps.Keys(table)) }

func makeWorkloadPlans() (plans []plan, err error) {
	w, exists := workloads[*workloadFlag]
	if !exists {
		return nil, fmt.Errorf("-workload must be one of %s", strings.Join(namesOf(workloads), ", "))
	}
	for _, name := range givenFlags() {
		if !slices.Contains(commonFlags, name) && !slices.Contains(w.flags, name) {
			return nil, fmt.Errorf("-%s has no effect with -workload %s", name, *workloadFlag)
		}
	}
	if !isGiven("servers") {
		*serverCount = w.sizes[0]
	}
	if *replicas = *serverCount; !slices.Contains(w.sizes, *serverCount) {
		return nil, fmt.Errorf("-servers must be one of %v for this workload", w.sizes)
	}
	names, err := choose(*opsFlag, w.operations, func(name string) string { return name })
	if err != nil {
		return nil, fmt.Errorf("-ops: %w", err)
	}
	perRound := len(names)
	if perRound == 0 {
		return nil, errors.New("-ops: none is left")
	}
	if *alone || w.isAlone && !isGiven("alone") {
		perRound = 1
	}
	if !isGiven("turns") {
		*turnCount = perRound
	}
	for offset := range *seedCount {
		for chosen := range slices.Chunk(names, perRound) {
			plans = append(plans, plan{seed: *firstSeed + offset, names: chosen})
		}
	}
	if (plan{names: names}).has(w.mounting...) {
		return plans, enterMountNamespace()
	}
	return plans, nil
}

// enterMountNamespace starts the program over, so that its mounts end with it however it ends.
func enterMountNamespace() error {
	const marker = "CHURN_HAS_OWN_MOUNTS"
	if os.Getenv(marker) != "" {
		return nil
	}
	unshare, err := exec.LookPath("unshare")
	if err != nil {
		return err
	}
	return syscall.Exec(unshare, append([]string{unshare, "--mount"}, os.Args...), append(os.Environ(), marker+"=1"))
}
