package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

const allowedGrowth = 0.10

// limit is the highest value that counts as level.
func (f figure) limit(before float64) float64 {
	switch f {
	case burst: // it competes with all other load
		return 2 * before
	case buffers: // pools grow in steps of megabytes
		return before + 8
	}
	return before * (1 + allowedGrowth)
}

// A series has the samples of one figure and source.
type series []sample

func seriesOf(samples []sample, f figure, source string) series {
	return slices.DeleteFunc(slices.Clone(samples), func(s sample) bool { return s.figure != f || s.source != source })
}

// quarter is the mean of quarter 1 to 4. For a p99 it is the median, because one election would decide a mean.
func (s series) quarter(number, minutes float64) (value float64, exists bool) {
	var values []float64
	for _, point := range s {
		if at := 4 * point.minutes / minutes; number-1 < at && at <= number {
			values = append(values, point.value)
			value += point.value
		}
	}
	if len(values) == 0 {
		return 0, false
	}
	if s[0].figure == p99 || s[0].figure == fsyncTime || s[0].figure == burst {
		slices.Sort(values)
		return (values[len(values)/2] + values[(len(values)-1)/2]) / 2, true
	}
	return value / float64(len(values)), true
}

func (s series) judge(minutes float64) (text string, passed bool) {
	second, hasSecond := s.quarter(2, minutes)
	last, hasLast := s.quarter(4, minutes)
	if !hasSecond || !hasLast {
		return "TOO FEW SAMPLES", false
	}
	if !slices.Contains(judged, s[0].figure) {
		return fmt.Sprintf("%9.1f %9.1f", second, last), true
	}
	text = fmt.Sprintf("%9.1f %9.1f %+7.1f%%", second, last, 100*(last/second-1))
	if last > s[0].figure.limit(second) {
		return text + " GROWS", false
	}
	return text, true
}

// report prints the verdict, and writes it and the plots. The workloads have ended.
func (r *run) report() (passed bool, err error) {
	var text strings.Builder
	if passed = len(r.faults) == 0; len(r.samples) > 0 {
		minutes := r.samples[len(r.samples)-1].minutes
		fmt.Fprintf(&text, "%.1f minutes with -seed %d -rate %d -cycle %v\n\n", minutes, *seed, *rate, *cycleTime)
		fmt.Fprintf(&text, "%33s %9s %9s %8s\n", "", "quarter 2", "quarter 4", "change")
		for _, f := range figures {
			for _, source := range sources {
				if s := seriesOf(r.samples, f, source); len(s) > 0 {
					line, isFlat := s.judge(minutes)
					passed = passed && (isFlat || !*growth)
					fmt.Fprintf(&text, "%-23s %-9s %s\n", f.title, source, line)
				}
			}
		}
		err = os.WriteFile(r.path("soak.svg"), plot(r.samples, minutes), 0o644)
	}
	fmt.Fprintln(&text)
	for _, what := range slices.Sorted(maps.Keys(r.counts)) {
		fmt.Fprintf(&text, "%9d %s\n", r.counts[what], what)
	}
	for _, fault := range r.faults {
		fmt.Fprintln(&text, "FAULT", fault)
	}
	if len(r.faults) == 0 {
		fmt.Fprintln(&text, "Nothing acknowledged was lost or doubled.")
	}
	fmt.Fprintln(&text, map[bool]string{true: "PASSED", false: "FAILED"}[passed])
	fmt.Print(&text)
	return passed, errors.Join(err, os.WriteFile(r.path("verdict.txt"), []byte(text.String()), 0o644))
}
