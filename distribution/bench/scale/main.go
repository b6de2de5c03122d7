// Command scale measures JetStream at production size, one server after the other. Linux only.
package main

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
)

var (
	size    = flag.Float64("size", 1, "factor for the size of the scenario")
	memory  = flag.Int("memory", 0, "MiB of a container whose heap settings the server gets; not enforced")
	parent  = flag.String("dir", "", "folder for the stores, on the disk to measure")
	extra   = flag.String("options", "", "more lines for the jetstream block")
	verbose = flag.Bool("v", false, "also print each figure at once, on standard error")
)

var scenarios = map[string]func(*run){
	"keys": keys, "history": history, "ids": ids, "messages": messages, "memory": memoryStream, "streams": streams,
	"neighbours": neighbours, "interest": interest, "consumers": consumers, "pending": pending,
	"interleaved": interleaved, "space": space, "trickle": trickle, "compression": compression, "objects": objects, "uploads": uploads,
	"archive": archive, "tenants": tenants, "capacity": capacity, "cores": cores, "replica": replica, "gets": gets,
}

func main() {
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "usage: scale [flags] SCENARIO LABEL=EXECUTABLE...")
		fmt.Fprintln(os.Stderr, "scenarios:", slices.Sorted(maps.Keys(scenarios)))
		flag.PrintDefaults()
		os.Exit(2)
	}
	flag.Parse()
	scenario := scenarios[flag.Arg(0)]
	if scenario == nil || flag.NArg() < 2 {
		flag.Usage()
	}
	interrupt, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	status := 0
	for _, argument := range flag.Args()[1:] {
		label, executable, ok := strings.Cut(argument, "=")
		if !ok {
			flag.Usage()
		}
		r := &run{server: server{interrupt: interrupt, executable: executable}}
		r.note("scenario", flag.Arg(0))
		r.note("server", label)
		r.note("size", *size)
		if *memory > 0 {
			r.note("memory", *memory)
		}
		r.play(scenario)
		fmt.Println(strings.Join(r.figures, " "))
		if r.failed {
			status = 1
		}
	}
	os.Exit(status)
}

func scaled(n int) int { return max(1, int(float64(n)**size)) }

// check ends the scenario of this server; run.play reports the error with the figures so far.
func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func expect(what string, got, want int) {
	if got != want {
		panic(fmt.Errorf("%s: %d, expected %d", what, got, want))
	}
}
