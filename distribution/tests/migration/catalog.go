package main

import (
	"fmt"
	"strings"
	"time"
)

// A kind describes a stream and its clients.
type kind struct {
	name     string
	settings object
	// inputs are the streams that it mirrors or sources. Without any, it has a publisher.
	inputs   []string
	percent  int // its share of -size
	shape    shape
	durables []durable
}

type durable struct {
	name     string
	habit    habit
	keys     []int // nil for all
	settings object
}

// A habit says how a consumer's workers behave.
type habit int

const (
	// steady workers acknowledge some messages only on redelivery.
	steady habit = iota
	// stuck workers leave some live messages unacknowledged at the origin, which holds the ack floor back.
	stuck
	// late workers start after the switch.
	late
)

const (
	keyCount        = 8
	objectsPercent  = 25
	duplicateWindow = 2 * time.Hour
)

// catalog lists each stream after its inputs.
func (r *run) catalog() []kind {
	interest, queue := object{"retention": "interest"}, object{"retention": "workqueue"}
	bucket := object{"max_msgs_per_subject": 3, "allow_rollup_hdrs": true, "deny_delete": true, "discard": "new",
		"allow_direct": true, "allow_msg_ttl": true}
	worker, backlog := durable{name: "worker"}, durable{name: "backlog", habit: late, keys: []int{2, 3, 4, 5, 6, 7}}
	ofFeed := interest
	if !r.originHas(14) { // it sources without a durable consumer, and can lose an interest stream's messages by itself
		ofFeed = nil
	}
	kinds := []kind{
		{name: "ORDERS", percent: 25, shape: oddHeaders, settings: object{"allow_direct": true, "metadata": object{"team": "café"}},
			durables: []durable{
				{name: "worker", keys: []int{0, 1}},
				{name: "stuck", habit: stuck, keys: []int{2}},
				{name: "pushed", keys: []int{3}, settings: object{"deliver_subject": "pushed"}},
				{name: "new", habit: late, settings: object{"deliver_policy": "new"}},
				{name: "paused", habit: late, keys: []int{4}, settings: object{"pause_until": "2099-01-01T00:00:00Z"}},
			}},
		{name: "MIRROR", inputs: []string{"ORDERS"}, settings: object{"mirror": object{"name": "ORDERS"}}},
		{name: "TRIMMED", percent: 2, shape: oddHeaders, settings: object{"first_seq": 1000, "compression": "s2"}},
		{name: "EVENTS", percent: 10, shape: oddHeaders, settings: with(interest, object{"allow_direct": true}),
			durables: []durable{{name: "stuck", habit: stuck}, backlog}},
		{name: "JOBS", percent: 10, shape: oddHeaders, settings: queue,
			durables: []durable{{name: "worker", keys: []int{0}}, {name: "stuck", habit: stuck, keys: []int{1}}, backlog}},
		{name: "INPUT", percent: 4},
		{name: "FEED", settings: ofFeed, durables: []durable{worker}},
		{name: "MERGED", inputs: []string{"INPUT", "FEED"}, durables: []durable{worker}},
		{name: "TASKS", inputs: []string{"INPUT"}, settings: queue, durables: []durable{worker}},
		{name: "KV_settings", shape: bucketWrites, settings: bucket},
		{name: "KV_sessions", shape: expiring(true), settings: bucket},
		{name: "KV_leases", shape: expiring(*liveMarkers),
			settings: with(bucket, object{"max_msgs_per_subject": 1, "subject_delete_marker_ttl": time.Hour})},
	}
	if r.originHas(12) {
		kinds = append(kinds, kind{name: "COUNTER", shape: increments, settings: object{"allow_msg_counter": true}})
	}
	ring := object{"max_msgs": 120}
	if *speedRounds == 0 && (*originServers > 1 || !*withFaults) { // memory is not backed up, and one replica dies with its server
		ring["storage"] = "memory"
	}
	return append(kinds, kind{name: "RING", settings: ring})
}

// originHas says whether the origin's version is at least 2.minor.
func (r *run) originHas(minor int) bool {
	var actual int
	checked(fmt.Sscanf(r.origin.ConnectedServerVersion(), "2.%d", &actual))
	return actual >= minor
}

func (k kind) isPublishedTo() bool { return k.inputs == nil }
func (k kind) isMirror() bool      { return k.settings["mirror"] != nil }
func (k kind) isConsumed() bool    { return k.settings["retention"] != nil }
func (k kind) isCounter() bool     { return k.settings["allow_msg_counter"] != nil }
func (k kind) hasMarkers() bool    { return k.settings["subject_delete_marker_ttl"] != nil }

func (k kind) subject(key any) string {
	return fmt.Sprint(strings.Replace(k.name, "KV_", "$KV.", 1), ".", key)
}

func (k kind) config() object {
	config := object{"name": k.name, "num_replicas": *originServers}
	if k.isPublishedTo() {
		config["subjects"], config["duplicate_window"] = []string{k.subject(">")}, duplicateWindow
	} else if !k.isMirror() {
		var sources []object
		for _, name := range k.inputs {
			sources = append(sources, object{"name": name})
		}
		// A short window, so that message IDs do not hide what is sourced twice.
		config["sources"], config["duplicate_window"] = sources, 100*time.Millisecond
	}
	return with(config, k.settings)
}
