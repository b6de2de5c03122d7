package main

import (
	"fmt"
	"slices"
	"strings"
)

// changeOrigin removes and reconfigures what has been copied once.
func (r *run) changeOrigin() {
	trimmed := r.streamNamed("TRIMMED")
	var sequences []int
	record(func() {
		for _, p := range trimmed.owed() {
			sequences = append(sequences, p.sequence)
		}
	})
	slices.Sort(sequences)
	trimmed.purge("", sequences[len(sequences)/8])
	trimmed.purge(trimmed.subject(r.random.IntN(keyCount)), sequences[len(sequences)/2])
	for range 5 {
		trimmed.deleteMessage(sequences[len(sequences)/2+r.random.IntN(len(sequences)/2)])
	}
	changes := object{"description": "changed", "max_bytes": 1 << 30, "subjects": []string{trimmed.subject(">"), "more.*"}}
	r.origin.insist("STREAM.UPDATE.TRIMMED", with(trimmed.config(), changes), nil)

	emptied, shortened := r.streamNamed("EMPTIED"), r.streamNamed("SHORTENED")
	emptied.fill()
	emptied.purge("", r.origin.info(emptied.name).State.Last+1)
	shortened.publish(false)
	last := r.origin.info(shortened.name).State.Last
	shortened.deleteMessage(last)
	shortened.deleteMessage(last - 1)

	for _, name := range []string{"DELETED", "RECREATED"} {
		r.origin.insist("STREAM.DELETE."+name, nil, nil, codeNoStream)
		r.streams = slices.DeleteFunc(r.streams, func(s *stream) bool { return s.name == name })
	}
	r.addStream(kind{name: "RECREATED", shape: oddHeaders}).fill() // as many messages as before
	r.addStream(kind{name: "ADDED"}).fill()
	r.streamNamed("KV_leases").fill()
	r.deleteObject("file 0")
	r.putObject(r.origin, "file 1", 300_000)
}

// checkSetAside expects the former copies with their numbers of messages, and then deletes them as an operator would.
func (r *run) checkSetAside(former map[string]int) {
	for _, name := range r.target.streamNames() {
		info := r.target.info(name)
		if fmt.Sprint(info.Config["subjects"]) != "[_NATRIUM.FENCE.aside."+name+"]" {
			continue
		}
		original, _, _ := strings.Cut(name, "_ASIDE_")
		if info.State.Messages != former[original] {
			r.fail("%s is set aside with %d messages, not %d", name, info.State.Messages, former[original])
		}
		delete(former, original)
		r.target.insist("STREAM.DELETE."+name, nil, nil, codeNoStream)
	}
	if len(former) > 0 {
		r.fail("these copies are not set aside: %v", former)
	}
}

// purge takes "" for all subjects.
func (s *stream) purge(subject string, below int) {
	s.origin.insist("STREAM.PURGE."+s.name, object{"filter": subject, "seq": below}, nil)
	s.markRemoved(func(p *publish) bool { return p.sequence < below && (subject == "" || p.subject == subject) })
}

func (s *stream) deleteMessage(sequence int) {
	s.origin.deleteMessage(s.name, sequence)
	s.markRemoved(func(p *publish) bool { return p.sequence == sequence })
}

func (s *side) deleteMessage(stream string, sequence int) {
	s.insist("STREAM.MSG.DELETE."+stream, object{"seq": sequence, "no_erase": true}, nil, codeNoSequence, codeNotDeleted)
}

func (s *stream) markRemoved(matches func(*publish) bool) {
	record(func() {
		for _, p := range s.owed() {
			p.isRemoved = p.isRemoved || matches(p)
		}
	})
}
