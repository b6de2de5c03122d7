package main

import (
	"math/rand/v2"
	"slices"
	"time"
)

// An operation leaves its stream configured as it found it. It returns the server's refusal, which is no fault.
type operation struct {
	name   string
	weight int // its share of a mix
	scope  scope
	suits  func(kind) bool // nil for all streams
	run    func(turn) error
}

type scope int

const (
	oneStream scope = iota
	// wholeServer operations run one at a time, and beside the operations on streams.
	wholeServer
)

// wholeServerTurns is how many turns such an operation counts for, because it takes seconds.
const wholeServerTurns = 10

// operationCounts sums up all rounds. The historyLock of the current one guards it.
var operationCounts = map[string]int{}

func availableOperations() []operation {
	isAway := func(k kind) bool { return k.tenant == away }
	isNoWorkQueue := func(k kind) bool { return !k.isWorkQueue() }
	all := []operation{
		{"plugin", 2, wholeServer, nil, turn.reloadPlugin},
		{"plugin-failure", 1, wholeServer, nil, turn.failPlugin},
		{"files-vanish", 1, wholeServer, nil, turn.hidePlugins},
		{"store-vanishes", 1, wholeServer, nil, turn.unmountStore},
		{"delete", 20, oneStream, nil, turn.deleteStream},
		{"purge", 40, oneStream, nil, turn.purge},
		{"seal", 6, oneStream, kind.isPublishedTo, turn.seal},
		{"subjects", 10, oneStream, kind.isPublishedTo, turn.narrowSubjects},
		{"subjects-overlap", 10, oneStream, kind.isPublishedTo, turn.overlapSubjects},
		{"source-edit", 10, oneStream, func(k kind) bool { return k.role == source }, turn.editSource},
		{"limits", 15, oneStream, nil, turn.lowerLimits},
		{"features", 10, oneStream, nil, turn.switchFeatures},
		{"retention", 10, oneStream, isNoWorkQueue, turn.switchRetention},
		{"message-delete", 10, oneStream, nil, func(t turn) error { return t.deleteMessage(object{"no_erase": true}) }},
		{"message-erase", 6, oneStream, nil, func(t turn) error { return t.deleteMessage(object{}) }},
		{"collide", 10, oneStream, nil, turn.collide},
		{"consumer-delete", 15, oneStream, kind.hasConsumers, turn.deleteConsumer},
		{"consumer-pause", 6, oneStream, kind.hasConsumers, turn.pauseConsumer},
		{"consumer-reset", 6, oneStream, kind.hasConsumers, turn.resetConsumer},
		{"consumer-filter", 10, oneStream, kind.hasConsumers, turn.filterConsumer},
		{"consumer-update", 6, oneStream, kind.hasConsumers, turn.updateConsumer},
		{"disconnect", 6, oneStream, kind.hasConsumers, turn.disconnect},
		{"backup", 6, oneStream, nil, turn.abandonBackup},
		{"restore", 15, oneStream, nil, turn.restore},
		{"archive-takeover", 6, oneStream, kind.hasArchive, turn.takeArchiveOver},
		{"archive-rename", 6, oneStream, kind.hasArchive, turn.renameArchive},
		{"mqtt-session", 6, oneStream, kind.feedsMQTT, turn.resumeSession},
		{"mqtt-streams", 4, oneStream, kind.feedsMQTT, turn.changeMQTTStream},
		{"account", 2, wholeServer, isAway, turn.removeAccount},
		{"account-jetstream", 2, wholeServer, isAway, turn.disableJetStream},
		{"crash", 1, wholeServer, nil, turn.crash},
		{"sliced-delete", 1, wholeServer, nil, sliced(nil)},
		{"sliced-plugin", 1, wholeServer, nil, sliced(turn.reloadPlugin)},
		{"sliced-crash", 1, wholeServer, nil, sliced(turn.crash)},
		{"freeze", 1, wholeServer, nil, turn.freeze},
		{"clock-step", 3, wholeServer, nil, turn.stepClocks},
		{"migrate-delete", 1, wholeServer, kind.isPublishedTo, migrating(inTurn(turn.deleteStream))},
		{"migrate-restore", 1, wholeServer, kind.isPublishedTo, migrating(inTurn(turn.restore))},
		{"migrate-plugin", 1, wholeServer, kind.isPublishedTo, migrating(turn.reloadPlugin)},
	}
	if !isCluster() {
		all = append(all, operation{"bad-block", 1, wholeServer, nil, turn.spoilBlock})
	}
	if !isSupercluster() {
		all = append(all, []operation{
			{"declared-differs", 1, wholeServer, kind.isPublishedTo, holdingStream(turn.declareOtherwise)},
			{"declared-delete", 2, wholeServer, kind.isPublishedTo, holdingStream(turn.deleteDeclared)},
			{"declared-plugin", 1, wholeServer, kind.isPublishedTo, holdingStream(turn.deleteDeclaredBeforePlugin)},
			{"declared-restore", 2, wholeServer, kind.isPublishedTo, holdingStream(turn.restoreDeclared)},
		}...)
	}
	if isCluster() {
		all = append(all, []operation{
			{"replicas", 10, oneStream, nil, turn.scale},
			{"move", 6, oneStream, nil, turn.move},
			{"peer-remove", 6, oneStream, nil, turn.removePeer},
			{"meta-stepdown", 3, wholeServer, nil, turn.stepDownMeta},
		}...)
	}
	if *replicas > 1 {
		all = append(all, []operation{
			{"stepdown", 15, oneStream, nil, turn.stepDown},
			{"server-remove", 1, wholeServer, nil, turn.replaceServer},
		}...)
	}
	if isCluster() && *replicas == 1 && !isSupercluster() { // so that a server is free to take over
		all = append(all, operation{"balance", 2, wholeServer, nil, turn.balance})
	}
	if *replicas > 1 && !isSupercluster() {
		all = append(all, operation{"old-disk", 1, wholeServer, nil, turn.returnOldDisk})
	}
	if isSupercluster() {
		all = append(all, []operation{
			{"move-cluster", 30, oneStream, nil, turn.moveBetweenClusters},
			{"gateway-cut", 6, wholeServer, nil, turn.cutGateway},
			{"server-return", 3, wholeServer, nil, turn.returnRemovedServer},
		}...)
	}
	if hasLargeMessages() && !isCluster() {
		all = append(all, []operation{
			{"flood-delete", 1, wholeServer, nil, flooding(nil)},
			{"flood-plugin", 1, wholeServer, nil, flooding(turn.reloadPlugin)},
		}...)
	}
	if hasLargeMessages() {
		return append(withoutRestarts(all), operation{"plugin-leaf", 2, wholeServer, nil, func(t turn) error { return t.reloadPluginOf(t.leaf) }})
	}
	return all
}

func (o operation) targets(chosen []string) (names []string) {
	for _, k := range catalog() {
		if k.isLinked && o.scope == wholeServer { // these expect the stream and its copy on one server
			continue
		}
		if slices.Contains(chosen, k.name) && (o.suits == nil || o.suits(k)) {
			names = append(names, k.name)
		}
	}
	return names
}

// A turn is one operation on one stream.
type turn struct {
	*stream
	choices *rand.Rand
	// duringUpload, if set, runs in the middle of a restore.
	duringUpload func()
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func (t turn) pauseLength() time.Duration {
	return pick[time.Duration](t.choices, 0, 0, 20, 200) * time.Millisecond
}

func (t turn) pause() { sleep(t.ctx, t.pauseLength()) }

// operate does random operations. Each turn has its own generator, so that answers do not change later choices.
func (r *round) operate(operator uint64) {
	random := rand.New(rand.NewPCG(r.plan.seed, operator))
	var lots []operation
	for _, o := range r.plan.operations {
		lots = append(lots, slices.Repeat([]operation{o}, o.weight)...)
	}
	begin := now()
	goesOn := func(left int) bool { return begin.age() < *largeFor || !hasLargeMessages() && left > 0 }
	for left := *turnCount; goesOn(left) && sleep(r.ctx, time.Duration(random.IntN(40))*time.Millisecond); left-- {
		o := pick(random, lots...)
		target := r.streamNamed(pick(random, o.targets(r.plan.streams)...))
		turn{stream: target, choices: rand.New(rand.NewPCG(random.Uint64(), 0))}.take(o)
		if o.scope == wholeServer {
			left -= wholeServerTurns - 1
		}
	}
}

func (t turn) take(o operation) {
	lock, title := t.turnLock, o.name+" of "+t.name
	if o.scope == wholeServer {
		lock, title = &t.serverLock, o.name
	}
	lock.Lock()
	defer lock.Unlock()
	if t.hasFailed() {
		return
	}
	t.note("%s begins", title)
	err := o.run(t)
	t.note("%s ends: %v", title, err)
	if err == nil {
		t.count("operations", 1)
		t.record(func() { operationCounts[o.name]++ })
	} else {
		t.count("operations-refused", 1)
	}
	if o.scope == oneStream { // at once, because the next operation may explain any loss
		t.audit()
	}
}
