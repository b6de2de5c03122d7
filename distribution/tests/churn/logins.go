package main

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// An authority issues credentials and takes them back.
type authority interface {
	config(*server) string
	// bystander is a login that no operation takes back.
	bystander() nats.Option
	operations() []loginOperation
	close()
}

var authorities = map[string]func(*loginRound) authority{"oidc": newProvider, "operator": newOperator, "pf4j": newDoor}

type loginOperation struct {
	name string
	run  func()
}

// A loginRound changes who may log in, while clients do so all the time.
type loginRound struct {
	*round
	choices     *rand.Rand
	credentials []*credential // guarded by historyLock
}

// A credential is valid until its withdrawal begins, and void for ever once that has ended.
type credential struct {
	name       string
	login      nats.Option
	withdrawal period // guarded by historyLock
}

const proberCount = 6

// uncheckedLogins is an outage in which new clients may be closed without an error, while connected ones stay.
const uncheckedLogins = "logins"

func playLogins(d *deployment, p plan) (passed bool) {
	begin := now()
	r := &loginRound{round: newRound(d, p, 1), choices: rand.New(rand.NewPCG(p.seed, 0))}
	d.authority = authorities[*loginsFlag](r)
	defer d.authority.close()
	all := append(d.authority.operations(), loginOperation{"reload", r.reloadAll}, loginOperation{"crash", func() { r.whileDown(r.someServer(), func() {}) }})
	operations, err := choose(*opsFlag, all, func(o loginOperation) string { return o.name })
	if err == nil && len(operations) == 0 {
		err = errors.New("none is left")
	}
	if r.require("choose the operations", err) {
		inParallel(r.servers, func(s *server) { r.require("start "+s.tag, s.start()) })
		r.operateAmidLogins(operations)
		r.verifyLogs()
	}
	return r.conclude(fmt.Sprint("-logins ", *loginsFlag, " ", r.plan), begin)
}

// operateAmidLogins deals the operations like cards, so that a short round has each of them.
func (r *loginRound) operateAmidLogins(operations []loginOperation) {
	r.introduce("the bystander", r.authority.bystander())
	load := slices.Repeat([]task{every(40*time.Millisecond, r.probe)}, proberCount)
	for _, s := range r.servers {
		if connection := r.stay(s, r.authority.bystander(), nats.MaxReconnects(-1), nats.ReconnectWait(100*time.Millisecond)); connection != nil {
			defer connection.Close()
			s.bystander = connection
			load = append(load, r.converse(s))
		}
	}
	r.awaitBystanders()
	defer inBackground(r.ctx, load...)()
	for turn := 0; turn < *turnCount && !r.hasFailed(); turn++ {
		if turn%len(operations) == 0 {
			r.choices.Shuffle(len(operations), func(i, j int) { operations[i], operations[j] = operations[j], operations[i] })
		}
		o := operations[turn%len(operations)]
		r.note("%s begins", o.name)
		o.run()
		r.count("operations", 1)
	}
	for some := range slices.Chunk(r.credentials, 32) {
		inParallel(r.servers, func(s *server) { inParallel(some, func(c *credential) { r.try(s, c) }) })
	}
}

func (r *loginRound) someServer() *server { return pick(r.choices, r.servers...) }

func logIn(s *server, options ...nats.Option) (*nats.Conn, error) {
	quiet := nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}) // the checks look at what follows from an error
	return nats.Connect(s.client, append(options, nats.Timeout(*patience), nats.IgnoreDiscoveredServers(), quiet)...)
}

func logInBriefly(s *server, login nats.Option) error {
	connection, err := logIn(s, login, nats.NoReconnect())
	if err == nil {
		connection.Close()
	}
	return err
}

// stay returns nil if the round has failed.
func (r *loginRound) stay(s *server, options ...nats.Option) (connection *nats.Conn) {
	r.expect("a client gets into "+s.tag, func() (err error) {
		connection, err = logIn(s, options...)
		return err
	})
	return connection
}

// converse keeps the bystander of a server busy. It has the client's default of giving up after two authorization errors.
func (r *loginRound) converse(s *server) task {
	_, err := s.bystander.Subscribe(s.tag, func(request *nats.Msg) {
		if err := request.Respond(nil); err != nil {
			r.note("the bystander of %s cannot respond: %v", s.tag, err)
		}
	})
	r.require("subscribe", err)
	s.bystander.SetDisconnectErrHandler(func(connection *nats.Conn, err error) {
		if !connection.IsClosed() && !r.hadOutage(s.tag, fromNow()) {
			r.fault("%s has disconnected its bystander: %v", s.tag, err)
		}
	})
	return every(10*time.Millisecond, func() {
		if _, err := s.bystander.Request(s.tag, nil, time.Second); err == nil {
			r.count("requests", 1)
		} else if s.bystander.IsClosed() {
			r.fault("the bystander of %s has given up: %v", s.tag, s.bystander.LastError())
		}
	})
}

// awaitBystanders waits until each reaches all others, and so until the routes are up.
func (r *loginRound) awaitBystanders() {
	inParallel(r.servers, func(from *server) {
		for _, to := range r.servers {
			r.expect("the bystander of "+from.tag+" reaches that of "+to.tag, func() error {
				_, err := from.bystander.Request(to.tag, nil, time.Second)
				return err
			})
		}
	})
}

func (r *loginRound) probe() {
	var c *credential
	r.record(func() { c = r.credentials[rand.IntN(len(r.credentials))] })
	r.try(r.anyServer(), c)
}

// try logs in, and compares the answer with the history of the credential.
func (r *loginRound) try(s *server, c *credential) {
	begin := now()
	err := logInBriefly(s, c.login)
	attempt := period{begin, now()}
	var withdrawal period
	r.record(func() { withdrawal = c.withdrawal })
	isValid, isVoid := attempt.end < withdrawal.begin, withdrawal.end < attempt.begin
	switch {
	case r.hasFailed():
	case isVoid && err == nil:
		r.fault("%s admits %s, which is void since %v", s.tag, c.name, withdrawal.end)
	case isValid && errors.Is(err, nats.ErrAuthorization), isValid && err != nil && !r.hadOutage(s.tag, attempt) && !r.hadOutage(uncheckedLogins, attempt):
		r.fault("%s does not admit %s: %v", s.tag, c.name, err)
	case err == nil:
		r.count("logins", 1)
	default:
		r.count("logins-refused", 1)
	}
}

// introduce waits until all servers admit a login. From then on they have to.
func (r *loginRound) introduce(name string, login nats.Option) *credential {
	inParallel(r.servers, func(s *server) { r.expect(s.tag+" admits "+name, func() error { return logInBriefly(s, login) }) })
	c := &credential{name, login, period{never, never}}
	r.record(func() { r.credentials = append(r.credentials, c) })
	return c
}

// withdraw expects a change to close the clients of a credential, and all servers to refuse it.
func (r *loginRound) withdraw(c *credential, change func()) {
	clients := map[*server]*nats.Conn{}
	for _, s := range r.servers {
		clients[s] = r.stay(s, c.login, nats.NoReconnect())
	}
	r.record(func() { c.withdrawal = fromNow() })
	change()
	inParallel(r.servers, func(s *server) {
		r.expect(s.tag+" shuts out "+c.name, func() error { return checkShutOut(s, c, clients[s]) })
	})
	r.record(func() { c.withdrawal.end = now() })
}

func checkShutOut(s *server, c *credential, connection *nats.Conn) error {
	if !connection.IsClosed() {
		return errors.New("its client is still connected")
	}
	if err := logInBriefly(s, c.login); !errors.Is(err, nats.ErrAuthorization) {
		return fmt.Errorf("a login ends with the error %v", err)
	}
	return nil
}

func (r *loginRound) reloadAll() {
	inParallel(r.servers, func(s *server) { r.require("reload "+s.tag, s.reload()) })
}

func (r *loginRound) whileDown(s *server, change func()) {
	defer r.beginOutage(s.tag)()
	r.require("kill "+s.tag, s.kill())
	change()
	r.require("start "+s.tag, s.start())
	r.awaitBystanders()
}

// administer sends a request as a user of the system account. In the subject, {id} stands for the ID of the server.
func (r *loginRound) administer(s *server, login nats.Option, subject, body string) error {
	connection, err := logIn(s, login, nats.NoReconnect())
	if err != nil {
		return err
	}
	defer connection.Close()
	answer, err := connection.Request(strings.Replace(subject, "{id}", connection.ConnectedServerId(), 1), []byte(body), *patience)
	if err != nil {
		return err
	}
	return decode(answer, nil)
}

var base64URL = base64.RawURLEncoding.EncodeToString

// signJWT leaves all claims to the caller; the libraries of NATS would set the time of issue.
func signJWT(header, claims object, sign func([]byte) ([]byte, error)) string {
	text := base64URL(must(json.Marshal(header))) + "." + base64URL(must(json.Marshal(claims)))
	return text + "." + base64URL(must(sign([]byte(text))))
}
