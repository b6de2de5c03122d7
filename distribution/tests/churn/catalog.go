package main

import "time"

// A kind describes one of the streams of a round.
type kind struct {
	name       string
	tenant     tenant
	role       role
	originName string
	settings   object
	bursts     []burst
	durables   []string
	// Only with -large.
	isLinked, isAtLeaf bool
}

// A tenant is one of a round's accounts.
type tenant int

const (
	home tenant = iota
	neighbor
	// away is the account that reloads take away.
	away
)

type role int

const (
	// An ordinary stream gets publishes and operations.
	ordinary role = iota
	// A bystander gets no operations.
	bystander
	// A large stream is filled before messages are removed, so that the server works in batches.
	large
	// The messages of a commands stream go to an MQTT session.
	commands
	mirror
	source
	deadLetters
)

// The consumers' names also select their settings.
const (
	plainConsumer      = "plain"
	keyedConsumer      = "keyed"
	deadLetterConsumer = "dead"
)

const (
	bucketHistory   = 3
	shortLife       = time.Second
	duplicateWindow = time.Hour
	shortWindow     = 100 * time.Millisecond
)

// catalog lists each origin before the stream that copies from it.
func catalog() []kind {
	batches := object{"allow_atomic": true, "allow_batched": true}
	simple := []burst{acknowledged, unacknowledged, withIDs}
	varied := []burst{acknowledged, unacknowledged, withIDs, atomicBatch, fastBatch}
	one, two := []string{plainConsumer}, []string{plainConsumer, keyedConsumer}
	all := []kind{
		{name: "FILE", settings: batches, bursts: varied, durables: two},
		{name: "MIRROR", role: mirror, originName: "FILE"},
		{name: "MEMORY", settings: with(batches, object{"storage": "memory"}), bursts: varied, durables: one},
		{name: "SOURCE", role: source, originName: "MEMORY"},
		{name: "INTEREST", settings: with(batches, object{"retention": "interest"}), bursts: varied, durables: two},
		{name: "SOLE", settings: object{"retention": "interest"}, bursts: simple, durables: one},
		{name: "QUEUE", settings: object{"retention": "workqueue"}, bursts: simple, durables: []string{deadLetterConsumer}},
		{name: "DEAD", role: deadLetters, originName: "QUEUE"},
		{name: "OUTBOX", settings: object{"retention": "workqueue"}, bursts: simple},
		{name: "FORWARD", role: source, originName: "OUTBOX"},
		{name: "BUCKET", bursts: []burst{acknowledged, guarded, rollup}, durables: one,
			settings: object{"max_msgs_per_subject": bucketHistory, "allow_rollup_hdrs": true, "discard": "new"}},
		{name: "GUARDED", bursts: []burst{guarded}},
		{name: "COUNTER", settings: object{"allow_msg_counter": true}, bursts: []burst{increments}},
		{name: "EXPIRY", bursts: []burst{expiring}, settings: object{"max_age": shortLife, "duplicate_window": shortLife,
			"allow_msg_ttl": true, "subject_delete_marker_ttl": shortLife, "allow_rollup_hdrs": true, "compression": "s2"}},
		{name: "SCHEDULE", settings: object{"allow_msg_schedules": true, "allow_rollup_hdrs": true},
			bursts: []burst{acknowledged, scheduled}},
		{name: "ARCHIVE", settings: archivedIn(archiveName), bursts: []burst{bulky, withIDs}, durables: one},
		{name: "LARGE", role: large, settings: object{"compression": "s2"}, bursts: simple},
		{name: "COMMANDS", role: commands, bursts: []burst{acknowledged}},
		{name: "AWAY", tenant: away, settings: batches, bursts: varied, durables: one},
		{name: "AWAY_MEMORY", tenant: away, settings: object{"storage": "memory", "retention": "workqueue"},
			bursts: simple, durables: one},
		{name: "BYSTANDER", tenant: neighbor, role: bystander, settings: object{"compression": "s2"}, bursts: simple, durables: one},
	}
	if hasLargeMessages() {
		return append(all, linkedKinds()...)
	}
	return all
}

func targetNames() (names []string) {
	for _, k := range catalog() {
		if k.role != bystander {
			names = append(names, k.name)
		}
	}
	return names
}

func (k kind) isPublishedTo() bool { return k.originName == "" }
func (k kind) hasConsumers() bool  { return len(k.durables) > 0 }
func (k kind) isInMemory() bool    { return k.settings["storage"] == "memory" }
func (k kind) isInterest() bool    { return k.settings["retention"] == "interest" }
func (k kind) isWorkQueue() bool   { return k.settings["retention"] == "workqueue" }
func (k kind) isBucket() bool      { return k.settings["max_msgs_per_subject"] != nil }
func (k kind) isCounter() bool     { return k.settings["allow_msg_counter"] == true }
func (k kind) hasArchive() bool    { return k.settings["metadata"] != nil }
func (k kind) feedsMQTT() bool     { return k.role == commands }

// hasSoleInterest says whether one consumer decides what the stream keeps.
func (k kind) hasSoleInterest() bool { return k.isInterest() && len(k.durables) == 1 }

func (k kind) config() object {
	config := with(object{
		"name": k.name, "num_replicas": *replicas, "allow_direct": true, "duplicate_window": duplicateWindow,
	}, k.settings)
	if isSupercluster() {
		config["placement"] = object{"cluster": east}
	}
	origin := object{"name": k.originName}
	if k.isLinked {
		origin["external"] = object{"api": "$JS." + domainAt(!k.isAtLeaf) + ".API"}
	}
	switch k.role {
	case mirror: // with a filter, it answers no direct gets for its origin
		config["mirror"] = with(origin, object{"filter_subject": k.originName + ".k.*"})
	case source:
		config["sources"] = []object{origin}
	default:
		config["subjects"] = []string{k.name + ".>"}
	}
	return config
}

func consumerConfig(name string) object {
	config := object{"durable_name": name, "ack_policy": "explicit", "ack_wait": time.Second}
	switch name {
	case keyedConsumer:
		config["metadata"] = object{"natrium.order_by": "token:3"}
	case deadLetterConsumer:
		config["metadata"] = object{"natrium.dead_letter": "DEAD"}
	}
	return config
}
