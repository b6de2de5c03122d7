package main

import (
	"regexp"
	"strings"
)

// An excuse allows some lines in a part of a server's log.
type excuse struct {
	from, to int
	lines    *regexp.Regexp
}

// withoutExcusedLines keeps the length of the log, because the parts may overlap.
func (s *server) withoutExcusedLines(log string) string {
	blank := func(line string) string { return strings.Repeat("-", len(line)) }
	for _, e := range s.excuses {
		log = log[:e.from] + e.lines.ReplaceAllStringFunc(log[e.from:e.to], blank) + log[e.to:]
	}
	return log
}

func (t turn) excuseLines(s *server, lines *regexp.Regexp) (end func()) {
	before, err := s.log()
	t.require("read the log", err)
	return func() {
		if after, err := s.log(); t.require("read the log", err) {
			s.excuses = append(s.excuses, excuse{len(before), len(after), lines})
		}
	}
}

// beginServerOutage is for an operation that takes a server or a link away. In a cluster, every server then refuses
// the MQTT sessions whose stream or consumer is without a leader.
func (t turn) beginServerOutage() (end func()) {
	ends := []func(){t.beginOutage(allAccounts)}
	if isCluster() {
		each(t.servers, func(s *server) { ends = append(ends, t.excuseLines(s, mqttRefusal)) })
	}
	return func() { each(ends, func(end func()) { end() }) }
}
