package main

import (
	"fmt"
	"maps"
	"math/rand"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"

	"natrium.io/tests/rig"
)

// A run is one seed, with servers of its own.
type run struct {
	*rand.Rand
	seed  int64
	step  int
	dir   string
	trace *os.File

	reference, candidate *side
	referenceNode        *node
	nodes                []*node // of the candidate
	ports                *rig.Ports
	leadersSettled       time.Time // an election after this is not the test's doing

	streams []*stream
	lastID  int // numbers the names of streams, consumers and batches
	counts  map[string]int
	chunks  map[string]bool
}

func newRun(seed int64) *run {
	dir := filepath.Join(*work, fmt.Sprint("seed-", seed))
	must(os.RemoveAll(dir))
	must(os.MkdirAll(dir, 0o755))
	return &run{
		Rand:   rand.New(rand.NewSource(seed)),
		seed:   seed,
		dir:    dir,
		trace:  checked(os.Create(filepath.Join(dir, "trace"))),
		ports:  checked(rig.ReservePorts()),
		counts: map[string]int{},
		chunks: map[string]bool{},
	}
}

func (r *run) play(hasTime func() bool) (passed bool) {
	defer func() {
		if cause := recover(); cause != nil {
			r.fail("aborted: %v", cause)
			r.log("%s", debug.Stack())
		}
		r.stopServers()
		r.printCounts()
		must(r.trace.Close())
		passed = r.counts["failures"] == 0
	}()
	if *overHTTP {
		r.playHTTP(hasTime)
		return
	}
	r.startServers()
	for _, kind := range strings.Split(*kinds, ",") {
		r.streams = append(r.streams, r.newStream(kind))
	}
	for deck := operationDeck(); r.step < *maxOps && hasTime(); r.step++ {
		if r.step%len(deck) == 0 {
			shuffle(r, deck)
		}
		deck[r.step%len(deck)].apply(r, pick(r, r.streams...))
		for _, s := range r.streams {
			if s.diverged {
				r.replace(s)
			}
		}
	}
	r.compareEverything()
	victim := pick(r, r.nodes...)
	r.halt(victim, syscall.SIGTERM)
	r.checkStore(victim)
	if isEnabled(damageOperation) {
		r.damage(victim)
	}
	return
}

func (r *run) printCounts() {
	line := fmt.Sprintf("seed %d: operations=%d chunk_files=%d", r.seed, r.step, len(r.chunks))
	for _, name := range slices.Sorted(maps.Keys(r.counts)) {
		line += fmt.Sprintf(" %s=%d", name, r.counts[name])
	}
	fmt.Println(line)
}

func (r *run) log(format string, args ...any) {
	checked(fmt.Fprintf(r.trace, "%s %d %s\n", time.Now().Format("15:04:05.000"), r.step, fmt.Sprintf(format, args...)))
}

func (r *run) newName(prefix string) string {
	r.lastID++
	return fmt.Sprint(prefix, r.lastID)
}

// await polls a condition, and reports whether it came true within the timeout.
func await(condition func() bool) bool {
	end := time.Now().Add(timeout)
	for pause := time.Millisecond; !condition(); pause = min(2*pause, 200*time.Millisecond) {
		if time.Now().After(end) || interrupted.Err() != nil {
			return false
		}
		time.Sleep(pause)
	}
	return true
}
