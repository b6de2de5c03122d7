package main

import (
	"testing"
	"time"
)

func TestOnlyGrowthAfterTheSecondQuarterFails(t *testing.T) {
	for _, c := range []struct {
		figure figure
		values []float64
		passes bool
	}{
		{liveHeap, []float64{1, 100, 500, 109}, true},
		{liveHeap, []float64{200, 100, 100, 111}, false},
		{liveHeap, []float64{100, 100, 100, 50}, true},
		{liveHeap, []float64{100}, false},
		{p99, []float64{5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 900, 5}, true},
		{p99, []float64{5, 5, 5, 5, 900, 5, 5, 5, 5, 6, 6, 5}, false},
		{sortTime, []float64{1, 1, 1, 2}, true},
	} {
		var s series
		for i, value := range c.values {
			s = append(s, sample{c.figure, "steady", float64(i + 1), value})
		}
		if text, passed := s.judge(float64(len(s))); passed != c.passes {
			t.Errorf("%v: %s", c, text)
		}
	}
}

func TestLedgerFindsAGapAndForgetsWhatIsComplete(t *testing.T) {
	l := newLedger()
	l.add(1)
	l.add(3)
	if l.checkUpTo(3, 1) == nil || l.checkUpTo(3, 2) != nil || l.has(2) || !l.has(1) || !l.has(3) {
		t.Errorf("with a gap: %+v", l)
	}
	l.add(2)
	l.add(1)
	if l.checkUpTo(3, 0) != nil || l.checkUpTo(4, 0) == nil || len(l.above) > 0 {
		t.Errorf("without a gap: %+v", l)
	}
}

func TestWrongAnswersAreNotRetried(t *testing.T) {
	for i, wrong := range []error{checkSequence(5, 4), checkSequence(5, 6), checkPayload("A", 5, payload("A", 4, messageSize))} {
		answers := []error{wrong, nil}
		if retry(func() (err error) { err, answers = answers[0], answers[1:]; return err }) == nil {
			t.Errorf("answer %d was accepted", i)
		}
	}
}

func TestP99(t *testing.T) {
	var l latencies
	for i := range 100 {
		l.add(time.Duration(i*i) * time.Millisecond)
	}
	if value, _ := l.takePercentile(99); value < 98*98 || value > 98*98*bucketRatio {
		t.Errorf("the p99 is %v", value)
	}
	if _, exists := l.takePercentile(99); exists {
		t.Error("the histogram was not emptied")
	}
}
