package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

const (
	ageStreams = 200
	ageKeys    = 200_000
	ageRate    = 1000 // messages a second, of which a fifth replace keys
)

// measureAge prints the cost of an idle pass of follow, and the age of the standby under load.
func (r *run) measureAge() {
	js := checked(jetstream.New(r.origin.Conn, jetstream.WithPublishAsyncMaxPending(2000)))
	payload := make([]byte, 100)
	publish := func(subject string) {
		must(r.eventually("a publish", func() error {
			_, err := js.PublishAsync(subject, payload)
			return err
		}))
	}
	r.origin.insist("STREAM.CREATE.KV_keys", object{"name": "KV_keys", "subjects": []string{"$KV.keys.>"}, "max_msgs_per_subject": 1,
		"allow_rollup_hdrs": true, "deny_delete": true, "allow_direct": true, "num_replicas": *originServers}, nil)
	for i := range ageKeys {
		publish(fmt.Sprint("$KV.keys.", i))
	}
	for i := range ageStreams {
		name, retention := fmt.Sprint("S", i), "limits"
		if i < *ageQueues {
			retention = "workqueue"
		}
		r.origin.insist("STREAM.CREATE."+name, object{"name": name, "retention": retention, "num_replicas": *originServers}, nil)
		r.origin.createConsumer(name, "worker", object{"durable_name": "worker", "ack_policy": "explicit"})
		consumer := checked(js.Consumer(r.ctx, name, "worker"))
		defer checked(consumer.Consume(func(job jetstream.Msg) { must(job.Ack()) })).Stop()
		publish(name)
	}
	<-js.PublishAsyncComplete()
	f := r.follow(true)
	r.await("a complete pass", f.current)
	r.report("the first copy is complete")

	r.awaitPass()
	r.awaitPass()
	requests, bytes := r.commandTraffic()
	r.awaitPass()
	moreRequests, moreBytes := r.commandTraffic()
	r.report("an idle pass: %d requests, %d kB", moreRequests-requests, (moreBytes-bytes)/1000)

	begin, sent := time.Now(), 0
	stop := r.repeat(10*time.Millisecond, func() {
		for ; float64(sent) < time.Since(begin).Seconds()*ageRate; sent++ {
			if sent%5 == 0 {
				publish(fmt.Sprint("$KV.keys.", rand.IntN(ageKeys)))
			} else {
				publish(fmt.Sprint("S", rand.IntN(ageStreams)))
			}
		}
	})
	var ages []float64
	for time.Since(begin) < *ageTime && sleep(r.ctx, 50*time.Millisecond) {
		ages = append(ages, time.Since(r.standbyTime()).Seconds())
	}
	stop()
	r.kill(f)
	slices.Sort(ages)
	r.report("follow has used %.0f s of CPU time", (f.command.ProcessState.UserTime() + f.command.ProcessState.SystemTime()).Seconds())
	r.report("the age at %.0f messages a second: median %.1f s, at most %.1f s", float64(sent)/time.Since(begin).Seconds(), ages[len(ages)/2], slices.Max(ages))
}

func (r *run) standbyTime() time.Time {
	var answer struct{ Message storedMessage }
	r.target.insist("STREAM.MSG.GET."+stateStream, object{"last_by_subj": "_NATRIUM.MIGRATION./follow"}, &answer)
	var heartbeat struct{ Oldest time.Time }
	must(json.Unmarshal(answer.Message.Data, &heartbeat))
	return heartbeat.Oldest
}

func (r *run) awaitPass() {
	former := r.standbyTime()
	must(r.eventually("the next pass", func() error {
		if r.standbyTime().Equal(former) {
			return fmt.Errorf("the last one was at %v", former)
		}
		return nil
	}))
}

// commandTraffic counts the command's messages to both sides, and all bytes of its connections.
func (r *run) commandTraffic() (requests, bytes int64) {
	for _, s := range r.sides() {
		bytes += s.relay.Carried()
		for _, n := range s.nodes {
			answer := checked((&http.Client{Timeout: requestTimeout}).Get("http://" + n.monitor + "/connz"))
			var list struct {
				Connections []struct {
					Name string
					In   int64 `json:"in_msgs"`
				}
			}
			must(json.NewDecoder(answer.Body).Decode(&list))
			must(answer.Body.Close())
			for _, each := range list.Connections {
				if each.Name == "natrium migrate" {
					requests += each.In
				}
			}
		}
	}
	return requests, bytes
}
