// Command distance measures servers whose links are long or thin. See README.md.
package main

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"log"
	"os"
	"strings"
	"time"
)

var (
	rtt      = flag.Duration("rtt", 60*time.Millisecond, "round trip of each link")
	mbit     = flag.Float64("mbit", 0, "Mbit/s of each link in each direction; default no limit")
	size     = flag.Int("size", 1000, "bytes of a message")
	volume   = flag.Float64("mb", 20, "megabytes to transfer")
	limit    = flag.Duration("time", time.Minute, "length of flood and idle; otherwise the time after which a transfer is given up")
	inFlight = flag.Int("flight", 4000, "flood: publishes in flight")
	streams  = flag.Int("streams", 1, "leaf, catchup: streams that share the megabytes")
	isMirror = flag.Bool("mirror", false, "leaf: the edge mirrors the hub; by default the hub sources the edge")
	keep     = flag.Bool("keep", false, "keep the logs and stores")
	ctx      = context.Background()
)

// Each scenario returns its figures.
var scenarios = map[string]func(*system) string{"leaf": leaf, "idle": idle, "upload": upload, "flood": flood, "catchup": catchUp}

func main() {
	flag.Parse()
	scenario := scenarios[flag.Arg(0)]
	if scenario == nil || flag.NArg() < 2 || min(*rtt, *limit) <= 0 || *mbit < 0 || min(*size, *inFlight, *streams) < 1 || messagesPerStream() < 1 {
		fmt.Fprintln(os.Stderr, "usage: distance [flags] leaf|idle|upload|flood|catchup NAME=EXECUTABLE...")
		flag.PrintDefaults()
		os.Exit(2)
	}
	for _, arg := range flag.Args()[1:] {
		name, executable, _ := strings.Cut(arg, "=")
		func() {
			s := newSystem(executable)
			defer s.stop()
			fmt.Printf("%-8s %s %s\n", name, flag.Arg(0), scenario(s))
		}()
	}
}

func messagesPerStream() int { return int(*volume*1e6) / *size / *streams }

// noise returns bytes that no link can compress.
func noise(length int) []byte {
	data := make([]byte, length)
	rand.Read(data)
	return data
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

func errorOf[T any](_ T, err error) error { return err }

// until reports whether the condition came true in time.
func until(patience time.Duration, condition func() bool) bool {
	for deadline := time.Now().Add(patience); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		if condition() {
			return true
		}
	}
	return false
}

func eventually[T any](try func() (T, error)) (value T) {
	var err error
	until(2*time.Minute, func() bool { value, err = try(); return err == nil })
	return must(value, err)
}
