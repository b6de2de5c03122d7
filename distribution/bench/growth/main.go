// Command growth compares the CPU time of nats-server and Natrium for many operations, at a size N and at 10N.
//
// A row's advantage is nats-server's time at 10N divided by Natrium's. The row is SLOW if that is below 0.8, and
// GROWS if Natrium's time grows 2.5 times as fast as the job. The exit status is 1 if a server gave a wrong result
// or none. Linux only.
package main

import (
	"cmp"
	"flag"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"time"
)

// The factor by which the job itself grows from N to 10N.
const (
	flat   = 1  // the same calls and results, beside ten times as much other data
	linear = 10 // ten times the calls or results
)

const slowAdvantage, fastGrowth = 0.8, 2.5

// An operation prepares data of size n, and calls trial.timed once. It panics if a result is wrong.
type operation struct {
	name   string
	n      int
	growth int
	run    func(t *trial, n int)
}

var (
	operations []operation

	only    = flag.String("only", "", "run the operations whose names start with these comma-separated words")
	limit   = flag.Duration("limit", 3*time.Minute, "time for one operation at one size, with the start of a server")
	scale   = flag.Int("scale", 1, "multiply each N by this")
	warm    = flag.Int("warm", 20, "Natrium's warm-up for each operation, in jobs of size N")
	rounds  = flag.Int("rounds", 1, "measurements after one warm-up, in which the servers take turns; the medians are printed")
	profile = flag.String("profile", "", "write flight recordings of Natrium at 10N to this directory; needs jcmd")
)

// register adds operations. They run in this order, and a server stays warm while they need the same settings.
func register(list ...operation) { operations = append(operations, list...) }

func main() {
	flag.Parse()
	if flag.NArg() < 2 || *rounds < 1 || *scale < 1 {
		fmt.Fprintln(os.Stderr, "usage: growth [flags] NAME=NATS_SERVER NAME=NATRIUM...")
		flag.PrintDefaults()
		os.Exit(2)
	}
	registerStreams()
	registerAdministration()
	registerProtocols()
	registerEncryption()
	registerArchives()
	registerReplicas()
	registerClusterAdministration()
	registerAccounts()
	registerTLS()
	if !compare(flag.Args()) {
		os.Exit(1)
	}
}

func isChosen(op operation) bool {
	return slices.ContainsFunc(strings.Split(*only, ","), func(prefix string) bool { return strings.HasPrefix(op.name, prefix) })
}

// A score is Natrium's advantage in one row.
type score struct {
	name      string
	advantage float64
}

// compare prints the table, and returns whether all results were right.
func compare(arguments []string) (right bool) {
	const label, times, ratios = "%-26s %6v %3v", " | %12s %12s", " %6s %9s"
	var products []*product
	fmt.Printf(label, "CPU time in ms", "N", "job")
	for i, argument := range arguments {
		p := newProduct(argument, i > 0)
		defer p.close()
		products = append(products, p)
		fmt.Printf(times, p.name+" N", p.name+" 10N")
		if p.natrium {
			fmt.Printf(ratios, "growth", "advantage")
		}
	}
	fmt.Println()
	right = true
	scores := map[*product][]score{}
	for _, op := range operations {
		if !isChosen(op) {
			continue
		}
		op.n *= *scale
		results := measure(op, products)
		row, marks := fmt.Sprintf(label, op.name, op.n, op.growth), ""
		for i, p := range products {
			small, large := median(results[i].small), median(results[i].large)
			row += fmt.Sprintf(times, figure(small, 1), figure(large, 1))
			if cause := results[i].failure; cause != nil && cause != errSkipped {
				marks, right = marks+fmt.Sprintf(" %s failed: %v", p.name, cause), false
			}
			if !p.natrium {
				continue
			}
			advantage := median(results[0].large) / large
			row += fmt.Sprintf(ratios, figure(large/small, 1), figure(advantage, 2))
			if !math.IsNaN(advantage) {
				scores[p] = append(scores[p], score{op.name, advantage})
			}
			if advantage < slowAdvantage {
				marks += " " + p.name + ":SLOW"
			}
			if large/small > fastGrowth*float64(op.growth) {
				marks += " " + p.name + ":GROWS"
			}
		}
		fmt.Println(row + marks)
	}
	for _, p := range products {
		summarize(p, scores[p])
	}
	return right
}

func summarize(p *product, scores []score) {
	if len(scores) == 0 {
		return
	}
	var logarithms float64
	for _, s := range scores {
		logarithms += math.Log(s.advantage)
	}
	worst := slices.MinFunc(scores, func(a, b score) int { return cmp.Compare(a.advantage, b.advantage) })
	fmt.Printf("%s: worst advantage %.2f (%s), geometric mean %.2f of %d rows\n",
		p.name, worst.advantage, worst.name, math.Exp(logarithms/float64(len(scores))), len(scores))
}

// median is NaN without values.
func median(values []float64) float64 {
	if len(values) == 0 {
		return math.NaN()
	}
	slices.Sort(values)
	return (values[len(values)/2] + values[(len(values)-1)/2]) / 2
}

func figure(value float64, decimals int) string {
	if math.IsNaN(value) {
		return "-"
	}
	return fmt.Sprintf("%.*f", decimals, value)
}

// A result has one product's milliseconds in each round of an operation.
type result struct {
	small, large []float64
	failure      any
}

func measure(op operation, products []*product) []result {
	results := make([]result, len(products))
	for round := range *rounds {
		for i, p := range products {
			if results[i].failure == nil {
				results[i].addRound(p, op, round == 0)
			}
		}
	}
	return results
}

func (r *result) addRound(p *product, op operation, first bool) {
	defer func() {
		if r.failure = recover(); r.failure != nil && r.failure != errSkipped {
			p.stop()
		}
	}()
	if first && p.natrium {
		// One large job waits for its timers only once.
		for jobs := 0; jobs < *warm; jobs += op.growth {
			p.try(op, op.growth*op.n, false)
		}
	}
	r.small = append(r.small, p.try(op, op.n, true))
	r.large = append(r.large, p.try(op, 10*op.n, true))
}
