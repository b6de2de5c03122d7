package main

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

// A provider is an OIDC provider on loopback, with one token for each of its keys.
type provider struct {
	*loginRound
	web      *httptest.Server
	isDown   atomic.Bool
	keys     map[string]object // by their IDs; guarded by historyLock
	keyCount int
	lasting  nats.Option
	current  *credential
}

const providerConfig = `accounts { APP {}, SYS { users: [{user: SYS, password: SYS}] } }, system_account: SYS
plugins { auth-oidc { issuers: [{
  issuer: churn, jwks_url: %q, audience: nats, algorithms: [RS256], min_refresh_interval: "1s", timeout: "1m", rules: [{account: APP}]
}] } }
`

func newProvider(r *loginRound) authority {
	p := &provider{loginRound: r, keys: map[string]object{}}
	_, p.lasting = p.publishKey()
	p.web = httptest.NewServer(p)
	return p
}

func (p *provider) config(*server) string  { return fmt.Sprintf(providerConfig, p.web.URL) }
func (p *provider) bystander() nats.Option { return p.lasting }
func (p *provider) close()                 { p.web.Close() }

func (p *provider) operations() []loginOperation {
	return []loginOperation{
		{"rotate", p.rotate},
		{"withdraw", func() { p.withdrawKey(p.addKey(), p.reloadAll) }},
		{"plugin", func() { p.withdrawKey(p.addKey(), func() { inParallel(p.servers, p.reloadPlugin) }) }},
		{"outage", p.reloadDuringOutage},
		{"outage-plugin", p.loseKeysDuringOutage},
	}
}

func (p *provider) ServeHTTP(response http.ResponseWriter, _ *http.Request) {
	if p.isDown.Load() {
		response.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	var keys []object
	p.record(func() { keys = slices.Collect(maps.Values(p.keys)) })
	if err := json.NewEncoder(response).Encode(object{"keys": keys}); err != nil {
		p.note("a server has not read the keys: %v", err)
	}
}

func (p *provider) publishKey() (id string, login nats.Option) {
	p.keyCount++
	id = fmt.Sprint("key-", p.keyCount)
	key := must(rsa.GenerateKey(rand.Reader, 2048))
	p.record(func() { p.keys[id] = object{"kty": "RSA", "kid": id, "n": base64URL(key.N.Bytes()), "e": "AQAB"} })
	claims := object{"iss": "churn", "aud": "nats", "sub": id, "exp": time.Now().AddDate(1, 0, 0).Unix()}
	return id, nats.Token(signJWT(object{"alg": "RS256", "kid": id}, claims, func(text []byte) ([]byte, error) {
		digest := sha256.Sum256(text)
		return rsa.SignPKCS1v15(nil, key, crypto.SHA256, digest[:])
	}))
}

// addKey expects the servers to find the key by themselves, and not to call its token wrong before.
func (p *provider) addKey() *credential {
	id, login := p.publishKey()
	inParallel(p.servers, func(s *server) {
		if err := logInBriefly(s, login); errors.Is(err, nats.ErrAuthorization) {
			p.fault("%s refuses the new %s: %v", s.tag, id, err)
		}
	})
	return p.introduce(id, login)
}

func (p *provider) withdrawKey(c *credential, tellServers func()) {
	p.withdraw(c, func() {
		p.record(func() { delete(p.keys, c.name) })
		tellServers()
	})
}

// rotate replaces a key. The servers learn of that from the first token of its successor.
func (p *provider) rotate() {
	if p.current == nil {
		p.current = p.addKey()
	}
	p.withdrawKey(p.current, func() { p.current = p.addKey() })
}

func (p *provider) reloadPlugin(s *server) {
	admin := nats.UserInfo(systemAccount, systemAccount)
	p.require("reload the plugin of "+s.tag, p.administer(s, admin, "$SYS.REQ.SERVER.{id}.PLUGIN.RELOAD", `{"id":"auth-oidc"}`))
}

// reloadDuringOutage disturbs nobody, because the servers keep their keys.
func (p *provider) reloadDuringOutage() {
	p.isDown.Store(true)
	defer p.isDown.Store(false)
	p.reloadAll()
	sleep(p.ctx, 300*time.Millisecond)
}

// loseKeysDuringOutage has the bystander reconnect to a server that cannot check its token.
func (p *provider) loseKeysDuringOutage() {
	s := p.someServer()
	defer p.beginOutage(s.tag)()
	p.isDown.Store(true)
	p.reloadPlugin(s)
	p.require("reconnect", s.bystander.ForceReconnect())
	sleep(p.ctx, 800*time.Millisecond)
	p.isDown.Store(false)
	p.awaitBystanders()
}
