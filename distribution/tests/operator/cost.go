package main

import (
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

const (
	rounds   = 8
	logins   = 2000
	accounts = 10_000
)

func loginCost(referenceExe, exe string) {
	reference := start(referenceExe)
	defer reference.stop()
	own := start(exe)
	defer own.stop()
	a := newAccount()
	reference.push(a)
	own.push(a)
	for round := range rounds {
		users := map[string]*user{}
		for range logins {
			u := a.newUser()
			users[must(u.Encode(u.issuer))] = u
		}
		for _, kind := range []string{"first", "known"} {
			there, here := reference.loginTime(users), own.loginTime(users)
			fmt.Printf("round %d, %s login: %v beside %v, ratio %.2f\n", round+1, kind, here, there, float64(here)/float64(there))
		}
	}
}

// loginTime is the processor time for one login, of eight at a time.
func (s *server) loginTime(users map[string]*user) time.Duration {
	before := must(s.process.CPUTime())
	slots := make(chan bool, 8)
	var all sync.WaitGroup
	for token, u := range users {
		slots <- true
		all.Go(func() {
			c := s.login(token, u.key)
			check(c.refusal)
			c.Close()
			<-slots
		})
	}
	all.Wait()
	return (must(s.process.CPUTime()) - before) / logins
}

func pushCost(exe string) {
	s := start(exe)
	defer s.stop()
	a := newAccount()
	s.push(a)
	var tokens []string
	for range 2 * accounts {
		tokens = append(tokens, must(newAccount().Encode(s.operator)))
	}
	c := s.connect(a.newUser())
	must(c.Subscribe("echo", func(request *nats.Msg) { check(request.Respond(nil)) }))
	for range 20_000 { // warms up
		must(c.Request("echo", nil, patience))
	}
	before := c.p99(func() { time.Sleep(3 * time.Second) })
	disk := c.p99(func() { forceFiles(s.dir, tokens[:accounts/10]) })
	fmt.Printf("p99 of requests: %v idle, %v while this program forces files to the disk\n", before, disk)
	for round := range slices.Chunk(tokens, accounts) {
		began := time.Now()
		during := c.p99(func() {
			for _, token := range round {
				if s.claims("UPDATE", token) != 200 {
					panic("a push is refused")
				}
			}
		})
		fmt.Printf("%d pushes in %v: p99 %v, %.1f times idle\n", accounts, time.Since(began), during, float64(during)/float64(before))
	}
}

// forceFiles gives the disk the work of durable pushes, without the server.
func forceFiles(dir string, tokens []string) {
	folder := must(os.Open(dir))
	defer folder.Close()
	for _, token := range tokens {
		file := must(os.CreateTemp(dir, "token"))
		must(file.WriteString(token))
		check(file.Sync())
		check(file.Close())
		check(folder.Sync())
	}
}

// p99 sends a request each millisecond while something else happens.
func (c *client) p99(meanwhile func()) time.Duration {
	done := make(chan bool, 1)
	go func() { meanwhile(); done <- true }()
	var times []time.Duration
	for len(done) == 0 {
		began := time.Now()
		must(c.Request("echo", nil, patience))
		times = append(times, time.Since(began))
		time.Sleep(time.Millisecond)
	}
	slices.Sort(times)
	return times[len(times)*99/100]
}
