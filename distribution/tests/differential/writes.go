package main

import (
	"fmt"

	"github.com/nats-io/nats.go"
)

func (r *run) publish(s *stream, all []*nats.Msg) {
	r.change(s, fmt.Sprintf("publish %d behind %d", len(all), s.last), func(c *side) []string {
		answers := c.answers(all, "seq", "duplicate", "val")
		for i, m := range all {
			if len(m.Header) > 0 {
				answers[i] += fmt.Sprint(" for ", m.Subject, m.Header)
			}
		}
		return answers
	})
	r.compareState(s)
}

func (r *run) publishFew(s *stream) {
	r.publish(s, r.messages(s, r.upTo(30), r.sometimes(4, r.identify), r.decorateOneIn(3)))
}

func (r *run) publishMany(s *stream) {
	if s.count > 8**burst {
		r.purge(s)
		return
	}
	r.publish(s, r.messages(s, r.upTo(*burst), r.sometimes(6, r.identify), r.sometimes(3, r.decorateOneIn(300))))
}

func (r *run) deleteSome(s *stream) {
	from, stride, erase := r.sequence(s), pick(r, 1, 1, 2, 17), r.oneIn(4)
	count := r.upTo(pick(r, 3, 3, 40, 400))
	if erase {
		count = r.upTo(4)
	}
	r.change(s, fmt.Sprintf("delete %d from %d stride %d erase %v", count, from, stride, erase), func(c *side) (answers []string) {
		for i := range count {
			answer := c.api("STREAM.MSG.DELETE."+s.name, object{"seq": from + i*stride, "no_erase": !erase})
			answers = append(answers, answer.show("success"))
		}
		return answers
	})
	r.compareState(s)
}

func (r *run) purgeRequest(s *stream) object {
	request := object{}
	if !r.oneIn(4) {
		request["filter"] = r.filter(s)
	}
	switch choice := r.Intn(10); {
	case choice < 4:
		request["seq"] = min(r.sequence(s), r.sequence(s), s.last+1)
	case choice < 8:
		request["keep"] = pick(r, r.upTo(10), r.upTo(s.count/8), 1+r.Intn(s.count+1))
	}
	return request
}

func (r *run) purge(s *stream) {
	request := r.purgeRequest(s)
	r.change(s, fmt.Sprintf("purge %s of %d in %d to %d", encode(request), s.count, s.first, s.last), func(c *side) []string {
		return []string{c.api("STREAM.PURGE."+s.name, request).show("purged")}
	})
	r.compareState(s)
}

func (r *run) update(s *stream) {
	wasPlain := s.kind == "plain" && !s.hasLimits()
	if r.oneIn(4) || s.removesInBackground() {
		r.changeEncoding(s)
	} else {
		r.changeLimits(s)
	}
	r.configure(s)
	if wasPlain && s.hasLimits() {
		delete(s.config, "max_msgs")
		delete(s.config, "max_bytes")
		delete(s.config, "max_msgs_per_subject")
		r.configure(s)
	}
}

func (r *run) configure(s *stream) {
	r.sendConfig(s)
	r.compareState(s)
}

func (r *run) sendConfig(s *stream) {
	r.change(s, fmt.Sprintf("update %s", encode(s.config)), func(c *side) []string {
		return []string{c.api("STREAM.UPDATE."+s.name, s.configFor(c)).show()}
	})
}
