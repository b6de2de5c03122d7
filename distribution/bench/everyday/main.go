// Command everyday measures what ordinary applications feel: single operations, and latency at a moderate fixed rate.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"strings"
	"time"
)

var (
	servers  = flag.Int("servers", 1, "servers, and replicas of each stream")
	interval = flag.String("sync", "", "sync_interval of all servers, such as always or 2m; default: each server's own")
	size     = flag.Float64("size", 0, "steady: millions of keys that the servers hold; each brings 100,000 subscriptions and 1,000 consumers")
	warm     = flag.Duration("warm", 3*time.Second, "time of the warm-up; rolling: the pause before each restart")
	length   = flag.Duration("time", 2*time.Second, "time of each measurement")
	rounds   = flag.Int("rounds", 1, "measurements after one warm-up, in which the systems take turns; the medians are printed")
	scale    = flag.Float64("rate", 1, "steady: factor on all rates")
	slow     = flag.Duration("slow", 0, "steady: print when each call began that took longer, in UTC, to compare with a flight recording")
	only     = flag.String("only", "", "serial: regular expression for the operations")
	ctx      = context.Background()
)

func main() {
	flag.Parse()
	scenario := map[string]func([]*system){"serial": serial, "steady": steady, "rolling": rolling}[flag.Arg(0)]
	if scenario == nil || flag.NArg() < 2 || *rounds < 1 || *servers < 1 || *scale <= 0 {
		fmt.Fprintln(os.Stderr, "usage: everyday [flags] serial|steady|rolling NAME=EXECUTABLE...")
		flag.PrintDefaults()
		os.Exit(2)
	}
	var systems []*system
	for _, arg := range flag.Args()[1:] {
		name, executable, _ := strings.Cut(arg, "=")
		s := start(name, executable)
		defer s.stop()
		systems = append(systems, s)
	}
	scenario(systems)
	for _, s := range systems {
		s.report(systems[0])
	}
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
