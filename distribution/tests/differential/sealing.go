package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"natrium.io/tests/rig"
)

const (
	storeShards = 8 // so many make the segments and caches of each small
	segmentSize = (16 << 20) / storeShards
)

// usedShards is the number of shards that get new streams, at most.
var usedShards = rig.FileShards(3)

// prepareShards makes the directories of the shards, all of which a start then opens.
func (n *node) prepareShards() {
	for shard := 1; shard < storeShards; shard++ {
		must(os.MkdirAll(filepath.Join(n.store(), "jetstream", "natrium", fmt.Sprint("shard-", shard)), 0o755))
	}
}

func ballastNames() (names []string) {
	for shard := range usedShards {
		names = append(names, fmt.Sprint("BALLAST", shard))
	}
	return names
}

// createBallast gives each shard of the candidate a stream whose traffic pushes the others out of the log.
func (r *run) createBallast() {
	for _, name := range ballastNames() {
		var problem string
		if !await(func() bool { // a new cluster may not know all its servers yet
			problem = r.candidate.api("STREAM.CREATE."+name, object{"name": name, "max_msgs": 1, "num_replicas": *servers}).show()
			return problem == ""
		}) {
			panic("cannot create " + name + ": " + problem)
		}
	}
}

// writeBallast stores messages in each shard, and waits for their PubAcks.
func (r *run) writeBallast(count, size int) {
	for _, name := range ballastNames() {
		all := slices.Repeat([]*nats.Msg{{Subject: name, Data: make([]byte, size)}}, count)
		r.expect(&stream{name: name}, "ballast", make([]string, count), r.candidate.answers(all))
	}
}

// seal fills two segments of each shard. The sealing then races with the next operations.
func (r *run) seal(*stream) {
	r.log("ballast")
	for range 6 { // all at once would be more than a small heap lets wait
		r.writeBallast(3, segmentSize/8)
	}
	r.noteChunks()
}

// upload fills two segments with the messages of one stream, so that they are adopted.
func (r *run) upload(*stream) {
	s := r.streamOfKind("plain")
	if s == nil {
		return
	}
	s.config["compression"] = "none"
	if metadata, ok := s.config["metadata"].(object); ok {
		delete(metadata, "natrium.compression")
	}
	r.configure(s)
	size := pick(r, 2_000, 20_000, 200_000)
	for range 7 {
		r.publish(s, r.messages(s, segmentSize/3/size, func(_ *stream, m *nats.Msg, _ int) {
			m.Data = make([]byte, size/2+r.Intn(size))
			checked(r.Read(m.Data))
		}))
	}
	r.seal(s)
}

// quiet waits for the sealing that the candidate does after three seconds without a write.
func (r *run) quiet(*stream) {
	r.log("quiet")
	time.Sleep(3600 * time.Millisecond)
	r.noteChunks()
}

func (n *node) chunkFiles() []string {
	root := filepath.Join(n.store(), "jetstream", "natrium")
	return append(checked(filepath.Glob(root+"/chunks/*")), checked(filepath.Glob(root+"/shard-?/chunks/*"))...)
}

// noteChunks records the chunk files, as proof that messages are sealed and compacted.
func (r *run) noteChunks() {
	for _, file := range r.nodes[0].chunkFiles() {
		if !r.chunks[file] && filepath.Ext(file) != ".chunk" {
			r.counts["adopted_segments"]++
		}
		r.chunks[file] = true
	}
}
