package main

import (
	"fmt"
	"slices"
	"strconv"
)

// A figure is what one system has measured for one operation, with a value for each round.
type figure struct {
	operation, name string
	values          []float64
}

// summary is the median of the rounds, except that no failure is left out.
func (f *figure) summary() float64 {
	sorted := slices.Sorted(slices.Values(f.values))
	if f.name == "failed" {
		return sorted[len(sorted)-1]
	}
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

func (s *system) note(operation, name string, value float64) {
	at := slices.IndexFunc(s.figures, func(f *figure) bool { return f.operation == operation && f.name == name })
	if at < 0 {
		at, s.figures = len(s.figures), append(s.figures, &figure{operation: operation, name: name})
	}
	s.figures[at].values = append(s.figures[at].values, value)
}

// report prints a line for each operation, with the ratios to another system that has run the same scenario.
func (s *system) report(base *system) {
	for i, f := range s.figures {
		if i == 0 || f.operation != s.figures[i-1].operation {
			fmt.Printf("%-8s %-13s", s.name, f.operation)
		}
		decimals := map[string]int{"cores": 3, "steal_percent": 1}[f.name]
		fmt.Printf(" %s=%s", f.name, strconv.FormatFloat(f.summary(), 'f', decimals, 64))
		if other := base.figures[i].summary(); s != base && other > 0 && f.name != "steal_percent" {
			fmt.Printf(" (%.2f)", f.summary()/other)
		}
		if i == len(s.figures)-1 || f.operation != s.figures[i+1].operation {
			fmt.Println()
		}
	}
}
