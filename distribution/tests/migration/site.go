package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// A site is the application of one takeover. Its workers know nothing of a standby.
//
//	JOBS (work queue) -> work -> STAGE (interest) -> finish, audit -> DONE
//	EVENTS (limits) -> bill -> DONE
type site struct {
	*run
	name string

	lock      sync.Mutex
	published map[string][]receipt // by stream, in order
	billed    map[int]time.Time    // by sequence, when the origin first confirmed the acknowledgement
}

// A receipt is a PubAck. The payload of its message is the number.
type receipt struct {
	number, sequence int
	time             time.Time
}

const siteKeys = 20

var siteWorkers = []struct{ stream, consumer, into string }{
	{"JOBS", "work", "STAGE"}, {"STAGE", "finish", "DONE"}, {"STAGE", "audit", "DONE"}, {"EVENTS", "bill", "DONE"},
}

func newSite(r *run, name string) *site {
	return &site{run: r, name: name, published: map[string][]receipt{}, billed: map[int]time.Time{}}
}

func (s *site) stream(kind string) string { return s.name + "_" + kind }

func (s *site) pattern() string { return s.stream("*") }

func (s *site) add(kind string, config object) {
	name := s.stream(kind)
	s.origin.insist("STREAM.CREATE."+name, with(config, object{"name": name, "subjects": []string{name + ".>"}, "num_replicas": *originServers}), nil)
}

func (s *site) create() {
	kinds := map[string]object{
		"JOBS": {"retention": "workqueue"}, "STAGE": {"retention": "interest"}, "KEYS": {"max_msgs_per_subject": 1},
		"EVENTS": {}, "DONE": {}, "GONE": {},
	}
	var steps []func()
	for kind, config := range kinds {
		steps = append(steps, func() {
			s.add(kind, config)
			for _, w := range siteWorkers {
				if w.stream == kind {
					s.origin.createConsumer(s.stream(kind), w.consumer, object{"durable_name": w.consumer, "ack_policy": "explicit", "ack_wait": 2 * time.Second})
				}
			}
		})
	}
	inParallel(s.run, steps, func(step func()) { step() })
}

func (s *site) changeStreams() {
	s.origin.insist("STREAM.DELETE."+s.stream("GONE"), nil, nil, codeNoStream)
	s.add("LATE", object{})
}

func (s *site) remove(at *side) {
	for _, name := range at.streamNames() {
		if strings.HasPrefix(name, s.stream("")) {
			at.insist("STREAM.DELETE."+name, nil, nil, codeNoStream)
		}
	}
}

func send(js jetstream.JetStream, subject string, payload []byte, options ...jetstream.PublishOpt) (*jetstream.PubAck, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return js.Publish(ctx, subject, payload, append(options, jetstream.WithRetryAttempts(0))...)
}

// load runs the publishers and workers at the origin.
func (s *site) load() (stop func()) {
	js := checked(jetstream.New(s.origin.Conn))
	stops := []func(){s.work(s.origin, 16*time.Millisecond)}
	for _, kind := range []string{"JOBS", "EVENTS", "KEYS", "LATE"} {
		name, number := s.stream(kind), 0
		stops = append(stops, s.repeat(*pace, func() {
			number++
			if ack, err := send(js, fmt.Sprint(name, ".", number%siteKeys), []byte(strconv.Itoa(number))); err == nil {
				s.lock.Lock()
				defer s.lock.Unlock()
				s.published[name] = append(s.published[name], receipt{number, int(ack.Sequence), time.Now()})
			}
		}))
	}
	return func() { inParallel(s.run, stops, func(stop func()) { stop() }) }
}

// work stores the result of each job, and then acknowledges the job. Some jobs take long, so they finish out of order.
func (s *site) work(at *side, usual time.Duration) (stop func()) {
	js := checked(jetstream.New(at.Conn))
	var running []jetstream.ConsumeContext
	for _, w := range siteWorkers {
		var consumer jetstream.Consumer
		must(s.eventually("consumer "+w.consumer+" at the "+at.name, func() (err error) {
			consumer, err = js.Consumer(s.ctx, s.stream(w.stream), w.consumer)
			return err
		}))
		handle := func(job jetstream.Msg) {
			time.Sleep(time.Duration(float64(usual) * rand.ExpFloat64() * rand.ExpFloat64() * rand.ExpFloat64()))
			if _, err := send(js, s.stream(w.into)+"."+w.consumer, job.Data()); err != nil {
				return
			}
			ctx, cancel := context.WithTimeout(s.ctx, time.Second)
			defer cancel()
			if job.DoubleAck(ctx) == nil && w.consumer == "bill" && at == s.origin {
				s.lock.Lock()
				defer s.lock.Unlock()
				if sequence := int(checked(job.Metadata()).Sequence.Stream); s.billed[sequence].IsZero() {
					s.billed[sequence] = time.Now()
				}
			}
		}
		running = append(running, checked(consumer.Consume(func(job jetstream.Msg) { go handle(job) }, jetstream.PullExpiry(2*time.Second))))
	}
	return func() {
		for _, each := range running {
			each.Stop()
		}
	}
}

// before returns what a stream had acknowledged by the time that open has reported for it.
func (s *site) before(kind string, times map[string]time.Time) (found []receipt) {
	s.lock.Lock()
	defer s.lock.Unlock()
	for _, each := range s.published[s.stream(kind)] {
		if each.time.Before(times[s.stream(kind)]) {
			found = append(found, each)
		}
	}
	return found
}

// stored returns the messages of a stream at the target as "subject payload", without the stream's name.
func (s *site) stored(kind string) map[string]bool {
	found := map[string]bool{}
	s.target.scan(s.stream(kind), func(m storedMessage) {
		s.lock.Lock()
		defer s.lock.Unlock()
		found[strings.TrimPrefix(m.Subject, s.stream(kind)+".")+" "+string(m.Data)] = true
	})
	return found
}

// check fails unless the target has all that was acknowledged before the reported times, or what has replaced it.
func (s *site) check(times map[string]time.Time) (summary string) {
	for _, kind := range []string{"JOBS", "STAGE", "EVENTS", "DONE", "KEYS"} {
		if times[s.stream(kind)].IsZero() {
			must(fmt.Errorf("open has reported no time for %s", s.stream(kind)))
		}
	}
	s.checkMessages(times)
	s.checkProgress(times[s.stream("EVENTS")])
	waiting := s.target.info(s.stream("JOBS")).State.Messages + s.target.info(s.stream("STAGE")).State.Messages
	defer s.work(s.target, 0)()
	s.expect("the workers of "+s.name, func() error {
		for _, w := range siteWorkers {
			if info := s.consumerAtTarget(w.stream, w.consumer); info.NumPending > 0 || info.NumAckPending > 0 {
				return fmt.Errorf("%s has jobs left", w.consumer)
			}
			if left := s.target.info(s.stream(w.stream)).State.Messages; left > 0 && w.stream != "EVENTS" {
				return fmt.Errorf("%s keeps %d messages", w.stream, left)
			}
		}
		return nil
	})
	done, count := s.stored("DONE"), 0
	for consumer, kind := range map[string]string{"finish": "JOBS", "audit": "JOBS", "bill": "EVENTS"} {
		for _, each := range s.before(kind, times) {
			if count++; !done[fmt.Sprint(consumer, " ", each.number)] {
				s.fail("%s: %s has skipped job %d of %s", s.name, consumer, each.number, each.time.Format("15:04:05.000"))
			}
		}
	}
	if count == 0 {
		s.fail("%s: no job is older than the reported time", s.name)
	}
	return fmt.Sprintf("%d results are there, %d queued jobs were left", count, waiting)
}

func (s *site) checkMessages(times map[string]time.Time) {
	for _, kind := range []string{"EVENTS", "LATE"} {
		if wanted := s.before(kind, times); len(wanted) > 0 {
			stored := s.stored(kind)
			for _, each := range wanted {
				if !stored[fmt.Sprint(each.number%siteKeys, " ", each.number)] {
					s.fail("%s lacks message %d", s.stream(kind), each.sequence)
				}
			}
		}
	}
	values := map[int]int{}
	for entry := range s.stored("KEYS") {
		var key, value int
		checked(fmt.Sscan(entry, &key, &value))
		values[key] = value
	}
	for _, each := range s.before("KEYS", times) {
		if has := values[each.number%siteKeys]; has < each.number {
			s.fail("%s has the value %d in place of %d or a later one", s.stream("KEYS"), has, each.number)
		}
	}
}

// checkProgress fails if a consumer would start over, which the results alone do not show.
func (s *site) checkProgress(reported time.Time) {
	floor := 0
	s.lock.Lock()
	for at := s.billed[1]; !at.IsZero() && at.Before(reported); at = s.billed[floor+1] {
		floor++
	}
	s.lock.Unlock()
	// A restart of nats-server may forget acknowledgements.
	if has := s.consumerAtTarget("EVENTS", "bill").AckFloor.Stream; int(has) < floor && !*withFaults && !*withTroubles {
		s.fail("%s: bill goes on behind %d, and had finished %d", s.name, has, floor)
	}
}

func (s *site) consumerAtTarget(kind, name string) (info jetstream.ConsumerInfo) {
	s.target.insist("CONSUMER.INFO."+s.stream(kind)+"."+name, nil, &info)
	return info
}
