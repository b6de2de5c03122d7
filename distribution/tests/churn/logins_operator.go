package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"
)

// An operator signs accounts, and pushes them to the full resolvers of the servers.
type operator struct {
	*loginRound
	key nkeys.KeyPair
	// clock is the time of issue of the last JWT. It begins in the past, so that each JWT can have its own second.
	clock int64

	trust          string
	admin, lasting nats.Option
	// Users of both are revoked, but home, which has the bystanders, is never deleted.
	home, tenant *signedAccount
}

type signedAccount struct {
	key         nkeys.KeyPair
	revocations map[string]int64
	jwts        []string // all that were issued; the first is preloaded
	isDeleted   bool
}

func publicKey(key nkeys.KeyPair) string { return must(key.PublicKey()) }

func newOperator(r *loginRound) authority {
	o := &operator{loginRound: r, key: must(nkeys.CreateOperator(nkeys.AlgEd25519)), clock: time.Now().AddDate(0, -1, 0).Unix()}
	preload := ""
	newAccount := func() *signedAccount {
		a := &signedAccount{key: must(nkeys.CreateAccount(nkeys.AlgEd25519)), revocations: map[string]int64{}}
		preload += fmt.Sprintf("%s: %q\n", publicKey(a.key), o.issueAccount(a))
		return a
	}
	system := newAccount()
	o.home, o.tenant = newAccount(), newAccount()
	_, o.admin = o.issueUser(system)
	_, o.lasting = o.issueUser(o.home)
	own := o.issue(o.key, o.key, object{"type": "operator", "system_account": publicKey(system.key)})
	o.trust = fmt.Sprintf("operator: %q\nresolver_preload {\n%s}\n", own, preload)
	return o
}

func (o *operator) config(s *server) string {
	return o.trust + fmt.Sprintf("resolver { type: full, dir: %q, allow_delete: true, interval: \"1s\", timeout: \"500ms\" }\n", o.path(s.tag+".jwt"))
}

func (o *operator) bystander() nats.Option { return o.lasting }
func (o *operator) close()                 {}

// A delivery has a change sent to one of the servers.
type delivery func(send func(*server))

func (o *operator) operations() []loginOperation {
	all := []loginOperation{
		{"revoke", func() { o.revoke(o.toAll) }},
		{"delete", func() { o.deleteTenant(o.toAll) }},
		{"older-push", func() { o.pushOlder(o.home); o.pushOlder(o.tenant) }},
	}
	if isCluster() {
		all = append(all, loginOperation{"missed", func() { pick(o.choices, o.revoke, o.deleteTenant)(o.toAllButOne) }})
	}
	return all
}

func (o *operator) toAll(send func(*server)) { send(o.someServer()) }

func (o *operator) toAllButOne(send func(*server)) {
	order := o.choices.Perm(len(o.servers))
	o.whileDown(o.servers[order[0]], func() { send(o.servers[order[1]]) })
}

func (o *operator) issue(signer, subject nkeys.KeyPair, claims object) string {
	o.clock++
	claims["version"] = 2
	return signJWT(object{"typ": "JWT", "alg": "ed25519-nkey"},
		object{"jti": fmt.Sprint(o.clock), "iat": o.clock, "iss": publicKey(signer), "sub": publicKey(subject), "nats": claims}, signer.Sign)
}

func (o *operator) issueAccount(a *signedAccount) string {
	limits := object{"subs": -1, "data": -1, "payload": -1, "conn": -1}
	jwt := o.issue(o.key, a.key, object{"type": "account", "limits": limits, "revocations": a.revocations})
	a.jwts = append(a.jwts, jwt)
	return jwt
}

func (o *operator) issueUser(a *signedAccount) (name string, login nats.Option) {
	key := must(nkeys.CreateUser(nkeys.AlgEd25519))
	jwt := o.issue(a.key, key, object{"type": "user", "subs": -1, "data": -1, "payload": -1})
	return publicKey(key), nats.UserJWT(func() (string, error) { return jwt, nil }, key.Sign)
}

func (o *operator) push(s *server, jwt string) error {
	return o.administer(s, o.admin, "$SYS.REQ.CLAIMS.UPDATE", jwt)
}

// addUser pushes a deleted account again.
func (o *operator) addUser(a *signedAccount) *credential {
	if a.isDeleted {
		o.require("push a deleted account again", o.push(o.someServer(), o.issueAccount(a)))
		a.isDeleted = false
	}
	return o.introduce(o.issueUser(a))
}

func (o *operator) revoke(deliver delivery) {
	a := pick(o.choices, o.home, o.tenant)
	user := o.addUser(a)
	a.revocations[user.name] = o.clock
	o.withdraw(user, func() { deliver(func(s *server) { o.require("push a revocation", o.push(s, o.issueAccount(a))) }) })
	o.pushOlder(a)
}

func (o *operator) deleteTenant(deliver delivery) {
	a := o.tenant
	user := o.addUser(a)
	a.revocations[user.name] = o.clock // for when the account is pushed again
	request := o.issue(o.key, o.key, object{"accounts": []string{publicKey(a.key)}})
	o.withdraw(user, func() {
		deliver(func(s *server) {
			o.require("delete an account", o.administer(s, o.admin, "$SYS.REQ.CLAIMS.DELETE", request))
		})
	})
	a.isDeleted = true
	o.pushOlder(a)
}

// pushOlder pushes any JWT of the past, as a stale store of nsc would. A server may refuse or ignore it.
func (o *operator) pushOlder(a *signedAccount) {
	var refused *refusal
	if err := o.push(o.someServer(), pick(o.choices, a.jwts...)); !errors.As(err, &refused) {
		o.require("push an older JWT", err)
	}
}
