package main

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

var (
	orderBy      = flag.String("order-by", "subject", "-workload order: also token:2 or header:Key; with none, the checker must find keys out of order")
	messageCount = flag.Int("messages", 30_000, "-workload order: messages of each turn, a multiple of 10000")
)

var orderWorkload = workload{
	play: playOrder, sizes: []int{3, 1}, operations: []string{"kill-leader", "kill-all", "kill-workers"}, flags: []string{"order-by", "messages"},
}

const jobKeys = 10_000

type jobsLeft struct {
	Pending    int `json:"num_pending"`
	AckPending int `json:"num_ack_pending"`
	Floor      struct {
		Sequence int `json:"stream_seq"`
	} `json:"ack_floor"`
}

func orderSettings() object {
	if *orderBy == "none" {
		return object{}
	}
	return object{"metadata": object{"natrium.order_by": *orderBy}}
}

func (c *scenario) startWithJobs() *client {
	demand(*messageCount > 0 && *messageCount%jobKeys == 0, "-messages must be a multiple of %d", jobKeys)
	c.startAll()
	app := c.open(c.servers[0], appAccount)
	app.addStream("JOBS", object{"subjects": []string{"jobs.*"}})
	return app
}

func playOrder(c *scenario) {
	const info = "CONSUMER.INFO.JOBS.C"
	crews, app := c.prepareCrews(), c.startWithJobs()
	app.addConsumer("JOBS", "C", with(orderSettings(), object{"ack_wait": 10 * time.Second}))
	defer each(crews, (*crew).kill)
	each(crews, (*crew).start)
	lines := func() (count int) {
		each(crews, func(w *crew) { count += bytes.Count(must(os.ReadFile(w.deliveries)), []byte("\n")) })
		return count
	}
	var left jobsLeft
	for _, name := range c.turns() {
		c.addJobs(app, 2000) // so that each kill meets busy workers, however long a restart takes
		enough := lines() + 2000
		await("the workers go on", func() error { return unless(lines() >= enough, "they do not") })
		app.insist(info, nil, &left)
		demand(left.Pending > 0 && left.AckPending > 0, "%s meets no work: %+v", name, left)
		switch name {
		case "kill-workers":
			crews[0].kill()
			crews[0].start()
		case "kill-leader":
			c.leaderIn(app, info).crash()
		case "kill-all":
			each(c.servers, (*server).crash)
		}
		c.startAll()
	}
	total := *turnCount * *messageCount
	for isEmpty := false; !isEmpty; {
		before := left.Floor
		await("the ack floor rises to the end", func() error {
			app.insist(info, nil, &left)
			isEmpty = left.Pending+left.AckPending == 0 && left.Floor.Sequence == total
			return unless(isEmpty || left.Floor.Sequence > before.Sequence, "the consumer is %+v", left)
		})
	}
	c.judgeOrder(crews, total/jobKeys)
}

// addJobs publishes to jobs.KEY, in an order that is random within a window. The payload counts the key's messages from 0.
func (c *scenario) addJobs(app *client, window int) {
	had, keys, counts := app.state("JOBS").Messages, make([]int, *messageCount), make([]int, jobKeys)
	for i := range keys {
		keys[i] = i * jobKeys / len(keys)
	}
	for part := range slices.Chunk(keys, window) {
		c.choices.Shuffle(len(part), func(i, j int) { part[i], part[j] = part[j], part[i] })
	}
	c.leaderIn(app, "STREAM.INFO.JOBS")
	js := must(app.JetStream(nats.PublishAsyncMaxPending(4000)))
	for _, key := range keys {
		message := &nats.Msg{Subject: fmt.Sprint("jobs.", key), Header: nats.Header{"Key": {fmt.Sprint(key)}},
			Data: fmt.Appendf(nil, "%0128d", had/jobKeys+counts[key])}
		counts[key]++
		must(js.PublishMsgAsync(message, nats.StallWait(*patience)))
	}
	await("all jobs are stored", func() error {
		count := app.state("JOBS").Messages - had
		return unless(count == len(keys), "%d of %d are", count, len(keys))
	})
}

// A handling is a line that a worker has written before it answered a delivery.
type handling struct {
	nth, start, end int
	answer          string
}

// judgeOrder allows a message to come twice, because a kill loses acknowledgements.
func (c *scenario) judgeOrder(crews []*crew, perKey int) {
	byKey := map[string][]handling{}
	for _, w := range crews {
		text := string(must(os.ReadFile(w.deliveries)))
		demand(w.process.IsRunning() && text != "", "the %s workers have ended or had no delivery", w.language)
		for line := range strings.Lines(text) {
			var subject string
			var h handling
			must(fmt.Sscan(line, &subject, &h.nth, &h.start, &h.end, &h.answer))
			byKey[subject] = append(byKey[subject], h)
			c.count(w.language+"-"+h.answer, 1)
		}
	}
	lost, disordered := 0, 0
	for key := range jobKeys {
		handlings := byKey[fmt.Sprint("jobs.", key)]
		for nth := range perKey {
			if !slices.ContainsFunc(handlings, func(h handling) bool { return h.nth == nth && h.answer == "ack" }) {
				lost++
			}
		}
		if !isInOrder(handlings) {
			disordered++
		}
	}
	c.report(lost == 0 && (disordered > 0) == (*orderBy == "none"), "%d of %d messages lost, %d of %d keys out of order", lost, perKey*jobKeys, disordered, jobKeys)
}

// isInOrder says whether the deliveries of a key never overlap, and each message comes only after the one before was accepted.
func isInOrder(handlings []handling) bool {
	slices.SortFunc(handlings, func(a, b handling) int { return cmp.Compare(a.start, b.start) })
	previous, mayAdvance := handling{nth: -1}, true
	for _, h := range handlings {
		if h.start < previous.end || h.nth != previous.nth && (!mayAdvance || h.nth != previous.nth+1) {
			return false
		}
		previous, mayAdvance = h, h.answer == "ack" || mayAdvance && h.nth == previous.nth
	}
	return true
}
