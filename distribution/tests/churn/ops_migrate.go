package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

// migrating copies the stream to another account while the given operation runs, then once more, and aborts.
func migrating(disturb func(turn) error) func(turn) error {
	return func(t turn) error {
		target := t.connect(t.anyServer(), idleAccount)
		if target == nil {
			return nil
		}
		defer target.Close()
		ended := make(chan error, 1)
		rate := "200KB"
		if hasLargeMessages() { // the stream grows about that fast
			rate = "2MB"
		}
		go func() { ended <- t.migrate("copy", "--rate", rate) }()
		for len(ended) == 0 && target.api("STREAM.INFO."+t.name, nil, nil) != nil && sleep(t.ctx, 10*time.Millisecond) {
		}
		t.pause()
		err := disturb(t)
		<-ended // it may give up, as long as it can be repeated

		t.turnLock.Lock()
		defer t.turnLock.Unlock()
		t.expectMigrated(target)
		t.expect("the migration of "+t.name+" can be aborted", func() error { return t.migrate("abort", "--accept-loss", t.name) })
		t.expect("the copy of "+t.name+" is removed", func() error {
			var list struct{ Streams []string }
			isCopy := func(name string) bool { return name == t.name || strings.HasPrefix(name, t.name+"_ASIDE_") }
			if err := target.api("STREAM.NAMES", nil, &list); err != nil || !slices.ContainsFunc(list.Streams, isCopy) {
				return err
			}
			return errors.New("it is still listed")
		})
		t.audit()
		return err
	}
}

// inTurn lets an operation on the whole server include one on its stream.
func inTurn(run func(turn) error) func(turn) error {
	return func(t turn) error {
		t.turnLock.Lock()
		defer t.turnLock.Unlock()
		return run(t)
	}
}

func (t turn) migrate(step string, options ...string) error {
	urls := func(account string) string {
		var all []string
		for _, s := range t.servers {
			all = append(all, fmt.Sprintf("nats://%s:%[1]s@%s", account, s.client))
		}
		return strings.Join(all, ",")
	}
	ctx, cancel := context.WithTimeout(t.ctx, 3**patience)
	defer cancel()
	arguments := []string{"migrate", step, "--from", urls(t.admin.account), "--to", urls(idleAccount), "--streams", t.name}
	command := t.command(ctx, "natrium", append(arguments, options...)...)
	output, err := command.CombinedOutput()
	t.note("  migrate %s of %s: %v\n%s", step, t.name, err, output)
	if err != nil {
		err = fmt.Errorf("%w: %s", err, output)
		if command.ProcessState.ExitCode() != 1 || trouble.Match(output) {
			t.require("run migrate "+step, err)
		}
	}
	return err
}

// expectMigrated takes a copy for a read of the stream, and audits it against the stream's history.
func (t turn) expectMigrated(target *client) {
	t.expect(t.name+" can be migrated", func() error {
		c := contents{period: fromNow()}
		before, err := t.info()
		if err != nil {
			return err
		}
		c.state = before.State.streamState
		// A restored stream may be older than its copy.
		if err = t.migrate("copy", "--accept-loss", t.name); err != nil {
			return err
		}
		if c.entries, err = target.getAll(t.name, c.state.Last); err != nil {
			return err
		}
		c.end = now()
		t.count("migrated", len(c.entries))
		if err = t.judge(func() error { return t.checkContents(c) }); err != nil && !isCluster() {
			t.fault("the migrated copy of %s: %v", t.name, err)
		}
		return err
	})
}

// getAll needs no direct gets, which a copy need not serve before the switch.
// A get in a cluster may cross a long link, so it reads several ranges at once. The last one has no end.
func (c *client) getAll(stream string, expectedLast int) ([]entry, error) {
	count := 1
	if isCluster() {
		count = 16
	}
	parts, problems, length := make([][]entry, count), make([]error, count), expectedLast/count+1
	var readers sync.WaitGroup
	for i := range count {
		last := (i + 1) * length
		if i == count-1 {
			last = math.MaxInt
		}
		readers.Go(func() { parts[i], problems[i] = c.getRange(stream, i*length+1, last) })
	}
	readers.Wait()
	return slices.Concat(parts...), cmp.Or(problems...)
}

func (c *client) getRange(stream string, next, last int) (entries []entry, err error) {
	for {
		var answer struct {
			Message struct {
				Seq        int
				Time       time.Time
				Subject    string
				Hdrs, Data []byte
			}
		}
		err = c.api("STREAM.MSG.GET."+stream, object{"seq": next, "next_by_subj": ">"}, &answer)
		if hasCode(err, codeNoMessage) || err == nil && answer.Message.Seq > last {
			return entries, nil
		}
		m, header := answer.Message, nats.Header{}
		if err == nil && len(m.Hdrs) > 0 {
			header, err = nats.DecodeHeadersMsg(m.Hdrs)
		}
		if err != nil {
			return nil, err
		}
		entries, next = append(entries, entry{m.Seq, m.Time, m.Subject, header, m.Data}), m.Seq+1
	}
}
