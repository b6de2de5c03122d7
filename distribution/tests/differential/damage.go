package main

import (
	"os"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"
)

// damage flips a bit in each of a few chunk files of a stopped server, and starts it. It must never serve an altered message.
// A single server must report what it has lost; a cluster must lose nothing.
func (r *run) damage(n *node) {
	files := n.chunkFiles()
	shuffle(r, files)
	for _, file := range files[:min(len(files), 6)] {
		content := checked(os.ReadFile(file))
		if len(content) == 0 {
			continue
		}
		offset := r.Intn(len(content))
		content[offset] ^= 1 << r.Intn(8)
		must(os.WriteFile(file, content, 0o644))
		r.log("flipped a bit at %d of %d in %s", offset, len(content), file)
		r.counts["flipped_bits"]++
	}
	r.resume(n)
	for _, s := range r.streams {
		if !s.diverged {
			r.makeLeader(s, n)
			r.compareDamaged(s)
		}
	}
}

func (r *run) compareDamaged(s *stream) {
	all := r.reference.list(s.name)
	genuine := map[string]bool{}
	for _, m := range all {
		genuine[m.String()] = true
	}
	var want, got, altered []string
	await(func() bool { // the read that finds the damage may fail
		served := r.candidate.list(s.name)
		if len(served) > 0 && strings.Contains(served[len(served)-1].subject, nats.ErrTimeout.Error()) {
			r.fail("%s leaves a read of damaged messages unanswered", s.name)
		}
		for _, m := range choose(served, 1) {
			if !genuine[m.String()] {
				altered = append(altered, m.String())
			}
		}
		var lost []any
		if *servers == 1 {
			lost, _ = r.candidate.state(s.name).at("lost")["msgs"].([]any)
		}
		want = lines(slices.DeleteFunc(slices.Clone(all), func(m stored) bool { return slices.Contains(lost, any(float64(m.seq))) }))
		got = lines(served)
		return altered != nil || slices.Equal(want, got)
	})
	r.expect(s, "altered or revived by damage", nil, altered)
	r.expect(s, "messages after damage", want, got)
	r.counts["reported_lost"] += len(all) - len(want)
}
