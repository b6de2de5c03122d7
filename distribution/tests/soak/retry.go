package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"natrium.io/tests/web"
)

const (
	requestTimeout = 5 * time.Second
	// patience is shorter than the default duplicate window, so a repeated publish must be recognized.
	patience = 90 * time.Second
)

// A violation is a wrong answer, which no outage excuses.
type violation struct{ error }

func violationf(format string, values ...any) error { return violation{fmt.Errorf(format, values...)} }

// A pending step waits for something that takes time even without a disturbance.
type pending struct{ error }

// of names the client in an error.
func of(client string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", client, err)
}

// isPending includes timeouts, because the load saturates the machine and each sample halts the servers for a full collection.
func isPending(err error) bool {
	_, isWaiting := errors.AsType[pending](err)
	network, isOfNetwork := errors.AsType[net.Error](err)
	return isWaiting || errors.Is(err, nats.ErrTimeout) || isOfNetwork && network.Timeout() || web.StatusOf(err) == http.StatusGatewayTimeout
}

// retry is await for a step that may fail only if a disturbance explains its error.
func retry(step func() error) error {
	isRepeat := false
	return await(func() error {
		begin := time.Now()
		err := step()
		if !isViolation(err) && !(isRepeat && meetsEarlierTry(err)) {
			history.addFailure(err, begin)
		}
		isRepeat = true
		return err
	})
}

func meetsEarlierTry(err error) bool {
	const duplicateInFlight = 10158
	refusal, isRefusal := errors.AsType[*jetstream.APIError](err)
	status := web.StatusOf(err)
	return isRefusal && refusal.ErrorCode == duplicateInFlight || status == http.StatusConflict || status == http.StatusPreconditionFailed
}

func isViolation(err error) bool {
	_, is := errors.AsType[violation](err)
	return is || isWrongAnswer(err)
}

// await repeats a step until it succeeds, finds a violation or exhausts the patience.
func await(step func() error) error {
	for begin := time.Now(); ; time.Sleep(200 * time.Millisecond) {
		err := step()
		if err == nil || isViolation(err) {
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
