// Command migration checks the guarantee of `natrium migrate` from the clients' side. See README.md.
package main

import (
	"flag"
	"fmt"
	"os"
	"time"
)

var (
	home          = flag.String("home", "", "the Natrium installation that has the command and runs the target")
	originProgram = flag.String("origin", "nats-server", "the origin's executable, or natrium")
	originServers = flag.Int("origin-servers", 3, "1 or 3")
	targetServers = flag.Int("target-servers", 3, "1 or 3; for the catalog, no fewer than the origin has")
	megabytes     = flag.Int("size", 8, "megabytes that the origin holds before the first copy")
	messageSize   = flag.Int("message", 2048, "mean payload in bytes")
	pace          = flag.Duration("pace", 50*time.Millisecond, "pause of each stream's publisher between two messages")
	firstSeed     = flag.Uint64("seed", 1, "the first seed")
	seedCount     = flag.Uint64("seeds", 1, "number of seeds")
	flowCount     = flag.Uint64("flows", 0, "also migrate so many random flows on the same servers, with the seeds from -seed on")
	withCatalog   = flag.Bool("catalog", true, "migrate the streams of catalog.go")
	withFaults    = flag.Bool("faults", false, "kill the command and leaders, and cut connections")
	withTroubles  = flag.Bool("troubles", false, "with -takeovers: the origin first has read errors, a damaged block, a restore or leader changes")
	liveMarkers   = flag.Bool("markers", false, "have the origin write delete markers during the switch too")
	maxDowntime   = flag.Duration("downtime", 0, "fail if a stream's first PubAck comes later after the fence; default no limit")
	speedRounds   = flag.Int("speed", 0, "only compare copy with backup and restore, in so many rounds")
	takeovers     = flag.Int("takeovers", 0, "only lose the origin or follow so many times, and open the standby")
	ageTime       = flag.Duration("age", 0, "only measure the idle pass of follow, and then its age under load for so long")
	ageQueues     = flag.Int("queues", 0, "with -age: so many of the streams are work queues")
	originDelay   = flag.Duration("origin-delay", 0, "the round trip between the command and the origin, with -age or -faults")
	targetDelay   = flag.Duration("target-delay", 0, "the same for the target")
	patience      = flag.Duration("patience", 2*time.Minute, "how long a check waits; a command may take five times as long")
	keep          = flag.Bool("keep", false, "keep the logs and stores of runs that pass")
)

func main() {
	flag.Parse()
	isSize := func(servers int) bool { return servers == 1 || servers == 3 }
	if *home == "" || flag.NArg() > 0 || !isSize(*originServers) || !isSize(*targetServers) ||
		*withCatalog && *targetServers < *originServers || *megabytes < 1 || *messageSize < 1 ||
		*flowCount > 0 && (*withFaults || *speedRounds > 0 || *seedCount > 1) || *flowCount == 0 && !*withCatalog {
		flag.Usage()
		os.Exit(2)
	}
	status := 0
	for seed := *firstSeed; seed < *firstSeed+*seedCount; seed++ {
		r := newRun(seed)
		if r.play() {
			fmt.Printf("passed seed %d in %.0f s\n", seed, time.Since(r.begin).Seconds())
		} else {
			fmt.Printf("FAILED seed %d; the logs, the stores and the diary are in %s\n", seed, r.dir)
			status = 1
		}
	}
	os.Exit(status)
}
