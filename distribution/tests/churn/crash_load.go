package main

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// A featureLoad sends random requests, and notes in the history what it is promised.
// The main goroutine handles all that arrives, in the server's order.
type featureLoad struct {
	*crashHistory
	app        *client
	arrivals   chan *nats.Msg
	waiting    map[string]func(pubAck) // by reply subject
	lots       []func()
	isDiskFull bool
}

func randomBytes(random *rand.Rand, size int) []byte {
	data := make([]byte, size)
	for i := range data {
		data[i] = byte(random.Uint32())
	}
	return data
}

// bodyOf begins with the number, and depends on nothing else.
func bodyOf(number int) []byte {
	random := rand.New(rand.NewPCG(uint64(number), 0))
	return fmt.Appendf(nil, "%d %s", number, bytes.Repeat(randomBytes(random, random.IntN(40)), pick(random, 1, 1, 30)))
}

func numberOf(body []byte) int {
	word, _, _ := bytes.Cut(body, []byte(" "))
	number, err := strconv.Atoi(string(word))
	demand(err == nil && bytes.Equal(body, bodyOf(number)), "a message is damaged: %.80q", body)
	return number
}

func (h *crashHistory) nextNumber() int {
	h.last++
	return h.last
}

func newFeatureLoad(h *crashHistory, app *client) *featureLoad {
	l := &featureLoad{crashHistory: h, app: app, arrivals: make(chan *nats.Msg, 1<<16), waiting: map[string]func(pubAck){}}
	must(app.ChanSubscribe("back.>", l.arrivals))
	add := func(weight int, steps ...func()) { l.lots = append(l.lots, slices.Repeat(steps, weight)...) }
	add(80, l.publish, l.put)
	add(40, l.enqueue, l.increment)
	add(30, l.sendBulk)
	add(20, l.sendAtomicBatch, l.sendFastBatch, l.pull)
	add(pick(h.choices, 0, 60), l.sendLarge)
	add(10, l.schedule)
	add(3, l.erase)
	add(2, l.switchCompression, l.comeAndGo)
	return l
}

// run returns false if the connection has ended.
func (l *featureLoad) run(steps int) bool {
	for range steps {
		if pick(l.choices, l.lots...)(); !l.settle(30) {
			return false
		}
	}
	return l.settle(0)
}

func (l *featureLoad) settle(maxWaiting int) bool {
	for begin := now(); len(l.waiting) > maxWaiting; {
		select {
		case message := <-l.arrivals:
			l.receive(message)
		case <-time.After(50 * time.Millisecond):
			if !l.app.IsConnected() && len(l.arrivals) == 0 {
				return false
			}
			demand(begin.age() < *patience, "%d requests have no answer", len(l.waiting))
		}
	}
	return true
}

func (l *featureLoad) receive(message *nats.Msg) {
	var ack pubAck
	switch onSuccess := l.waiting[message.Subject]; {
	case onSuccess != nil:
		if delete(l.waiting, message.Subject); decode(message, &ack) == nil {
			onSuccess(ack)
		} else {
			l.refusals++
		}
	case strings.HasPrefix(message.Subject, "back.fast."):
		if decode(message, &ack) == nil && ack.Batch != "" {
			for i := range ack.Count {
				l.promise("LOG", int(must(ack.Batch.Int64()))+i)(ack)
			}
		}
	case message.Reply != "":
		number := numberOf(message.Data)
		demand(!l.consumed[number], "%d is delivered after its confirmed ack", number)
		if !l.isDiskFull { // then nobody answers
			l.request(message.Reply, []byte("+ACK"), nil, func(pubAck) { l.consumed[number] = true })
		}
	}
}

func (l *featureLoad) send(message *nats.Msg) {
	_ = l.app.PublishMsg(message) // settle notices the end of the connection
}

func (l *featureLoad) request(subject string, data []byte, header nats.Header, onSuccess func(pubAck)) {
	reply := "back." + nats.NewInbox()
	l.waiting[reply] = onSuccess
	l.send(&nats.Msg{Subject: subject, Reply: reply, Header: header, Data: data})
}

func (l *featureLoad) administer(subject string, body object, onSuccess func(pubAck)) {
	request := apiRequest(subject, body)
	l.request(request.Subject, request.Data, nil, onSuccess)
}

func (l *featureLoad) promise(stream string, numbers ...int) func(pubAck) {
	return func(pubAck) { l.promised[stream] = append(l.promised[stream], numbers...) }
}

func promiseNothing(pubAck) {}

func (l *featureLoad) publish() {
	number := l.nextNumber()
	for range pick(l.choices, 1, 1, 2) {
		l.request(fmt.Sprint("in.", number%9), bodyOf(number), nats.Header{nats.MsgIdHdr: {fmt.Sprint(number)}}, func(ack pubAck) {
			l.promise("LOG", number)(ack)
			l.sequences[number] = ack.Seq
		})
	}
}

func (l *featureLoad) sendAtomicBatch() {
	numbers := make([]int, 2+l.choices.IntN(5))
	l.batches = append(l.batches, numbers)
	for i := range numbers {
		numbers[i] = l.nextNumber()
		if header := batchHeader(numbers[0], i+1, len(numbers)); i+1 < len(numbers) {
			l.send(&nats.Msg{Subject: "in.atomic", Header: header, Data: bodyOf(numbers[i])})
		} else {
			l.request("in.atomic", bodyOf(numbers[i]), header, l.promise("LOG", numbers...))
		}
	}
}

func (l *featureLoad) sendFastBatch() {
	first := l.last + 1
	for step := range 3 { // start, append, commit
		l.send(&nats.Msg{Subject: "in.fast", Data: bodyOf(l.nextNumber()), Reply: fmt.Sprintf("back.fast.%d.10.fail.%d.%d.$FI", first, step+1, step)})
	}
}

func (l *featureLoad) enqueue() {
	number := l.nextNumber()
	l.request("QUEUE", bodyOf(number), nil, l.promise("DRAIN", number))
}

func (l *featureLoad) put() {
	number, key := l.nextNumber(), fmt.Sprint("key.", l.choices.IntN(200))
	l.request(key, bodyOf(number), nil, func(pubAck) { l.values[key] = number })
}

func (l *featureLoad) increment() {
	l.request("COUNT", nil, nats.Header{incrementHeader: {"+1"}}, func(ack pubAck) {
		demand(ack.Val.String() == fmt.Sprint(ack.Seq) && ack.Seq > l.increments, "the counter is %+v after %d increments", ack, l.increments)
		l.increments = ack.Seq
	})
}

func (l *featureLoad) schedule() {
	number, due := l.nextNumber(), time.Now().Add(time.Second)
	if l.plan.has("clock-back") {
		due = due.Add(-clockBackHours * time.Hour)
	}
	header := nats.Header{scheduleHeader: {"@at " + due.UTC().Format(time.RFC3339)}, "Nats-Schedule-Target": {"fired"}}
	l.request(fmt.Sprint("plan.", number), bodyOf(number), header, l.promise("PLANS", number))
}

func (l *featureLoad) pull() {
	request := apiRequest("CONSUMER.MSG.NEXT.LOG.reader", object{"batch": 5, "no_wait": true})
	request.Reply = "back.pulled"
	l.send(request)
}

func (l *featureLoad) erase() {
	if len(l.sequences) > 0 {
		number := pick(l.choices, slices.Sorted(maps.Keys(l.sequences))...)
		l.erasing[number] = true
		l.administer("STREAM.MSG.DELETE.LOG", object{"seq": l.sequences[number]}, func(pubAck) { l.erased[number] = true })
	}
}

func (l *featureLoad) sendBulk() {
	l.request("bulk", randomBytes(l.choices, l.choices.IntN(200_000)), nats.Header{nats.MsgTTLHdr: {"1s"}}, promiseNothing)
}

func largeBodyOf(number int) []byte {
	return bytes.Repeat(fmt.Appendf(nil, "%09d ", number), 1000+number*7919%15_000)
}

// sendLarge sends a burst of large messages, which the journal writes past the page cache.
func (l *featureLoad) sendLarge() {
	for range 1 + l.choices.IntN(20) {
		number := l.nextNumber()
		l.request("LARGE", largeBodyOf(number), nil, func(ack pubAck) {
			demand(l.large[ack.Seq] == 0, "the sequence %d of LARGE is given out twice", ack.Seq)
			l.large[ack.Seq] = number
		})
	}
}

func (l *featureLoad) switchCompression() {
	l.administer("STREAM.UPDATE.LOG", with(logSettings, object{"compression": pick(l.choices, "s2", "none")}), promiseNothing)
}

func (l *featureLoad) comeAndGo() {
	l.send(&nats.Msg{Subject: "GUEST", Data: []byte("guest")})
	if l.choices.IntN(2) == 0 {
		l.administer("STREAM.CREATE.GUEST", object{"name": "GUEST"}, promiseNothing)
	} else {
		l.administer("STREAM.DELETE.GUEST", nil, promiseNothing)
	}
}
