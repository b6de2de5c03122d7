package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const chunkSize, smallBucket = 128 << 10, 200_000

// A blob is a name in an object bucket.
type blob struct {
	bucket, name, path string
	store              jetstream.ObjectStore // of the reference
	info               *jetstream.ObjectInfo // nil if there is no object
}

func (w *site) anyBlob() blob {
	b := blob{bucket: pick(w.run, "A", "A", "SMALL"), name: pick(w.run, "a", "dir/b c.txt", "日本語?+%")}
	b.path, b.store = "objects/"+b.bucket+"/"+url.PathEscape(b.name), checked(w.js.ObjectStore(interrupted, b.bucket))
	if info, err := b.store.GetInfo(interrupted, b.name); statusFor(err, 200) == 200 {
		b.info = info
	}
	return b
}

func (b blob) isLink() bool { return b.info != nil && b.info.Opts != nil && b.info.Opts.Link != nil }

// prepare gives a write its condition and its key, and returns the scope of that key.
func (w *site) prepare(b blob, method string, header http.Header) (id string, isMet bool) {
	tag, isCurrent := `"former"`, b.info != nil && !b.isLink() && !w.oneIn(3)
	if isCurrent {
		tag = w.request("HEAD", b.path, nil, nil, 200).Header.Get("ETag")
	}
	_, isMet = w.condition(header, b.info != nil, tag, isCurrent)
	if id = w.idempotencyKey(header, 2); id != "" {
		id = method + " " + b.name + " " + id
	}
	return id, isMet
}

func (w *site) putObject() {
	b := w.anyBlob()
	defer w.compareUnlessAborted("OBJ_" + b.bucket)
	m, header := w.content("", map[string][]int{"A": {0, 10, 5000, chunkSize, 2*chunkSize + 1}, "SMALL": {10, 5000, smallBucket + 1}}[b.bucket]...)
	if b.bucket == "SMALL" && len(m.Data) > smallBucket {
		w.request("PUT", b.path, header, m.Data, 507)
		return
	}
	done := w.lives["OBJ_"+b.bucket].done
	switch id, isMet := w.prepare(b, "PUT", header); {
	case done[id]:
		answer := w.request("PUT", b.path, header, m.Data, 200, 201)
		demand(bytes.Contains(answer.Content, []byte(`"duplicate":true`)), "a repeated upload gets %s", answer.Content)
	case !isMet:
		w.request("PUT", b.path, header, m.Data, 412)
	default:
		info := checked(b.store.Put(interrupted, jetstream.ObjectMeta{Name: b.name, Headers: m.Header}, bytes.NewReader(m.Data)))
		answer := w.request("PUT", b.path, header, m.Data, map[bool]int{true: 201, false: 200}[b.info == nil])
		show := func(data []byte) string {
			return decode(&nats.Msg{Data: data}, nil).show("bucket", "name", "size", "chunks", "digest", "duplicate")
		}
		demand(show(encode(info)) == show(answer.Content), "expected %s, seen %s", encode(info), answer.Content)
		back := checked(checked(w.candidateJS.ObjectStore(interrupted, b.bucket)).GetBytes(interrupted, b.name))
		demand(bytes.Equal(back, m.Data), "nats.go reads other bytes from %s", b.path)
		done[id] = id != ""
	}
}

func (w *site) deleteObject() {
	b, header, status := w.anyBlob(), http.Header{}, 204
	done := w.lives["OBJ_"+b.bucket].done
	switch id, isMet := w.prepare(b, "DELETE", header); {
	case done[id]:
	case !isMet:
		status = 412
	case b.info == nil:
		status = 404
	default:
		must(b.store.Delete(interrupted, b.name))
		done[id] = id != ""
	}
	w.request("DELETE", b.path, header, nil, status)
	w.compareStored("OBJ_" + b.bucket)
}

// addByClient stores what HTTP cannot: a link, or an object with small chunks.
func (w *site) addByClient() {
	b, target := w.anyBlob(), w.anyBlob()
	m, _ := w.content("", 5000)
	links := target.info != nil && !target.isLink() && target.path != b.path
	w.log("nats.go stores %s, as a link to %s: %v", b.path, target.path, links)
	w.onBoth(func(js jetstream.JetStream) {
		store := checked(js.ObjectStore(interrupted, b.bucket))
		meta := jetstream.ObjectMeta{Name: b.name, Headers: m.Header, Opts: &jetstream.ObjectMetaOptions{ChunkSize: 700}}
		checked(store.Put(interrupted, meta, bytes.NewReader(m.Data)))
		if links { // nats.go lets no link replace an object, even a deleted one, but it can rename one
			must(store.Delete(interrupted, b.name))
			checked(store.AddLink(interrupted, "link", target.info))
			must(store.UpdateMeta(interrupted, "link", jetstream.ObjectMeta{Name: b.name}))
		}
	})
	w.compareStored("OBJ_" + b.bucket)
}

func (w *site) readObject() {
	b := w.anyBlob()
	result, err := b.store.Get(interrupted, b.name)
	whole := w.request("GET", b.path, nil, nil, statusFor(err, 200))
	if err != nil {
		return
	}
	defer result.Close()
	want, tag := checked(io.ReadAll(result)), whole.Header.Get("ETag")
	demand(bytes.Equal(whole.Content, want), "%s has other bytes", b.path)
	demandHeaders(whole, checked(result.Info()).Headers)
	w.request("GET", b.path, http.Header{"If-None-Match": {tag}}, nil, 304)
	if len(want) > 0 {
		w.readRange(b.path, tag, want)
	}
}

func (w *site) readRange(path, tag string, all []byte) {
	size := len(all)
	first := pick(w.run, 0, w.Intn(size), w.Intn(size), 700%size, chunkSize%size, size-1, size)
	last := first + pick(w.run, 0, 699, w.Intn(size), size)
	asked := fmt.Sprint(first, "-", last)
	if w.oneIn(2) {
		asked, last = pick(w.run, fmt.Sprint(first, "-"), fmt.Sprint("-", size-first)), size
	}
	last = min(last, size-1)
	header, status, want, extent := http.Header{"Range": {"bytes=" + asked}}, 206, all[first:last+1], fmt.Sprintf("bytes %d-%d/%d", first, last, size)
	if first == size {
		status, extent = 416, ""
	}
	if w.oneIn(3) {
		header.Set("If-Range", tag)
	} else if w.oneIn(4) {
		header.Set("If-Range", pick(w.run, `"former"`, "W/"+tag))
		status, want, extent = 200, all, ""
	}
	got := w.request("GET", path, header, nil, status)
	demand(bytes.Equal(got.Content, want) && got.Header.Get("Content-Range") == extent, "%s of %s has other bytes: %v", asked, path, got.Header)
}

// describeObjects leaves out sequences and NUIDs, which differ. A chunk that no description names has a line of its own.
func describeObjects(messages []*nats.Msg) (all []string) {
	for _, m := range messages {
		subject := m.Header.Get("Nats-Subject")
		if strings.Contains(subject, ".C.") {
			all = append(all, "chunk "+digest(nil, m.Data))
			continue
		}
		var info jetstream.ObjectInfo
		must(json.Unmarshal(m.Data, &info))
		all = append(all, fmt.Sprintln(subject, info.Bucket, info.Size, info.Chunks, info.Digest, info.Deleted, string(encode(info.ObjectMeta))))
	}
	slices.Sort(all)
	return all
}
