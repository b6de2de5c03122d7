package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"
)

// A position is the field "delivered" of a consumer's info.
type position struct {
	Delay *struct {
		Age         time.Duration
		Seq         uint64
		Approximate bool
	}
}

type backlog struct {
	Pending    int `json:"num_pending"`
	AckPending int `json:"num_ack_pending"`
	Delivered  position
}

func (c *consumer) backlog(through *client) (info backlog, err error) {
	request := apiRequest(c.subject("INFO"), nil)
	request.Header.Set("Natrium-Delay", "true")
	if err = through.ask(request, throughAPI, &info); err != nil {
		return info, err
	}
	c.stream.count("delays", 1)
	switch delay := info.Delivered.Delay; {
	case delay == nil:
		c.stream.fault("%v has no delay", c)
	case delay.Age < 0 || c.stream.withoutSteps(delay.Age) > time.Duration(now())+time.Minute:
		c.stream.fault("%v has a delay of %v", c, delay.Age)
	case !delay.Approximate && (delay.Seq == 0) != (info.Pending+info.AckPending == 0):
		c.stream.fault("%v has %d pending and %d unacknowledged messages, but the delay %+v", c, info.Pending, info.AckPending, *delay)
	}
	return info, nil
}

// readDelays does what a dashboard does. Servers and consumers may be away at any time.
func (r *round) readDelays() {
	if err := r.anyServer().readAttention(); err != nil {
		r.note("  streamz: %v", err)
	}
	for _, s := range r.streams {
		for _, c := range s.consumers {
			if _, err := c.backlog(s.load); isIndefinite(err) {
				r.note("  delay of %v: %v", c, err)
			}
		}
	}
}

func (s *server) readAttention() error {
	answer, err := (&http.Client{Timeout: *patience}).Get("http://" + s.monitor + "/streamz?sort=attention")
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("status %s", answer.Status)
	}
	return json.NewDecoder(answer.Body).Decode(&object{})
}
