package main

import (
	"math/rand/v2"

	"github.com/nats-io/nats.go"
)

// importedAPI is the prefix under which the idle account imports the API of another one.
func importedAPI(account string) string { return "imported." + account + "." }

// misdirectAnswers returns a step that asks for a missing message through an import, with a purge or a deletion as the reply subject.
// If the empty answer ran as that request, the audit would find a loss that no operation explains.
func (r *round) misdirectAnswers() func() {
	c := r.connect(r.anyServer(), idleAccount)
	random := rand.New(rand.NewPCG(r.plan.seed, 0))
	return func() {
		if c == nil {
			return
		}
		s := pick(random, r.streams...)
		prefix := importedAPI(r.accountName(s.tenant))
		get := jsonRequest(prefix+"DIRECT.GET."+s.name, object{"seq": 1 << 40})
		get.Reply = prefix + pick(random, "STREAM.PURGE.", "STREAM.DELETE.") + s.name
		err := c.PublishMsg(get)
		if err == nil { // once more with an inbox, to count the answers that there are to misdirect
			err = c.send(get, func(answer *nats.Msg) {
				if statusOf(answer) == "404" {
					r.count("misdirected-answers", 1)
				}
			})
		}
		if err != nil {
			r.note("a get through an import was not sent: %v", err)
		}
	}
}
