// Command faults runs clients against three servers, injects one kind of fault, and checks the
// history of the clients. faults.sh starts it in namespaces of its own.
package main

import (
	"cmp"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"natrium.io/tests/rig"
)

var (
	program = flag.String("server", "", "the nats-server executable")
	other   = flag.String("other", "", "the executable of another release, for row 22")
	work    = flag.String("work", "", "directory for stores and logs")
	rounds  = flag.Int("rounds", 1, "how often the fault is injected at least")
	length  = flag.Duration("for", 0, "how long the fault is repeated at least")
	seed    = flag.Int64("seed", time.Now().UnixNano()%1e6, "seed for the choice of faults")
	rest    = flag.Duration("rest", 0, "time between two rounds")
	slow    = flag.Int("slow", 1, "how many times slower the clients are, except as a round begins")
	upload  = flag.Bool("upload", false, "fill three segments before each round, so that the fault meets adopted ones")
	random  *rand.Rand
)

func main() {
	flag.Parse()
	log.SetFlags(log.Ltime)
	if *program == "" || *work == "" || flag.NArg() == 0 {
		fmt.Println("usage: faults.sh -server EXECUTABLE [-rounds N] [-for 1h] [-rest 10s] [-slow N] [-seed N] [-upload] ROW...")
		for _, r := range rows {
			fmt.Printf("%10s  %s\n", r.name, r.title)
		}
		os.Exit(2)
	}
	status := 0
	for _, name := range flag.Args() {
		if !run(combine(name)) {
			status = 1
		}
	}
	os.Exit(status)
}

// combine makes one row of names such as 3+4, whose faults meet the same servers in turn.
func combine(names string) row {
	all := row{name: names}
	var titles []string
	var faults []fault
	for name := range strings.SplitSeq(names, "+") {
		at := slices.IndexFunc(rows, func(r row) bool { return r.name == name })
		if at < 0 {
			log.Fatalf("there is no row %s", name)
		}
		r := rows[at]
		if r.setup != nil && all.setup != nil && r.setup != all.setup {
			log.Fatalf("row %s needs other servers than the rows before it", name)
		}
		all.setup, titles = cmp.Or(all.setup, r.setup), append(titles, r.title)
		faults = append(faults, func(c *cluster, load *workloads) {
			log.Printf("fault of row %s", name)
			r.inject(c, load)
		})
	}
	all.title, all.inject = strings.Join(titles, "; "), inTurn(faults...)
	return all
}

// run injects the fault of one row and prints the verdicts.
func run(r row) bool {
	random = rand.New(rand.NewSource(*seed))
	fmt.Printf("row %s, %s (seed %d)\n", r.name, r.title, *seed)
	c := newCluster(filepath.Join(*work, "row-"+r.name), r)
	defer c.close()
	if *upload {
		stop := rig.WatchAdoptions(filepath.Join(*work, "row-"+r.name))
		defer func() { fmt.Printf("  %d segments adopted\n", stop()) }()
	}
	var load *workloads
	recovered := passes(func() {
		c.heal()
		load = startWorkloads(c, r.replicas())
		defer load.stop()
		load.awaitProgress()
		if r.setup == disks { // a power loss is to meet streams that are on the disk
			each(c.servers, func(s *server) { command("sync", "-f", s.store()) })
		}
		time.Sleep(2 * time.Second)
		round, began := 0, time.Now()
		for ; round < *rounds || time.Since(began) < *length; round++ {
			time.Sleep(*rest)
			if *upload {
				load.set.upload(round)
			}
			load.hurry()
			r.inject(c, load)
		}
		fmt.Printf("  %d rounds in %s\n", round, time.Since(began).Round(time.Second))
	})
	sound := false
	return load != nil && passes(func() { sound = load.check(c, recovered) }) && sound && recovered
}

// passes runs a part of a row and prints why it ended early.
func passes(part func()) (ok bool) {
	defer func() {
		if problem := recover(); problem != nil {
			verdict(false, "%v", problem)
		}
	}()
	part()
	return true
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func command(words ...string) {
	if out, err := exec.Command(words[0], words[1:]...).CombinedOutput(); err != nil {
		panic(fmt.Sprintf("%s: %v: %s", strings.Join(words, " "), err, out))
	}
}

// await repeats an attempt until it succeeds, and ends the row after two minutes.
func await(what string, attempt func() error) {
	for end := time.Now().Add(2 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		err := attempt()
		if err == nil {
			return
		}
		if time.Now().After(end) {
			panic(fmt.Sprintf("waited two minutes until %s: %v", what, err))
		}
	}
}
