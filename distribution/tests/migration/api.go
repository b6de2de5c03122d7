package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"
)

type object = map[string]any

func with(base, changes object) object {
	merged := maps.Clone(base)
	maps.Copy(merged, changes)
	return merged
}

// A refusal is an error that a server has answered.
type refusal struct {
	Code        int `json:"err_code"`
	Description string
}

func (r *refusal) Error() string { return fmt.Sprint(r.Code, " ", r.Description) }

const (
	codeNoConsumer = 10014
	codeNoMessage  = 10037
	codeNoSequence = 10043
	codeNotDeleted = 10057
	codeNoStream   = 10059

	requestTimeout = 5 * time.Second
	stateStream    = "NATRIUM_MIGRATION"
)

func decode(answer []byte, result any) error {
	var envelope struct{ Error *refusal }
	if err := json.Unmarshal(answer, &envelope); err != nil {
		return err
	}
	if envelope.Error != nil {
		return envelope.Error
	}
	if result == nil {
		return nil
	}
	return json.Unmarshal(answer, result)
}

func (s *side) ask(subject string, body object, result any) error {
	var data []byte
	if body != nil {
		data = checked(json.Marshal(body))
	}
	answer, err := s.Request("$JS.API."+subject, data, requestTimeout)
	if err != nil {
		return err
	}
	return decode(answer.Data, result)
}

// insist repeats a request until it succeeds or gets one of the accepted error codes.
func (s *side) insist(subject string, body object, result any, accepted ...int) {
	must(s.run.eventually(subject+" at the "+s.name, func() error {
		err := s.ask(subject, body, result)
		if refused, ok := errors.AsType[*refusal](err); ok && slices.Contains(accepted, refused.Code) {
			return nil
		}
		return err
	}))
}

// createConsumer waits for all replicas, because a nats-server replica drops the messages of an interest stream until it has the consumer.
func (s *side) createConsumer(stream, name string, config object) {
	s.insist("CONSUMER.CREATE."+stream+"."+name, object{"stream_name": stream, "config": config}, nil)
	if s.info(stream).Config["retention"] != "interest" {
		return
	}
	for _, n := range s.nodes {
		must(s.run.eventually(name+" at "+n.name, func() error { return n.findConsumer(strings.ToUpper(s.user), stream, name) }))
	}
}

// findConsumer asks /jsz, because /healthz excuses a new consumer that is missing.
func (n *node) findConsumer(account, stream, name string) error {
	answer, err := (&http.Client{Timeout: requestTimeout}).Get("http://" + n.monitor + "/jsz?consumers=true&acc=" + account)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if err == nil && !regexp.MustCompile(fmt.Sprintf(`"stream_name":\s*%q,\s*"name":\s*%q`, stream, name)).Match(body) {
		return errors.New("the consumer is missing")
	}
	return err
}

type streamInfo struct {
	Config object
	State  struct {
		Messages, Bytes int
		Last            int `json:"last_seq"`
	}
	Cluster struct {
		Leader   string
		Replicas []struct {
			Current bool
			Lag     int
		}
	}
}

func (s *side) info(stream string) (info streamInfo) {
	s.insist("STREAM.INFO."+stream, nil, &info)
	return info
}

// streamNames leaves out the command's own stream.
func (s *side) streamNames() []string {
	var list struct{ Streams []string }
	s.insist("STREAM.NAMES", nil, &list)
	slices.Sort(list.Streams)
	return slices.DeleteFunc(list.Streams, func(name string) bool { return name == stateStream })
}

type storedMessage struct {
	Subject  string
	Sequence int    `json:"seq"`
	Header   []byte `json:"hdrs"`
	Data     []byte
	Time     time.Time
}

// scan visits all messages, from several goroutines. Only plain gets show the headers byte for byte.
func (s *side) scan(stream string, visit func(storedMessage)) (last int) {
	const lanes = 8
	last = s.info(stream).State.Last
	s.run.inLanes(lanes, func(lane int) {
		for next, end := last*lane/lanes+1, last*(lane+1)/lanes; next <= end; {
			var answer struct{ Message *storedMessage }
			s.insist("STREAM.MSG.GET."+stream, object{"seq": next, "next_by_subj": ">"}, &answer, codeNoMessage)
			if answer.Message == nil || answer.Message.Sequence > end {
				return
			}
			visit(*answer.Message)
			next = answer.Message.Sequence + 1
		}
	})
	return last
}
