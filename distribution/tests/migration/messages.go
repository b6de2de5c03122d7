package main

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
)

// A shape varies a plain message. Live messages must keep their ID, because they are retried.
type shape func(m *nats.Msg, p *publish)

const (
	shortTTL        = "3s"
	incrementHeader = "Nats-Incr"
	markerHeader    = "Nats-Marker-Reason"
)

// message gives the same for the same seed and publish.
func (p *publish) message() *nats.Msg {
	source := rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, p.stream.seed, p.id())))
	random := rand.New(source)
	m := nats.NewMsg(p.stream.subject(random.IntN(keyCount)))
	filler := make([]byte, random.IntN(2**messageSize))
	checked(source.Read(filler))
	m.Data = append([]byte(p.id()+" "), filler...)
	m.Header.Set(nats.MsgIdHdr, p.id())
	if p.stream.shape != nil {
		p.stream.shape(m, p)
	}
	return m
}

func oddHeaders(m *nats.Msg, p *publish) {
	switch p.number % 12 {
	case 0:
		m.Header["X-Twice"], m.Header["x-twice"] = []string{"b", "a"}, []string{"grüße: 世界"}
	case 1:
		m.Header["X-Empty"], m.Header["X-Long"] = []string{""}, []string{strings.Repeat("x", 500)}
	case 2: // as a republished message has them, and as a direct get adds them
		for _, name := range []string{nats.JSStream, nats.JSSubject, nats.JSSequence, nats.JSTimeStamp, nats.JSLastSequence} {
			m.Header.Set(name, "7")
		}
	case 3:
		m.Header.Set(nats.ExpectedStreamHdr, p.stream.name)
	case 4:
		m.Data = nil
	case 5:
		m.Header.Set("Status", "404")
	case 6, 7, 8:
		if !p.isLive {
			m.Header = nil
		}
	}
}

func bucketWrites(m *nats.Msg, p *publish) {
	m.Subject += fmt.Sprint(".", p.number%11)
	switch p.number % 10 {
	case 0:
		m.Data, m.Header["KV-Operation"] = nil, []string{"DEL"}
	case 1:
		m.Data, m.Header["KV-Operation"] = nil, []string{"PURGE"}
		m.Header.Set(nats.MsgRollup, nats.MsgRollupSubject)
	case 2:
		m.Header.Set(nats.MsgTTLHdr, "2h")
	case 3:
		if !p.isLive {
			m.Subject, m.Header = p.stream.subject(p.id()), nats.Header{nats.ExpectedLastSubjSeqHdr: {"0"}}
		}
	}
}

func expiring(alsoLive bool) shape {
	return func(m *nats.Msg, p *publish) {
		m.Subject = p.stream.subject(p.number)
		if ttl := []string{shortTTL, "2h", "never"}[p.number%3]; ttl != shortTTL || alsoLive || !p.isLive {
			m.Header.Set(nats.MsgTTLHdr, ttl)
		}
	}
}

func increments(m *nats.Msg, p *publish) {
	m.Data = nil
	m.Header.Set(incrementHeader, fmt.Sprintf("%+d", p.increment()))
}

func (p *publish) increment() int { return 2*(p.number%20) - 9 }

type digest = [sha256.Size]byte

// contentOf covers what no server may change, not even in a mirror or source.
func contentOf(m *nats.Msg) digest {
	own, data := nats.Header{}, m.Data
	for name, values := range m.Header {
		if !strings.HasPrefix(name, "Nats-") {
			own[name] = values
		}
	}
	if increment := m.Header.Get(incrementHeader); increment != "" {
		data = []byte(increment)
	}
	return sha256.Sum256(append(fmt.Append(nil, m.Subject, own), data...))
}

// identify finds the publish that a message of the stream came from, or nil.
func (s *stream) identify(m *nats.Msg) *publish {
	id := m.Header.Get(nats.MsgIdHdr)
	if id == "" {
		prefix, _, _ := bytes.Cut(m.Data, []byte(" "))
		id = string(prefix)
	}
	name, digits, _ := strings.Cut(id, "-")
	number, err := strconv.ParseUint(digits, 10, 31)
	for _, feeder := range s.feeders {
		if err == nil && feeder.name == name && int(number) < len(feeder.publishes) {
			return feeder.publishes[number]
		}
	}
	return nil
}
