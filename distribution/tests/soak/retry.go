package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

const (
	requestTimeout = 5 * time.Second
	// patience is shorter than the default duplicate window, so a repeated publish must be recognized.
	patience = 90 * time.Second
)

// A violation is a wrong answer, which no outage excuses.
type violation struct{ error }

func violationf(format string, values ...any) error { return violation{fmt.Errorf(format, values...)} }

// retry repeats a step until it succeeds, finds a violation or exhausts the patience.
func retry(step func() error) error {
	for begin := time.Now(); ; time.Sleep(200 * time.Millisecond) {
		err := step()
		if _, isViolation := errors.AsType[violation](err); err == nil || isViolation || isWrongAnswer(err) {
			return err
		}
		if time.Since(begin) > patience {
			return fmt.Errorf("still after %v: %w", patience, err)
		}
	}
}

// repeat calls step with 1, 2 and so on, at most once in each interval, until it fails or ctx ends.
func repeat(ctx context.Context, interval time.Duration, step func(n uint64) error) error {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for n := uint64(1); ctx.Err() == nil; n++ {
		if err := step(n); err != nil {
			return fmt.Errorf("step %d: %w", n, err)
		}
		select {
		case <-ctx.Done():
		case <-ticker.C:
		}
	}
	return nil
}
