package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
)

// playAsGuest plays one round of operations on streams in a cluster that the soak test runs, and returns the exit status.
// The host provides the tags, the archives in DIRECTORY/archive and the accounts, whose names end in the seed.
func playAsGuest(arguments []string) int {
	d := &deployment{isGuest: true}
	flag.Func("at", "CLIENT,MONITOR,MQTT: the addresses of the next server", func(value string) error {
		at, tag := strings.Split(value, ","), fmt.Sprint("s", len(d.servers))
		if len(at) != 3 {
			return errors.New("three addresses are needed")
		}
		d.servers = append(d.servers, &server{deployment: d, tag: tag, name: tag, cluster: east, client: at[0], monitor: at[1], mqtt: at[2]})
		return nil
	})
	parseErr := flag.CommandLine.Parse(arguments)
	*serverCount, d.directory = len(d.servers), flag.Arg(0)
	plans, err := makePlans()
	if err = errors.Join(parseErr, err); err != nil {
		fmt.Fprintf(os.Stderr, "churn: %v\nusage: churn guest -at CLIENT,MONITOR,MQTT... [flags] DIRECTORY\n", err)
		return 2
	}
	p := plans[0]
	p.operations = slices.DeleteFunc(p.operations, func(o operation) bool { // the host has the processes and the installation
		return o.scope == wholeServer || strings.HasPrefix(o.name, "migrate-")
	})
	if len(p.operations) == 0 {
		fmt.Fprintln(os.Stderr, "churn: a guest can only operate on streams")
		return 2
	}
	d.diary = os.Stderr
	r := newRound(d, p, int(p.seed))
	defer r.closeClients()
	awaitHealth := func() {
		for _, s := range r.servers {
			r.expect(s.tag+" is healthy", s.checkHealth)
		}
	}
	for _, phase := range []func(){r.connectStreams, r.createStreams, r.churn, awaitHealth, r.deleteStreams} {
		if phase(); r.hasFailed() {
			return 1
		}
	}
	fmt.Println(r.summary())
	return 0
}
