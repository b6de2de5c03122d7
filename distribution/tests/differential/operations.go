package main

import (
	"slices"
	"strings"
)

type operation struct {
	name   string
	weight int // how often it occurs in one pass through the deck
	apply  func(*run, *stream)
}

var operations = []operation{
	{"publish", 50, (*run).publishFew},
	{"burst", 15, (*run).publishMany},
	{"atomic", 15, (*run).publishBatch},
	{"delete", 20, (*run).deleteSome},
	{"purge", 14, (*run).purge},
	{"update", 8, (*run).update},
	{"bucket", 18, (*run).useBucket},
	{"replace", 1, (*run).replace},

	{"info", 18, (*run).info},
	{"get", 45, (*run).get},
	{"batch-get", 28, (*run).batchGet},
	{"multi-last", 20, (*run).multiLast},
	{"compare", 3, (*run).compareAll},

	{"consumer", 18, (*run).createConsumer},
	{"fetch", 45, (*run).fetch},
	{"ack", 28, (*run).acknowledge},
	{"pending", 18, (*run).consumerInfo},
	{"redelivery", 3, (*run).redeliver},

	{"ttl", 1, (*run).expireByTTL},
	{"max-age", 1, (*run).expireByAge},
	{"markers", 1, (*run).expireWithMarkers},

	{"backup", 1, (*run).backup},
	{"mirror", 1, (*run).mirror},
	{"sources", 1, (*run).source},
	{"schedules", 1, (*run).combineFeatures},

	{"busy", 4, (*run).readWhileWriting},
	{"overlap", 4, (*run).overlap},
	{"seal", 12, (*run).seal},
	{"upload", 2, (*run).upload},
	{"quiet", 1, (*run).quiet},

	{"restart", 3, (*run).interrupt},
	{"step-down", 3, (*run).stepDown},
	{"lag", 1, (*run).lagFollower},
	{"wipe", 1, (*run).wipeFollower},
	{"overload", 1, (*run).overload},
	{"full-disk", 1, (*run).fillDisk},
}

// damageOperation runs once, at the end of a seed, because the sides may differ afterwards.
const damageOperation = "damage"

func operationNames() (names []string) {
	for _, op := range operations {
		names = append(names, op.name)
	}
	return append(names, damageOperation)
}

func isEnabled(name string) bool {
	listed := func(list string) bool { return slices.Contains(strings.Split(list, ","), name) }
	return (*only == "" || listed(*only)) && !listed(*skip)
}

// operationDeck has each operation as often as its weight. Dealing from it lets a short run reach the rare ones too.
func operationDeck() (deck []operation) {
	for _, op := range operations {
		if isEnabled(op.name) {
			deck = append(deck, slices.Repeat([]operation{op}, op.weight)...)
		}
	}
	return deck
}
