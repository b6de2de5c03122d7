package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

type object = map[string]any

func with(base, changes object) object {
	merged := maps.Clone(base)
	maps.Copy(merged, changes)
	return merged
}

// A refusal is an error that the server has answered.
type refusal struct {
	Code        int `json:"err_code"`
	Description string
}

func (r *refusal) Error() string { return fmt.Sprint(r.Code, " ", r.Description) }

const (
	codeUnavailable    = 10008
	codeNoMessage      = 10037
	codeStreamNotFound = 10059
	codeStoreFailed    = 10077
	codeOverloaded     = 10167
)

var errNoAnswer = errors.New("no answer")

func hasCode(err error, code int) bool {
	refused, ok := errors.AsType[*refusal](err)
	return ok && refused.Code == code
}

// isIndefinite says whether a request that has failed may have taken effect, or may still do so.
func isIndefinite(err error) bool {
	return errors.Is(err, errNoAnswer) || hasCode(err, codeUnavailable) ||
		hasCode(err, codeStoreFailed) && strings.Contains(err.Error(), "may have been stored")
}

// A client is a connection that checks that each request gets exactly one answer.
type client struct {
	*nats.Conn
	verdict *verdict
	account string
	inbox   string
	// domain is set if JetStream is on the other side of a leaf node's connection.
	domain string

	lock     sync.Mutex
	requests []sentRequest
}

type sentRequest struct {
	subject  string
	onAnswer func(*nats.Msg)
	answer   *nats.Msg
}

func dial(v *verdict, s *server, account string) (*client, error) {
	connection, err := nats.Connect(s.client, nats.UserInfo(account, account), nats.Timeout(*patience),
		nats.IgnoreDiscoveredServers(), nats.IgnoreAuthErrorAbort(), nats.MaxReconnects(-1),
		nats.ReconnectWait(200*time.Millisecond),
		nats.ReconnectBufSize(-1), // a request that is buffered could take effect at any later time
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { v.note("client of %s: %v", account, err) }),
		nats.DisconnectErrHandler(func(_ *nats.Conn, err error) {
			if err != nil {
				v.noteClosed("a client of "+account+" at "+s.tag, account, err)
			}
		}))
	if err != nil {
		return nil, err
	}
	c := &client{Conn: connection, verdict: v, account: account, inbox: nats.NewInbox() + "."}
	if s == s.deployment.leaf && isSupercluster() {
		c.domain = domain()
	}
	if _, err := c.Subscribe(c.inbox+"*", c.dispatch); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// send does not wait for the answer.
func (c *client) send(request *nats.Msg, onAnswer func(*nats.Msg)) error {
	c.lock.Lock()
	request.Reply = c.inbox + strconv.Itoa(len(c.requests))
	c.requests = append(c.requests, sentRequest{subject: request.Subject, onAnswer: onAnswer})
	c.lock.Unlock()
	return c.publishRequest(request)
}

// publishRequest names the domain where the API needs that.
func (c *client) publishRequest(request *nats.Msg) error {
	if rest, isForAPI := strings.CutPrefix(request.Subject, "$JS.API."); isForAPI && c.domain != "" {
		request.Subject = "$JS." + c.domain + ".API." + rest
	}
	return c.PublishMsg(request)
}

func (c *client) dispatch(answer *nats.Msg) {
	number, err := strconv.Atoi(strings.TrimPrefix(answer.Subject, c.inbox))
	if !c.verdict.require("match an answer to its request", err) {
		return
	}
	c.lock.Lock()
	request := c.requests[number]
	// A long round could not keep all large answers.
	c.requests[number].answer = &nats.Msg{Header: answer.Header, Data: bytes.Clone(answer.Data[:min(len(answer.Data), 200)])}
	c.lock.Unlock()
	if first := request.answer; first == nil {
		request.onAnswer(answer)
	} else if !isCluster() || c.verdict.isStrict.Load() { // in a cluster, a former and a new leader can both get the request
		c.verdict.fault("%s got two answers: %v %.200q and %v %.200q",
			request.subject, first.Header, first.Data, answer.Header, answer.Data)
	}
}

// A route says how a request travels in a cluster, and so whether an election can lose it.
type route int

const (
	// throughAPI requests are answered by the client's own server.
	throughAPI route = iota
	// toLeader requests go to a subscription of the stream's leader.
	toLeader
)

// mayMissStream says whether the client's server may send a request after a stream's subscription that has just ended elsewhere.
func (c *client) mayMissStream() bool { return isCluster() || c.domain != "" }

// await takes the next answer. It gives up early on a request that may be lost; for any other, silence is a fault.
func (c *client) await(subject string, way route, sent instant, answers <-chan *nats.Msg) (*nats.Msg, error) {
	for waited := time.Duration(0); ; {
		select {
		case answer := <-answers:
			return answer, nil
		case <-c.verdict.ctx.Done():
			return nil, errNoAnswer
		case <-time.After(2 * time.Second):
			waited += 2 * time.Second
		}
		mayBeLost := c.mayMissStream() && way == toLeader && !c.verdict.isStrict.Load() || c.verdict.hadOutage(c.account, period{sent, never})
		if mayBeLost && (way == toLeader || waited >= 6*time.Second) {
			return nil, errNoAnswer
		}
		if !mayBeLost && waited >= *patience {
			c.verdict.fault("%s of %v got no answer", subject, sent)
		}
	}
}

// ask sends a request and reads its answer into result, which may be nil.
func (c *client) ask(request *nats.Msg, way route, result any) error {
	sent, answers := now(), make(chan *nats.Msg, 1)
	err := c.send(request, func(answer *nats.Msg) { answers <- answer })
	if err == nil {
		var answer *nats.Msg
		if answer, err = c.await(request.Subject, way, sent, answers); err == nil {
			err = decode(answer, result)
		}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", request.Subject, err)
	}
	return nil
}

func (c *client) api(subject string, body object, result any) error {
	return c.ask(apiRequest(subject, body), throughAPI, result)
}

// fetch sends a pull or a direct get, and returns up to limit messages and the status that ended them, if any.
func (c *client) fetch(request *nats.Msg, limit int) (messages []*nats.Msg, end *nats.Msg, err error) {
	sent, answers := now(), make(chan *nats.Msg, limit+1)
	request.Reply = nats.NewInbox()
	subscription, err := c.ChanSubscribe(request.Reply, answers)
	if err != nil {
		return nil, nil, err
	}
	defer subscription.Unsubscribe()
	if err := c.publishRequest(request); err != nil {
		return nil, nil, err
	}
	for len(messages) < limit {
		answer, err := c.await(request.Subject, toLeader, sent, answers)
		if err != nil || statusOf(answer) != "" {
			return messages, answer, err
		}
		messages = append(messages, answer)
	}
	return messages, nil, nil
}

func apiRequest(subject string, body object) *nats.Msg { return jsonRequest("$JS.API."+subject, body) }

func jsonRequest(subject string, body object) *nats.Msg {
	request := nats.NewMsg(subject)
	if body != nil {
		var err error
		if request.Data, err = json.Marshal(body); err != nil {
			panic(err)
		}
	}
	return request
}

func statusOf(answer *nats.Msg) string { return answer.Header.Get("Status") }

func decode(answer *nats.Msg, result any) error {
	switch status := statusOf(answer); {
	case status == "503":
		return nats.ErrNoResponders
	case status != "":
		return fmt.Errorf("status %s %s", status, answer.Header.Get("Description"))
	case len(answer.Data) == 0:
		return nil
	}
	var envelope struct{ Error *refusal }
	if err := json.Unmarshal(answer.Data, &envelope); err != nil {
		return fmt.Errorf("%.200q: %w", answer.Data, err)
	}
	if envelope.Error != nil {
		return envelope.Error
	}
	if result == nil {
		return nil
	}
	return json.Unmarshal(answer.Data, result)
}
