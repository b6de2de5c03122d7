package main

import (
	"fmt"
	"sync"
)

// A flood is several times what the queue of a small server holds.
const (
	floodMessages = 600
	floodSize     = 20_000
)

// flooding has a client without reply subjects outrun a stream while it is disturbed. Without a disturbance, the stream is deleted.
// The client must never be left waiting, and a stream that stays must have every message.
func flooding(disturb func(turn) error) func(turn) error {
	return func(t turn) error {
		name := fmt.Sprint("FLOODED", t.choices.Uint32())
		remove := func() error {
			if err := t.admin.api("STREAM.DELETE."+name, nil, nil); !hasCode(err, codeStreamNotFound) {
				return err
			}
			return nil
		}
		defer t.expect(name+" can be deleted", remove)
		if err := t.admin.api("STREAM.CREATE."+name, object{"name": name}, nil); err != nil {
			return err
		}
		publisher := t.connect(t.servers[0], t.admin.account)
		if t.hasFailed() {
			return nil
		}
		defer publisher.Close()
		var flood sync.WaitGroup
		defer flood.Wait()
		flood.Go(func() {
			for range floodMessages {
				t.require("flood "+name, publisher.Publish(name, noise[:floodSize]))
			}
			t.require("end the flood of "+name, publisher.FlushTimeout(2**patience))
		})
		if disturb == nil {
			return remove()
		}
		err := disturb(t)
		flood.Wait()
		t.expect(name+" has every message", func() error {
			count, err := t.countKeys(name)
			if err == nil && count != floodMessages {
				err = fmt.Errorf("it has %d of %d", count, floodMessages)
			}
			return err
		})
		return err
	}
}
