package main

import (
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// A stored message as both sides must show it, and its time, which differs.
type stored struct {
	seq           int
	subject, body string
	time          time.Time
}

func (m stored) String() string { return fmt.Sprint(m.seq, " ", m.subject, " ", m.body) }

var addedHeaders = []string{"Nats-Stream", "Nats-Subject", "Nats-Sequence", "Nats-Time-Stamp", "Nats-Num-Pending", "Nats-Last-Sequence"}

func digest(header nats.Header, data []byte) string {
	text := fmt.Sprintf("%d:%08x", len(data), crc32.ChecksumIEEE(data))
	for _, key := range slices.Sorted(maps.Keys(header)) {
		if !slices.Contains(addedHeaders, key) {
			text += " " + key + "=" + header.Get(key)
		}
	}
	return text
}

func fromDirect(m *nats.Msg) stored {
	seq := checked(strconv.Atoi(m.Header.Get("Nats-Sequence")))
	at := checked(time.Parse(time.RFC3339Nano, m.Header.Get("Nats-Time-Stamp")))
	return stored{seq, m.Header.Get("Nats-Subject"), digest(m.Header, m.Data), at}
}

// list reads all messages of a stream. A failure ends the list with an entry of sequence 0.
func (c *side) list(name string) (all []stored) {
	for from := 1; ; from = all[len(all)-1].seq + 1 {
		got, end := c.collect("DIRECT.GET."+name, object{"seq": from, "batch": 4000, "max_bytes": 4 << 20}, 4001)
		for _, m := range got {
			all = append(all, fromDirect(m))
		}
		if status := end.Header.Get("Status"); status != "204" && status != "404" {
			return append(all, stored{subject: "status " + status})
		} else if len(got) == 0 {
			return all
		}
	}
}

func lines[T any](all []T) (texts []string) {
	for _, each := range all {
		texts = append(texts, fmt.Sprint(each))
	}
	return texts
}

func fromDelivery(m *nats.Msg) stored {
	return stored{seq: int(checked(m.Metadata()).Sequence.Stream), subject: m.Subject, body: digest(m.Header, m.Data)}
}

func matches(subject string, filters ...string) bool {
	tokens := strings.Split(subject, ".")
	return len(filters) == 0 || slices.ContainsFunc(filters, func(filter string) bool {
		parts := strings.Split(filter, ".")
		for i, part := range parts {
			if i >= len(tokens) || part != ">" && part != "*" && part != tokens[i] {
				return false
			}
		}
		return len(parts) == len(tokens) || parts[len(parts)-1] == ">"
	})
}

// choose gives the messages from a sequence on that match.
func choose(all []stored, from int, filters ...string) (some []stored) {
	for _, m := range all {
		if m.seq >= from && matches(m.subject, filters...) {
			some = append(some, m)
		}
	}
	return some
}
