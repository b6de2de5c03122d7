package main

import (
	"flag"
	"math/rand/v2"
	"slices"

	"natrium.io/tests/rig"
)

var uploads = flag.Bool("upload", false, "fill three segments of a file stream before each operation, so that it meets their adoption")

const (
	allSegments   = 16 << 20 // the shards share it
	uploadPadding = 60_000
)

// addUploads puts an upload before each operation of the round. The result ends the count of adopted segments.
func (r *round) addUploads() (end func()) {
	r.plan.operations = slices.Clone(r.plan.operations)
	for i, o := range r.plan.operations {
		r.plan.operations[i].run = func(t turn) error {
			t.fillSegments()
			return o.run(t)
		}
	}
	stop := rig.WatchAdoptions(r.directory)
	return func() {
		adopted := stop()
		if r.count("adopted-segments", adopted); adopted == 0 && !r.hasFailed() {
			r.fault("no segment was adopted")
		}
	}
}

func (s *stream) fillSegments() {
	if !s.isPublishedTo() || s.isInMemory() || s.isCounter() {
		return
	}
	for range 3 {
		for range allSegments / *fileShards / (burstLength*uploadPadding) + 1 {
			s.publish(func(s *stream, random *rand.Rand) []*publish {
				return burstOf(s, random, func(_ int, p *publish) { p.padding = uploadPadding })
			})
		}
		s.probe()
	}
}
