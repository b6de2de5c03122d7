package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"time"

	"natrium.io/tests/web"
)

const inGap = "a gap"

// A lossyStream keeps one message of each subject. Nobody tells its readers of an operation: they have only their last ID.
// The historyLock guards its fields.
type lossyStream struct {
	site *site
	// acknowledged has the messages of each era by sequence. A message begins with its subject.
	acknowledged map[int64]map[int]string
	// told has what each reader got for a sequence, by the prefix of the subjects that it reads.
	told map[string]map[int]string
}

func newLossyStream(w *site) *lossyStream {
	return &lossyStream{w, map[int64]map[int]string{}, map[string]map[int]string{"": {}, "LOSSY.a.": {}}}
}

func (l *lossyStream) publisher(c *web.Client, name string, era int64) func() error {
	count, acknowledged := 0, map[int]string{}
	l.site.record(func() { l.acknowledged[era] = acknowledged })
	return func() error {
		count++
		subject := fmt.Sprintf("LOSSY.%c.overwritten", 'a'+count%2)
		if count%5 == 0 {
			subject = fmt.Sprintf("LOSSY.%c.%s-%d", 'a'+count%2, name, count)
		}
		data := fmt.Sprint(subject, " ", name, " ", count)
		answer, _, err := c.Do("POST", "streams/LOSSY/"+subject, nil, []byte(data))
		if err != nil {
			return err
		}
		var ack pubAck
		succeed(json.Unmarshal(answer, &ack))
		l.site.record(func() { acknowledged[ack.Seq] = data })
		return nil
	}
}

// startReaders starts readers that keep hanging up, for long enough to miss messages.
func (l *lossyStream) startReaders() (stop func()) {
	var tasks []task
	w := l.site
	for prefix, told := range l.told {
		c, reader := w.newClient(w.servers...), &web.Reader{Path: "streams/LOSSY"}
		if prefix != "" {
			reader.Path += "?filter=" + prefix + "*"
		}
		tasks = append(tasks, func(ctx context.Context) {
			for sleep(ctx, 300*time.Millisecond) {
				era, lastHeard, isNew := w.era.Load(), now(), reader.ID == ""
				err := reader.Read(ctx, c, func(e web.Event) bool {
					lastHeard = now()
					w.count("events-"+e.Kind, 1)
					w.record(func() {
						if isNew {
							// A reader without an ID asks for the first message. What had left before is no loss of that reader.
							remember(told, web.Event{Kind: "gap", First: 1, Last: max(e.First, reader.Sequence())})
						}
						remember(told, e)
					})
					isNew = false
					return rand.IntN(30) > 0
				})
				w.judgeError(err, era, lastHeard)
			}
		})
	}
	return inBackground(w.ctx, tasks...)
}

func remember(told map[int]string, e web.Event) {
	switch e.Kind {
	case "reset":
		clear(told)
	case "gap":
		for sequence := e.First; sequence <= e.Last; sequence++ {
			told[int(sequence)] = inGap
		}
	case "message":
		told[int(e.Seq)] = e.Data
	}
}

// audit expects each message at the readers. A gap will do only for one that may be overwritten.
func (l *lossyStream) audit() {
	w, messages := l.site, map[int]string{}
	if w.hasFailed() {
		return
	}
	w.record(func() { maps.Copy(messages, l.acknowledged[w.era.Load()]) })
	each(w.app.readAll("LOSSY"), func(e entry) { messages[e.sequence] = string(e.data) })
	for prefix, told := range l.told {
		w.expect("the reader of "+prefix+"> misses nothing unawares", func() error {
			return w.judge(func() error {
				for sequence, data := range messages {
					got := told[sequence]
					if strings.HasPrefix(data, prefix) && got != data && (got != inGap || !strings.Contains(data, "overwritten")) {
						return fmt.Errorf("it has %q for sequence %d, which is %q", got, sequence, data)
					}
				}
				return nil
			})
		})
	}
}
