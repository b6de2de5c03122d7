package main

import (
	"fmt"
	"math/rand"
	"strings"
)

func pick[T any](r *run, among ...T) T { return among[r.Intn(len(among))] }

func shuffle[T any](r *run, all []T) {
	r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
}

func (r *run) oneIn(n int) bool { return r.Intn(n) == 0 }

// upTo gives 1 to n, with small numbers more likely.
func (r *run) upTo(n int) int { return 1 + r.Intn(1+r.Intn(max(1, n))) }

// fork gives random numbers whose use does not change the later operations of the seed.
func (r *run) fork() *run { return &run{Rand: rand.New(rand.NewSource(r.seed<<32 + int64(r.step)))} }

// subject makes up one with two to four tokens behind the prefix.
func (r *run) subject(s *stream) string {
	last := r.Intn(s.width)
	if s.drift > 0 {
		last += s.sent / s.drift
	}
	subject := fmt.Sprintf("%s.a%d.b%d.c%d", s.prefix, r.upTo(4), r.upTo(5), last)
	switch r.Intn(400) {
	case 0:
		subject = fmt.Sprintf("%s.rare.b%d", s.prefix, r.upTo(3))
	case 1, 2, 3:
		subject += ".deep"
	}
	if len(s.recent) < 200 {
		s.recent = append(s.recent, subject)
	} else if r.oneIn(100) {
		s.recent[r.Intn(200)] = subject
	}
	return subject
}

// known gives a subject that has been used.
func (r *run) known(s *stream) string {
	if len(s.recent) == 0 {
		return r.subject(s)
	}
	return pick(r, s.recent...)
}

func (r *run) filter(s *stream) string {
	tokens := strings.Split(r.known(s)[len(s.prefix)+1:], ".")
	for i := range tokens {
		if r.oneIn(3) {
			tokens[i] = "*"
		}
	}
	if r.oneIn(4) {
		tokens = append(tokens[:r.Intn(len(tokens))], ">")
	} else if r.oneIn(12) {
		tokens = []string{"rare", "*"}
	}
	return s.prefix + "." + strings.Join(tokens, ".")
}

// filters gives some that no subject matches twice.
func (r *run) filters(s *stream) (all []string) {
	for _, a := range r.Perm(4)[:1+r.Intn(3)] {
		tokens := strings.Split(r.filter(s)[len(s.prefix)+1:], ".")
		if tokens[0] = fmt.Sprint("a", a+1); len(tokens) == 1 {
			tokens = append(tokens, ">")
		}
		all = append(all, s.prefix+"."+strings.Join(tokens, "."))
	}
	return all
}

// sequence gives one within the stream, or near one of its ends.
func (r *run) sequence(s *stream) int {
	within := s.first + r.Intn(max(1, s.last-s.first+1))
	return max(1, pick(r, within, within, within, within, s.first-2+r.Intn(6), s.last-3+r.Intn(6)))
}
