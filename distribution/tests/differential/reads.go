package main

import (
	"encoding/base64"
	"fmt"
	"maps"
	"slices"

	"github.com/nats-io/nats.go"
)

func (r *run) info(s *stream) {
	r.compareState(s)
	if r.oneIn(4) {
		r.compareDeleted(s)
	} else {
		r.compareSubjects(s, r.filter(s))
	}
}

func (r *run) compareDeleted(s *stream) {
	if s.last-s.first-s.count > 40_000 {
		return // the candidate lists only so many
	}
	r.read(s, "deleted", func(c *side) (all []string) {
		deleted, _ := c.api("STREAM.INFO."+s.name, object{"deleted_details": true}).at("state")["deleted"].([]any)
		for _, seq := range deleted {
			all = append(all, fmt.Sprintf("%.0f", seq))
		}
		return all
	}, nil)
}

func counted[T any](counts map[string]T) (all []string) {
	for _, subject := range slices.Sorted(maps.Keys(counts)) {
		all = append(all, fmt.Sprint(subject, " ", counts[subject]))
	}
	return all
}

func (r *run) compareSubjects(s *stream, filter string) {
	r.read(s, "subjects "+filter, func(c *side) []string {
		counts := object{}
		for {
			page := c.api("STREAM.INFO."+s.name, object{"subjects_filter": filter, "offset": len(counts)})
			if problem := page.show(); problem != "" {
				return []string{problem}
			}
			known := len(counts)
			maps.Copy(counts, page.at("state").at("subjects"))
			if len(counts) == known || len(counts) >= page.num("total") {
				return counted(counts)
			}
		}
	}, func(all []stored) []string {
		counts := map[string]int{}
		for _, m := range choose(all, 0, filter) {
			counts[m.subject]++
		}
		return counted(counts)
	})
}

func (c *side) direct(name string, request object) []string {
	got, end := c.collect("DIRECT.GET."+name, request, 1)
	if end != nil {
		return []string{end.Header.Get("Status")}
	}
	return []string{fromDirect(got[0]).String()}
}

func (c *side) getByAPI(name string, request object) []string {
	answer := c.api("STREAM.MSG.GET."+name, request)
	if problem := answer.show(); problem == "error 10037" {
		return []string{"404"}
	} else if problem != "" {
		return []string{problem}
	}
	m := answer.at("message")
	data := checked(base64.StdEncoding.DecodeString(m.text("data")))
	var header nats.Header
	if block := checked(base64.StdEncoding.DecodeString(m.text("hdrs"))); len(block) > 0 {
		header = checked(nats.DecodeHeadersMsg(block))
	}
	return []string{stored{seq: m.num("seq"), subject: m.text("subject"), body: digest(header, data)}.String()}
}

func (r *run) get(s *stream) {
	seq, filter, choice := r.sequence(s), pick(r, r.filter(s), r.known(s)), r.Intn(3)
	request := []object{{"seq": seq}, {"seq": seq, "next_by_subj": filter}, {"last_by_subj": filter}}[choice]
	ask := pick(r, (*side).direct, (*side).getByAPI)
	r.read(s, fmt.Sprintf("get %s", encode(request)), func(c *side) []string { return ask(c, s.name, request) }, func(all []stored) []string {
		switch choice {
		case 0:
			all = slices.DeleteFunc(all, func(m stored) bool { return m.seq != seq })
		case 1:
			all = choose(all, seq, filter)
		case 2:
			all = choose(all, 0, filter)
			slices.Reverse(all)
		}
		return append(lines(all), "404")[:1]
	})
}

// several shows the answer to a direct get of several messages.
func (c *side) several(name string, request object) (all []string) {
	got, end := c.collect("DIRECT.GET."+name, request, 1<<20)
	for _, m := range got {
		all = append(all, fromDirect(m).String())
	}
	return append(all, end.Header.Get("Status")+" "+end.Header.Get("Nats-Num-Pending"))
}

func firstOf(all []stored, batch int) []string {
	if len(all) == 0 {
		return []string{"404 "}
	}
	batch = min(batch, len(all))
	return append(lines(all[:batch]), fmt.Sprint("204 ", len(all)-batch))
}

func (r *run) batchGet(s *stream) {
	seq, filter, batch := r.sequence(s), r.filter(s), r.upTo(pick(r, 5, 50, 1500))
	request := object{"seq": seq, "next_by_subj": filter, "batch": batch}
	r.read(s, fmt.Sprintf("batch %s", encode(request)), func(c *side) []string { return c.several(s.name, request) },
		func(all []stored) []string { return firstOf(choose(all, seq, filter), batch) })
}

func lastOfEach(all []stored) (lasts []stored) {
	last := map[string]int{}
	for _, m := range all {
		last[m.subject] = m.seq
	}
	return slices.DeleteFunc(all, func(m stored) bool { return last[m.subject] != m.seq })
}

func (r *run) multiLast(s *stream) {
	filters, upTo := pick(r, r.filters(s), []string{r.known(s), r.filter(s)}), s.last
	request := object{"multi_last": filters}
	if r.oneIn(2) && s.last > 0 {
		upTo = min(r.sequence(s), s.last)
		request["up_to_seq"] = upTo
	}
	r.read(s, fmt.Sprintf("lasts %s", encode(request)), func(c *side) []string { return c.several(s.name, request) }, func(all []stored) []string {
		lasts := lastOfEach(slices.DeleteFunc(choose(all, 0, filters...), func(m stored) bool { return m.seq > upTo }))
		if len(lasts) > 1024 {
			return []string{"413 "}
		}
		return firstOf(lasts, len(lasts))
	})
}
