package main

import (
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// Its operations name what an ordered consumer is compared with: a plain one, or one with max_ack_pending 1.
var orderSpeedWorkload = workload{
	play: playOrderSpeed, sizes: []int{1, 3}, operations: []string{"plain", "serial"}, flags: []string{"order-by", "messages"},
}

// A drain is one measured run of workers.
type drain struct {
	settings                    object
	workers, prefetch, messages int
	work                        time.Duration
}

func playOrderSpeed(c *scenario) {
	for _, s := range c.servers { // with the optimizing compiler and the real clock
		s.environment = []string{"NATRIUM_JAVA_OPTS=" + os.Getenv("NATRIUM_JAVA_OPTS"), "LD_PRELOAD=" + os.Getenv("LD_PRELOAD")}
	}
	app := c.startWithJobs()
	c.addJobs(app, *messageCount)
	if c.plan.has("plain") {
		c.compare(app, "plain", 0.8, drain{nil, 8, 100, *messageCount, 0}, drain{orderSettings(), 8, 100, *messageCount, 0})
	}
	if c.plan.has("serial") {
		const work = 5 * time.Millisecond
		c.compare(app, "serial", 40, drain{object{"max_ack_pending": 1}, 64, 10, 300, work}, drain{orderSettings(), 64, 10, min(20_000, *messageCount), work})
	}
}

func (c *scenario) compare(app *client, name string, leastRatio float64, base, ordered drain) {
	var rounds [][]float64
	for range 1 + *turnCount {
		baseRate, baseCost := c.measure(app, base)
		rate, cost := c.measure(app, ordered)
		rounds = append(rounds, []float64{rate / baseRate, rate, baseRate, cost, baseCost})
	}
	median := func(column int) float64 {
		var values []float64
		each(rounds[1:], func(round []float64) { values = append(values, round[column]) }) // the first warms up
		slices.Sort(values)
		return (values[len(values)/2] + values[(len(values)-1)/2]) / 2
	}
	c.report(median(0) >= leastRatio, "ordered to %s: ratio %.2f (at least %g), %.0f to %.0f messages/s, %.1f to %.1f µs of server CPU time each",
		name, median(0), leastRatio, median(1), median(2), median(3), median(4))
}

func (c *scenario) measure(app *client, d drain) (perSecond, cpuMicros float64) {
	cpuTime := func() (sum time.Duration) {
		each(c.servers, func(s *server) { sum += must(s.process.CPUTime()) })
		return sum
	}
	app.addConsumer("JOBS", "C", d.settings)
	defer time.Sleep(200 * time.Millisecond)
	defer app.insist("CONSUMER.DELETE.JOBS.C", nil, nil)
	before := cpuTime()
	var sources []jetstream.Consumer
	for range d.workers {
		connection, source := bindWorker(c.urls(), "C")
		defer connection.Close()
		sources = append(sources, source)
	}
	var done atomic.Int64
	begin, finished := now(), make(chan time.Duration, 1)
	for _, source := range sources {
		defer must(source.Consume(func(message jetstream.Msg) {
			if time.Sleep(d.work); message.Ack() == nil && done.Add(1) == int64(d.messages) {
				finished <- begin.age()
			}
		}, jetstream.PullMaxMessages(d.prefetch))).Stop()
	}
	select {
	case length := <-finished:
		return float64(d.messages) / length.Seconds(), float64((cpuTime() - before).Microseconds()) / float64(d.messages)
	case <-time.After(5 * *patience):
		panic("the workers do not finish")
	}
}
