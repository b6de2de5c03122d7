package main

import (
	"regexp"
	"strings"
	"time"
)

// mqttTimeout is how long after a lost request the MQTT plugin may still log it: js_api_timeout, and its check twice a second.
const mqttTimeout = 6 * time.Second

func refusedSession(causes ...string) *regexp.Regexp {
	return regexp.MustCompile(`unable to keep the MQTT session in JetStream: .*(` + strings.Join(causes, "|") + `).*`)
}

// The reasons for which the MQTT plugin may refuse a session. Any other is a fault, even during an outage.
var (
	// JetStream is absent, or a stream or consumer is without a leader.
	refusalWithoutLeader = refusedSession(
		`\((10004|10008|10009|10041|10118|10119)\)`, `no suitable peers.*offline`, `leader of the stream has changed`,
		`no answer on `, `nobody answers requests on `, `stopped coming`,
		// What an earlier connection of the client began is still under way.
		`\((10158|10164)\)`, `the former connection has not stored its end`, `a connection to another server has just taken it`)
	refusalWithoutStore  = refusedSession(`the store has stopped`, `\((10104|10194|10195)\)`)
	refusalWithoutStream = refusedSession(`\((10014|10059)\)`)
)

// lossOf matches the entries of a log that blame the loss of a store, with their stack traces.
func lossOf(store string) *regexp.Regexp {
	return regexp.MustCompile(`(?m)^.*(was deleted, replaced or unmounted|the store has stopped|` + regexp.QuoteMeta(store) + `/).*(\n([ \t]|Caused by: ).*)*`)
}

// An excuse allows some lines in a part of a server's log. Offsets mark the part, because the clocks of servers are stepped.
type excuse struct {
	from, to int
	lines    *regexp.Regexp
}

var failedJetStream = regexp.MustCompile(`(?s)Plugin jetstream failed: by churn.*?Plugin jetstream restarted`)

var logTime = regexp.MustCompile(`(?m)^\[\d+\] (\d{4}/\d\d/\d\d \d\d:\d\d:\d\d\.\d{6}) `)

// endOfTimeouts gives the offset by which the requests have timed out that were lost before another offset.
func endOfTimeouts(log string, from int) int {
	from = strings.LastIndexByte(log[:from], '\n') + 1
	var first time.Time
	for i, at := range logTime.FindAllStringSubmatchIndex(log[from:], -1) {
		written := must(time.Parse("2006/01/02 15:04:05.000000", log[from+at[2]:from+at[3]]))
		if i == 0 {
			first = written
		} else if written.Sub(first).Abs() > mqttTimeout {
			return from + at[0]
		}
	}
	return len(log)
}

// withoutExcusedLines keeps the length of the log, because the parts may overlap.
func withoutExcusedLines(log string, excuses []excuse) string {
	for _, part := range failedJetStream.FindAllStringIndex(log, -1) {
		excuses = append(excuses, excuse{part[0], part[1], refusalWithoutLeader}, excuse{part[0], part[1], refusalWithoutStore},
			excuse{part[1], endOfTimeouts(log, part[1]), refusedSession(`no answer on `)})
	}
	blank := func(line string) string { return strings.Repeat("-", len(line)) }
	for _, e := range excuses {
		log = log[:e.from] + e.lines.ReplaceAllStringFunc(log[e.from:e.to], blank) + log[e.to:]
	}
	return log
}

// excuseLines allows these lines in what the servers log until end is called. Operations call it one at a time.
func (r *round) excuseLines(lines *regexp.Regexp, servers ...*server) (end func()) {
	lengths := func() (all []int) {
		for _, s := range servers {
			log, err := s.log()
			r.require("read the log", err)
			all = append(all, len(log))
		}
		return all
	}
	before := lengths()
	return func() {
		for i, after := range lengths() {
			if after > before[i] {
				servers[i].excuses = append(servers[i].excuses, excuse{before[i], after, lines})
			}
		}
	}
}

// beginServerOutage is for an operation that takes a server or a link away. In a cluster, every server then refuses
// the MQTT sessions whose stream or consumer is without a leader, and those that meet what else the operation causes.
func (t turn) beginServerOutage(moreRefusals ...*regexp.Regexp) (end func()) {
	begin, ends := now(), []func(){t.beginOutage(allAccounts)}
	if isCluster() {
		for _, lines := range append(moreRefusals, refusalWithoutLeader) {
			ends = append(ends, t.excuseLines(lines, t.servers...))
		}
		excuseDeletion := t.excuseLines(refusalWithoutStream, t.servers...)
		ends = append(ends, func() {
			// A server may miss the deletion of an MQTT stream during the outage, and learn of it from a login.
			if t.session != nil && instant(t.session.deletionEnd.Load()) >= begin {
				excuseDeletion()
			}
		})
	}
	return func() { each(ends, func(end func()) { end() }) }
}
