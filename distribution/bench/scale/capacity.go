package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"syscall"

	"github.com/nats-io/nats.go/jetstream"
	"natrium.io/tests/rig"
)

// capacity only fills a bucket and restarts, so it suits sizes at which a listing takes too long.
func capacity(r *run) {
	var monitor string
	ports := must(rig.ReservePorts())
	defer ports.Close()
	check(ports.Assign(&monitor))
	r.blocks = fmt.Sprintf("http: %q\n", monitor)
	r.start()
	must(r.js.CreateKeyValue(r.ctx, jetstream.KeyValueConfig{Bucket: "B"}))
	n := r.fill("KV_B", scaled(500_000), put)
	r.noteHeap("fill", monitor)
	r.noteMB("disk", r.disk())
	r.restart("restart", syscall.SIGTERM, "KV_B")
	r.noteHeap("restart", monitor)
	bucket := must(r.js.KeyValue(r.ctx, "B"))
	r.beside("get1000", func() {
		for i := range 1000 {
			nth := (n - 1) * i / 999
			expect("revision", int(must(bucket.Get(r.ctx, key(nth))).Revision()), nth+1)
		}
	})
}

// noteHeap notes the Java heap with its garbage, and what JetStream counts against its limit.
func (r *run) noteHeap(name, monitor string) {
	var varz struct {
		Resources struct {
			Memory struct {
				Used int `json:"heap_used"`
			}
		}
		Counted struct{ Used, Limit int } `json:"jetstream_heap"`
	}
	response := must((&http.Client{Timeout: patience}).Get("http://" + monitor + "/varz"))
	defer response.Body.Close()
	check(json.NewDecoder(response.Body).Decode(&varz))
	r.noteMB(name+"_heap", varz.Resources.Memory.Used)
	r.noteMB(name+"_counted", varz.Counted.Used)
	r.noteMB(name+"_limit", varz.Counted.Limit)
}
