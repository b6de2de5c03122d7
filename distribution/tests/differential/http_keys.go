package main

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

var histories = map[string]int64{"ONE": 1, "MANY": 3, "ORIGIN": 1}

func (w *site) createMirror() {
	origin := &jetstream.StreamSource{Name: "KV_ORIGIN"}
	if *fromLeaf {
		origin.Domain = "hub"
	}
	// Without mirror_direct, which would let it answer for its origin with older values.
	config := jetstream.StreamConfig{Name: "KV_MIRROR", Mirror: origin, MaxMsgsPerSubject: 1, AllowDirect: true, AllowRollup: true}
	checked(checked(jetstream.New(w.subscriber, jetstream.WithDefaultTimeout(timeout))).CreateStream(interrupted, config))
	w.lives["KV_MIRROR"] = &life{marks: map[uint64]string{}}
}

// A key as the reference has it.
type key struct {
	bucket, name, path string
	tags               *life // of the bucket in the path
	exists             bool
	last               jetstream.RawStreamMsg // may be a deletion
}

func (w *site) anyKey() key {
	k := key{bucket: pick(w.run, "ONE", "MANY", "ORIGIN"), name: pick(w.run, "a", "a", "b.c", "d/e=")}
	through := k.bucket
	if k.bucket == "ORIGIN" && !w.oneIn(4) {
		through = "MIRROR"
		last := w.reference.state("KV_ORIGIN").num("last_seq")
		demand(await(func() bool { return (&side{Conn: w.subscriber}).state("KV_MIRROR").num("last_seq") == last }), "the mirror lags")
	}
	k.path, k.tags = "kv/"+through+"/"+k.name, w.lives["KV_"+through]
	_, err := checked(w.js.KeyValue(interrupted, k.bucket)).Get(interrupted, k.name)
	k.exists = statusFor(err, 200) == 200
	last, err := checked(w.js.Stream(interrupted, "KV_"+k.bucket)).GetLastMsgForSubject(interrupted, k.subject())
	if !errors.Is(err, jetstream.ErrMsgNotFound) {
		k.last = *checked(last, err)
	}
	return k
}

func (k key) subject() string { return "$KV." + k.bucket + "." + k.name }

// anyTag gives the current ETag, that of another revision, or that of the same revision in a former bucket.
func (w *site) anyTag(k key) (tag string, isCurrent bool) {
	mark, former := k.tags.marks[k.last.Sequence], k.tags.formerMarks[k.last.Sequence]
	switch {
	case !k.exists || w.oneIn(4):
		return fmt.Sprintf(`"%d%s"`, k.last.Sequence+1, mark), false
	case former != "" && w.oneIn(2):
		return fmt.Sprintf(`"%d%s"`, k.last.Sequence, former), false
	}
	return fmt.Sprintf(`"%d%s"`, k.last.Sequence, pick(w.run, "", mark, mark)), true
}

// condition gives half of the writes one.
func (w *site) condition(header http.Header, exists bool, tag string, isCurrent bool) (isSet, isMet bool) {
	switch w.Intn(8) {
	case 0:
		header.Set("If-None-Match", "*")
		return true, !exists
	case 1:
		header.Set("If-Match", "*")
		return true, exists
	case 2, 3:
		header.Set("If-Match", pick(w.run, "", "", `"999999", `)+tag)
		return true, isCurrent
	}
	return false, true
}

func (w *site) writeKey() {
	k, method, success := w.anyKey(), "PUT", 200
	defer w.compareUnlessAborted("KV_" + k.bucket)
	m, header := w.content(k.subject(), 0, 10, 500)
	if w.oneIn(4) {
		method, success, header, m.Data, m.Header = "DELETE", 204, http.Header{}, nil, nats.Header{"KV-Operation": {"DEL"}}
	}
	tag, isCurrent := w.anyTag(k)
	isConditional, isMet := w.condition(header, k.exists, tag, isCurrent)
	if isConditional && isMet {
		m.Header.Set(nats.ExpectedLastSubjSeqHdr, fmt.Sprint(k.last.Sequence))
	}
	done := w.lives["KV_"+k.bucket].done
	if id := w.idempotencyKey(header, 2); id != "" {
		m.Header.Set(nats.MsgIdHdr, method+" "+k.name+" "+id)
	} else if method == "PUT" && isMet && w.oneIn(2) {
		ttl, former := pick(w.run, "1h", "2h"), k.last.Header.Get(nats.MsgTTLHdr)
		header.Set(nats.MsgTTLHdr, ttl)
		m.Header.Set(nats.MsgTTLHdr, ttl)
		if histories[k.bucket] > 1 {
			if k.exists && (former == "" || former > ttl) {
				w.request(method, k.path, header, m.Data, 400)
				return
			}
			m.Header.Set(nats.ExpectedLastSubjSeqHdr, fmt.Sprint(k.last.Sequence)) // as in Create of nats.go
		}
	} else if method == "PUT" && isMet && w.oneIn(4) {
		m.Data = make([]byte, 3000)
	}
	id := m.Header.Get(nats.MsgIdHdr)
	if !isMet && !done[id] {
		w.request(method, k.path, header, m.Data, 412)
		return
	}
	want, err := w.js.PublishMsg(interrupted, m)
	answer := w.request(method, k.path, header, m.Data, statusFor(err, success))
	if done[id] = id != ""; err == nil && method == "PUT" {
		got := decode(&nats.Msg{Data: answer.Content}, nil)
		demand(got.num("revision") == int(want.Sequence) && (got["duplicate"] == true) == want.Duplicate, "expected %+v, seen %v", *want, got)
		if tag := strings.Trim(answer.Header.Get("ETag"), `"`); tag != fmt.Sprint(want.Sequence, "-0") {
			w.learn(k.tags, tag, want.Sequence)
		} else {
			// The mark that matches nothing is right only for an entry that is gone.
			_, err := checked(w.js.Stream(interrupted, "KV_"+k.bucket)).GetMsg(interrupted, want.Sequence)
			demand(errors.Is(err, jetstream.ErrMsgNotFound), "revision %d has the ETag %s, but is still there: %v", want.Sequence, tag, err)
		}
	}
}

// compareUnlessAborted is deferred by a write with several outcomes.
func (w *site) compareUnlessAborted(name string) {
	if cause := recover(); cause != nil {
		panic(cause)
	}
	w.compareStored(name)
}

func (w *site) readKey() {
	k, header, status := w.anyKey(), http.Header{}, 200
	if tag, isCurrent := w.anyTag(k); !k.exists {
		status = 404
	} else if w.oneIn(2) {
		// A plain revision may be that of a former bucket.
		if header.Set("If-None-Match", tag); isCurrent && (!w.hasUniqueIDs || strings.Contains(tag, "-")) {
			status = 304
		}
	}
	if answer := w.request("GET", k.path, header, nil, status); status == 200 {
		demand(bytes.Equal(answer.Content, k.last.Data), "%s is %.60q, not %.60q", k.path, answer.Content, k.last.Data)
		demandHeaders(answer, k.last.Header)
		w.learn(k.tags, strings.Trim(answer.Header.Get("ETag"), `"`), k.last.Sequence)
	}
}

func (w *site) purgeKey() {
	k := w.anyKey()
	w.log("purge %s", k.subject())
	w.onBoth(func(js jetstream.JetStream) {
		must(checked(js.KeyValue(interrupted, k.bucket)).Purge(interrupted, k.name))
	})
	w.request("GET", "kv/"+k.bucket+"/"+k.name, nil, nil, 404)
}
