package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// gets asks for random old messages by sequence, one after the other.
func gets(r *run) {
	const count = 5000
	r.start()
	r.create(jetstream.StreamConfig{Name: "S", AllowDirect: true})
	n := r.fill("S", scaled(3_000_000), func(i int) nats.Msg { return message(50, "S.%d", i%100) })
	r.restart("restart", syscall.SIGTERM, "S")
	random := rand.New(rand.NewPCG(1, 1))
	ask := func(subject string, sequence int) *nats.Msg {
		return must(r.nc.Request(subject, fmt.Appendf(nil, `{"seq":%d}`, sequence), patience))
	}
	measure := func(name string, get func(sequence int) int) {
		micros := make([]int64, count)
		pass := func() {
			for i := range micros {
				sequence, begin := 1+random.IntN(n), time.Now()
				expect("sequence", get(sequence), sequence)
				micros[i] = time.Since(begin).Microseconds()
			}
		}
		pass()
		read := r.proc("io", "rchar:", 0)
		r.timed(name, pass)
		r.noteRatio(name+"_read_kb", r.proc("io", "rchar:", 0)-read, count*1000)
		slices.Sort(micros)
		r.note(name+"_p50_us", micros[count/2])
		r.note(name+"_p99_us", micros[count*99/100])
	}
	measure("direct", func(sequence int) int {
		return must(strconv.Atoi(ask("$JS.API.DIRECT.GET.S", sequence).Header.Get("Nats-Sequence")))
	})
	measure("api", func(sequence int) int {
		var answer struct{ Message struct{ Seq int } }
		check(json.Unmarshal(ask("$JS.API.STREAM.MSG.GET.S", sequence).Data, &answer))
		return answer.Message.Seq
	})
}
