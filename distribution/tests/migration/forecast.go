package main

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A forecast has what status has named, by ACCOUNT/STREAM or ACCOUNT/STREAM > CONSUMER.
type forecast struct{ repeats, misses map[string]allowance }

type allowance struct {
	count       int
	isUncounted bool
}

func (a allowance) any() int {
	if a.isUncounted {
		return math.MaxInt
	}
	return a.count
}

var (
	findingLine = regexp.MustCompile(`^Warning: (\w+/)([^:]+): (?:may )?(repeat|miss)(?:s up to|es)? ([\d,]*) ?messages?: `)
	// These are about what the command cannot see. No flow has it, so they excuse nothing.
	blindWarning = regexp.MustCompile(`cannot see imports|may be an interest stream`)
)

func readForecast(lines []string) forecast {
	f := forecast{map[string]allowance{}, map[string]allowance{}}
	for _, line := range lines {
		parts := findingLine.FindStringSubmatch(line)
		if parts == nil || blindWarning.MatchString(line) {
			continue
		}
		named := f.misses
		if parts[3] == "repeat" {
			named = f.repeats
		}
		for name := range strings.SplitSeq(parts[2], ", ") {
			a := named[parts[1]+name]
			a.count += checked(strconv.Atoi("0" + strings.ReplaceAll(parts[4], ",", "")))
			a.isUncounted = a.isUncounted || parts[4] == ""
			named[parts[1]+name] = a
		}
	}
	return f
}

func judge[T cmp.Ordered](r *run, name, verb string, messages []T, allowed int) {
	slices.Sort(messages)
	if len(messages) > allowed {
		r.fail("%s %s %d messages, and may do so with %d: %v", name, verb, len(messages), allowed, messages[:min(20, len(messages))])
	} else if len(messages) > 0 {
		r.note("as foreseen, %s %s %d messages", name, verb, len(messages))
	}
}
