package main

import (
	"math"
	"sync"
	"time"
)

const bucketRatio = 1.01

// latencies is a histogram of microseconds, with buckets 1% apart. Any goroutine may use it.
type latencies struct {
	lock    sync.Mutex
	buckets [2000]int
	count   int
}

func (l *latencies) add(latency time.Duration) {
	bucket := int(math.Log(float64(max(1, latency.Microseconds()))) / math.Log(bucketRatio))
	l.lock.Lock()
	defer l.lock.Unlock()
	l.buckets[min(bucket, len(l.buckets)-1)]++
	l.count++
}

// takePercentile empties the histogram.
func (l *latencies) takePercentile(percent int) (milliseconds float64, exists bool) {
	l.lock.Lock()
	defer l.lock.Unlock()
	bucket := 0
	for seen := 0; seen*100 < l.count*percent; bucket++ {
		seen += l.buckets[bucket]
	}
	clear(l.buckets[:])
	l.count = 0
	return math.Pow(bucketRatio, float64(bucket)) / 1000, bucket > 0
}
