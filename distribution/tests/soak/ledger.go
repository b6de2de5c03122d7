package main

import (
	"fmt"
	"sync"
)

// A ledger says which of the messages 1, 2 and so on a reader has. It remembers only those above the first gap,
// and publishers wait for that gap, so it stays small. Any goroutine may use it.
type ledger struct {
	lock  sync.Mutex
	floor uint64
	above map[uint64]bool
}

func newLedger() *ledger { return &ledger{above: map[uint64]bool{}} }

func (l *ledger) add(n uint64) {
	l.lock.Lock()
	defer l.lock.Unlock()
	if n > l.floor {
		l.above[n] = true
	}
	for l.above[l.floor+1] {
		l.floor++
		delete(l.above, l.floor)
	}
}

func (l *ledger) has(n uint64) bool {
	l.lock.Lock()
	defer l.lock.Unlock()
	return n <= l.floor || l.above[n]
}

// checkUpTo fails if a message up to last is missing, apart from the newest lag of them.
func (l *ledger) checkUpTo(last, lag uint64) error {
	l.lock.Lock()
	defer l.lock.Unlock()
	if l.floor+lag < last {
		return pending{fmt.Errorf("lost: message %d of %d has not arrived, and %d later ones have", l.floor+1, last, len(l.above))}
	}
	return nil
}

func (l *ledger) await(last, lag uint64) error {
	return await(func() error { return l.checkUpTo(last, lag) })
}
