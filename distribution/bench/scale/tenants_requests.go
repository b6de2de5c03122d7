// The most expensive form of each kind of request, for the scenario tenants.

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// pipeline sends n requests at once, and waits for an answer to each that has a text in its body or headers.
// Messages of a batch before that answer are skipped. Any other answer ends the scenario.
func (t *tenancy) pipeline(n int, want string, request func(i int) nats.Msg) {
	inbox := nats.NewInbox()
	answers := must(t.nc.SubscribeSync(inbox + ".>"))
	defer answers.Unsubscribe()
	check(answers.SetPendingLimits(-1, -1))
	for i := range n {
		m := request(i)
		m.Reply = fmt.Sprintf("%s.%d.x", inbox, i) // as if from as many clients
		check(t.nc.PublishMsg(&m))
	}
	for n > 0 {
		m := must(answers.NextMsg(patience))
		switch {
		case m.Reply != "" || m.Header.Get("Status") == "" && m.Header.Get("Nats-Num-Pending") != "":
		case bytes.Contains(m.Data, []byte(want)) || strings.Contains(fmt.Sprint(m.Header), want):
			n--
		default:
			panic(fmt.Errorf("%s: the answer lacks %s: %v %.200s", request(0).Subject, want, m.Header, m.Data))
		}
	}
}

// ask is a phase of API requests. A # in the subject or body stands for the number of the request.
func (t *tenancy) ask(name string, n int, subject, body, want string) {
	t.phase(name, func() {
		t.pipeline(n, want, func(i int) nats.Msg {
			numbered := strings.NewReplacer("#", fmt.Sprint(i)).Replace
			return nats.Msg{Subject: "$JS.API." + numbered(subject), Data: []byte(numbered(body))}
		})
	})
}

func patterns(n int, format string) []string {
	all := make([]string, n)
	for i := range all {
		all[i] = fmt.Sprintf(format, i)
	}
	return all
}

func encoded(value any) string { return string(must(json.Marshal(value))) }

// refill stores a message on each subject: k.0.* has the first half, and k.1.* the second.
func (t *tenancy) refill(stream string) {
	check(t.stream(stream).Purge(t.ctx))
	check(t.publish(t.subjects, func(i int) nats.Msg { return message(16, "k.%d.%d", 2*i/t.subjects, i) }))
	expect("messages", t.count(stream), t.subjects)
}

func (t *tenancy) requests() {
	config := t.config("S", "k.>")
	config.AllowDirect, config.AllowRollup, config.AllowAtomicPublish = true, true, true
	must(t.js.CreateStream(t.ctx, config))
	defer t.js.DeleteStream(t.ctx, config.Name)
	t.refill(config.Name)
	t.reads(config.Name)
	t.consumers(config.Name)
	t.publishes()
	t.removals(config)
}

func (t *tenancy) reads(stream string) {
	direct, half := "DIRECT.GET."+stream, t.subjects/2
	t.ask("direct_last", 300, direct, `{"last_by_subj":"k.0.*"}`, fmt.Sprintf("Nats-Sequence:[%d]", half))
	t.ask("direct_next", 100, direct, `{"next_by_subj":"k.1.*"}`, fmt.Sprintf("Nats-Sequence:[%d]", half+1))
	t.ask("direct_batch", 50, direct, `{"next_by_subj":"k.1.*","seq":2,"batch":2000}`, "EOB")
	t.ask("multi_last", 100, direct, `{"multi_last":["k.*.*","*.1.*"],"up_to_seq":1000}`, "EOB")
	t.ask("multi_last_patterns", 10, direct, `{"multi_last":`+encoded(patterns(20_000, "*.*.x%d"))+"}", "No Results")
	t.ask("get_last", 200, "STREAM.MSG.GET."+stream, `{"last_by_subj":"k.0.*"}`, fmt.Sprintf(`"seq":%d,`, half))
	t.ask("get_next", 50, "STREAM.MSG.GET."+stream, `{"next_by_subj":"k.1.*"}`, fmt.Sprintf(`"seq":%d,`, half+1))
	t.ask("subjects", 8, "STREAM.INFO."+stream, `{"subjects_filter":"*.*.*","offset":50000,"deleted_details":true}`, fmt.Sprintf(`"total":%d,`, t.subjects))
	t.ask("stream_list", 5000, "STREAM.LIST", "", stream)
	t.phase("backup", func() {
		chunks := must(t.nc.SubscribeSync(nats.NewInbox()))
		defer chunks.Unsubscribe()
		t.pipeline(1, `"config"`, func(int) nats.Msg {
			return nats.Msg{Subject: "$JS.API.STREAM.SNAPSHOT." + stream, Data: fmt.Appendf(nil, `{"deliver_subject":%q}`, chunks.Subject)}
		})
		for m := must(chunks.NextMsg(patience)); len(m.Data) > 0; m = must(chunks.NextMsg(patience)) {
			if m.Reply != "" {
				check(m.Respond(nil))
			}
		}
	})
}

func (t *tenancy) consumers(stream string) {
	create := func(name string, n int, fields string, pending int) {
		t.ask("consumer_"+name, n, "CONSUMER.CREATE."+stream+"."+name+"#",
			fmt.Sprintf(`{"stream_name":%q,"config":{"durable_name":"%s#","ack_policy":"all","max_ack_pending":-1,"ack_wait":%d,%s}}`, stream, name, time.Hour, fields),
			fmt.Sprintf(`"num_pending":%d,`, pending))
	}
	create("last", 50, `"deliver_policy":"last","filter_subjects":["k.0.*","k.x.#"]`, 1)
	create("watch", 20, `"deliver_policy":"last_per_subject","filter_subjects":["k.1.*","k.x.#"]`, t.subjects/2)
	create("filters", 5, `"filter_subjects":`+encoded(patterns(5000, "*.*.%d")), 5000)
	create("all", 50, `"filter_subjects":["k.1.*","k.x.#"]`, t.subjects/2)
	t.ask("consumer_pull", 50, "CONSUMER.MSG.NEXT."+stream+".all#", `{"batch":1000000,"max_bytes":500000}`, "409")
	t.ask("consumer_list", 20, "CONSUMER.LIST."+stream, "", `"consumers"`)
	t.ask("consumer_reset", 50, "CONSUMER.RESET."+stream+".all#", `{"seq":2}`, `"reset_seq"`)
	t.ask("consumer_delete", 50, "CONSUMER.DELETE."+stream+".all#", "", `"success"`)
}

func (t *tenancy) publishes() {
	guard := func(subject string, last int) nats.Header {
		return nats.Header{jetstream.ExpectedLastSubjSeqSubjHeader: {subject}, jetstream.ExpectedLastSubjSeqHeader: {fmt.Sprint(last)}}
	}
	t.phase("guard", func() {
		t.pipeline(200, `{"stream"`, func(int) nats.Msg { return nats.Msg{Subject: "k.guard", Header: guard("k.0.*", t.subjects/2)} })
	})
	t.phase("atomic_batch", func() {
		t.pipeline(10, `"count":1000`, func(batch int) nats.Msg {
			for i := 1; ; i++ {
				m := nats.Msg{Subject: "k.batch", Header: guard(fmt.Sprint("k.*.x", i), 0)}
				m.Header.Set("Nats-Batch-Id", fmt.Sprint(batch))
				m.Header.Set("Nats-Batch-Sequence", fmt.Sprint(i))
				if i == 1000 {
					m.Header.Set("Nats-Batch-Commit", "1")
					return m
				}
				check(t.nc.PublishMsg(&m))
			}
		})
	})
	many := t.config("M#", "m.#")
	many.MaxMsgs = 100
	t.ask("streams_create", 100, "STREAM.CREATE."+many.Name, encoded(many), `"did_create"`)
	t.phase("streams_publish", func() { check(t.publish(t.subjects/5, func(i int) nats.Msg { return message(1000, "m.%d", i%100) })) })
	t.ask("streams_delete", 100, "STREAM.DELETE."+many.Name, "", `"success"`)
}

func (t *tenancy) removals(config jetstream.StreamConfig) {
	stream := config.Name
	rollUp := func(name, subject, kind string) {
		t.phase(name, func() {
			t.pipeline(100, `{"stream"`, func(int) nats.Msg {
				return nats.Msg{Subject: subject, Header: nats.Header{jetstream.MsgRollup: {kind}}}
			})
		})
	}
	t.ask("erase", 100, "STREAM.MSG.DELETE."+stream, `{"seq":1#00}`, `"success"`)
	t.ask("purge_keep", 20, "STREAM.PURGE."+stream, fmt.Sprintf(`{"filter":"k.1.*","keep":%d}`, t.subjects/2-10), `"success"`)
	t.ask("purge_filter", 5, "STREAM.PURGE."+stream, `{"filter":"k.1.*"}`, `"success"`)
	rollUp("rollup_wildcard", "k.0.*", "sub")
	t.refill(stream)
	rollUp("rollup_all", "k.all", "all")
	t.refill(stream)
	config.MaxMsgs, config.MaxMsgsPerSubject = int64(t.subjects/2), 1
	t.ask("update", 5, "STREAM.UPDATE."+stream, encoded(config), fmt.Sprintf(`"messages":%d,`, config.MaxMsgs))
	t.leavePending(stream, t.subjects/2)
	t.ask("consumer_info", 100, "CONSUMER.INFO."+stream+".pending", "", `"num_ack_pending"`)
	t.ask("purge_all", 100, "STREAM.PURGE."+stream, "", `"success"`)
}

// leavePending has messages delivered that nobody acknowledges.
func (t *tenancy) leavePending(stream string, n int) {
	consumer := must(t.js.CreateConsumer(t.ctx, stream, jetstream.ConsumerConfig{Durable: "pending", MaxAckPending: -1, AckWait: time.Hour}))
	t.pull(consumer, n, func(jetstream.Msg) {})
	check(t.stream(stream).DeleteMsg(t.ctx, t.stream(stream).CachedInfo().State.LastSeq-1))
}
