package main

import (
	"slices"

	"github.com/nats-io/nats.go"
)

const senderHeader = "Natrium-Sender"

// senderRule covers the idle account, and has the server look for false senders in all others.
const senderRule = "verified_sender: [{account: " + idleAccount + `, subjects: "verified.>"}]` + "\n"

// forgeSenders returns a step that claims a false sender, on a subject that gets the true one and on another.
// No restart or reload may let the false one through, or lose the true one.
func (r *round) forgeSenders() func() {
	forger, reader := r.connect(r.anyServer(), idleAccount), r.connect(r.anyServer(), idleAccount)
	if forger == nil || reader == nil {
		return func() {}
	}
	senders := map[string][]string{"verified.claim": {idleAccount}, "unverified.claim": nil}
	_, err := reader.Subscribe("*.claim", func(message *nats.Msg) {
		if found := message.Header.Values(senderHeader); !slices.Equal(found, senders[message.Subject]) {
			r.fault("a message on %s has the senders %q", message.Subject, found)
		}
		r.count("false-senders", 1)
	})
	r.require("subscribe to false senders", err)
	return func() {
		for subject := range senders {
			if err := forger.PublishMsg(&nats.Msg{Subject: subject, Header: nats.Header{senderHeader: {"forged"}}}); err != nil {
				r.note("a false sender was not sent: %v", err)
			}
		}
	}
}
