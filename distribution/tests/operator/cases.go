package main

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"
)

// A trial gets a new account with a user, and says what came of it.
type trial func(s *server, a account, u *user) any

// A change alters claims before they are signed.
type change func(a account, u *user)

var trials = map[string]trial{
	"plain user":            atLogin(unchanged),
	"expired user":          atLogin(func(a account, u *user) { u.Expires = in(-5) }),
	"user not yet valid":    atLogin(func(a account, u *user) { u.NotBefore = in(500) }),
	"expired account":       atLogin(func(a account, u *user) { a.Expires = in(-5) }),
	"wrong key":             atLogin(func(a account, u *user) { u.key = a.newUser().key }),
	"bearer":                atLogin(func(a account, u *user) { u.BearerToken, u.key = true, a.newUser().key }),
	"bearer forbidden":      atLogin(func(a account, u *user) { u.BearerToken, a.Limits.DisallowBearer = true, true }),
	"own network":           atLogin(func(a account, u *user) { u.Src.Set("192.0.2.0/24,127.0.0.0/8") }),
	"other network":         atLogin(func(a account, u *user) { u.Src.Set("192.0.2.0/24") }),
	"within times":          atLogin(between(-time.Hour, time.Hour)),
	"outside times":         atLogin(between(time.Hour, 2*time.Hour)),
	"other connection type": atLogin(func(a account, u *user) { u.AllowedConnectionTypes.Add("MQTT") }),
	"unknown type beside":   atLogin(func(a account, u *user) { u.AllowedConnectionTypes.Add("X", "STANDARD") }),
	"no connections":        atLogin(func(a account, u *user) { a.Limits.Conn = 0 }),
	"user's subscriptions":  atLogin(func(a account, u *user) { u.Subs = 1 }),
	"default permissions":   atLogin(func(a account, u *user) { a.DefaultPermissions.Sub.Deny.Add("b") }),
	"signing key":           atLogin(signed),
	"scope, constructor":    atLogin(func(a account, u *user) { scoped(">")(a, u); u.SetScoped(false) }),
	"scope, name":           atLogin(scoped("{{name()}}")),
	"scope, tags":           atLogin(scoped("{{tag(team)}}")),
	"scope, missing tag":    atLogin(scoped("{{account-tag(team)}}")),
	"scope, no function":    atLogin(scoped("{{nothing()}}")),

	"push, nothing":          atPush(unchanged, func(a account, u *user) { a.Name = "other" }),
	"push, revoked at issue": atPush(unchanged, func(a account, u *user) { a.RevokeAt(u.Subject, time.Unix(u.IssuedAt, 0)) }),
	"push, revoked before":   atPush(unchanged, func(a account, u *user) { a.RevokeAt(u.Subject, time.Unix(u.IssuedAt-1, 0)) }),
	"push, all revoked":      atPush(unchanged, func(a account, u *user) { a.Revoke(jwt.All) }),
	"push, key removed":      atPush(signed, func(a account, u *user) { a.SigningKeys = nil }),
	"push, no connections":   atPush(unchanged, func(a account, u *user) { a.Limits.Conn = 0 }),
	"push, subscriptions":    atPush(unchanged, func(a account, u *user) { a.Limits.Subs = 1 }),
	"push, wildcard export": atPush(unchanged, func(a account, u *user) {
		a.Limits.Exports, a.Limits.WildcardExports = 5, false
		a.Exports.Add(&jwt.Export{Subject: "a.*", Type: jwt.Stream})
	}),
	"push, tiers beside limits": atPush(unchanged, func(a account, u *user) { tiers("R1")(a, u); a.Limits.DiskStorage = 1 }),

	"user ends":    atEnd(func(a account, u *user) { u.Expires = in(8) }),
	"account ends": atEnd(func(a account, u *user) { a.Expires = in(8) }),
	"times end":    atEnd(between(-time.Hour, 8*time.Second)),

	"streams, none":       streams(unchanged),
	"streams, one":        streams(func(a account, u *user) { a.Limits.DiskStorage, a.Limits.Streams = -1, 1 }),
	"streams, small disk": streams(func(a account, u *user) { a.Limits.DiskStorage = 1000 }),
	"streams, size asked": streams(func(a account, u *user) { a.Limits.DiskStorage, a.Limits.MaxBytesRequired = -1, true }),
	"streams, size bound": streams(func(a account, u *user) { a.Limits.DiskStorage, a.Limits.DiskMaxStreamBytes = -1, 100 }),
	"streams, tiers":      streams(tiers("R1", "R3")),
	"streams, other tier": streams(tiers("R3")),

	"activation of a stream":  activation(jwt.Stream),
	"activation of a service": activation(jwt.Service),
	"token position":          position,
	"deletion":                deletion(false),
}

// onPurpose has the outcomes that distribution/docs/internals/deviations.md explains.
var onPurpose = map[string]string{"push, key removed": "[200 CLOSED, nats: authorization violation]"}

func compare(referenceExe, exe string) (different int) {
	reference, own := outcomes(referenceExe), outcomes(exe)
	for _, name := range slices.Sorted(maps.Keys(reference)) {
		fmt.Printf("%-26s %s\n", name, reference[name])
		if own[name] != reference[name] && own[name] != onPurpose[name] {
			different++
			fmt.Printf("%-26s %s\n", "  DIFFERS", own[name])
		}
	}
	fmt.Println(len(reference), "cases,", different, "differ")
	return different
}

func outcomes(exe string) map[string]string {
	s := start(exe)
	defer s.stop()
	found := map[string]string{"kill": outcome(s, afterKill), "plugin reload": outcome(s, afterPluginReload), "deletion and kill": outcome(s, deletion(true))}
	found["fleet"] = outcome(s, fleet) // alone: its logins would hold up those of tokens that last only seconds
	var lock sync.Mutex
	var all sync.WaitGroup
	for name, try := range trials {
		all.Go(func() {
			text := outcome(s, try)
			lock.Lock()
			defer lock.Unlock()
			found[name] = text
		})
		time.Sleep(100 * time.Millisecond)
	}
	all.Wait()
	return found
}

func outcome(s *server, try trial) (text string) {
	defer func() {
		if failure := recover(); failure != nil {
			text = fmt.Sprint("failed: ", failure)
		}
	}()
	a := newAccount()
	return fmt.Sprint(try(s, a, a.newUser()))
}

func in(seconds int64) int64 { return time.Now().Unix() + seconds }

func unchanged(account, *user) {}

func between(from, to time.Duration) change {
	return func(a account, u *user) {
		u.Locale = "Asia/Kolkata"
		now := time.Now().In(must(time.LoadLocation(u.Locale)))
		u.Times = []jwt.TimeRange{{Start: now.Add(from).Format(time.TimeOnly), End: now.Add(to).Format(time.TimeOnly)}}
	}
}

func signed(a account, u *user) {
	u.issuer, u.IssuerAccount = must(nkeys.CreateAccount(nkeys.AlgEd25519)), a.Subject
	a.SigningKeys.Add(must(u.issuer.PublicKey()))
}

func scoped(allowed string) change {
	return func(a account, u *user) {
		signed(a, u)
		scope := jwt.NewUserScope()
		scope.Key = must(u.issuer.PublicKey())
		scope.Template.Sub.Allow.Add(allowed)
		a.SigningKeys.AddScopedSigner(scope)
		u.SetScoped(true)
		u.Name = "a"
		u.Tags.Add("team:a", "team:b")
	}
}

func tiers(names ...string) change {
	return func(a account, u *user) {
		for _, name := range names {
			a.Limits.JetStreamTieredLimits[name] = jwt.JetStreamLimits{DiskStorage: 1 << 20, Streams: 1}
		}
	}
}

// enter pushes the account and connects the user, who subscribes to a and b.
func enter(s *server, a account, u *user, before change) *client {
	before(a, u)
	s.push(a)
	c := s.connect(u)
	if c.refusal == nil {
		must(c.SubscribeSync("a"))
		must(c.SubscribeSync("b"))
		check(c.Flush())
	}
	return c
}

func atLogin(before change) trial {
	return func(s *server, a account, u *user) any { return enter(s, a, u, before).state() }
}

func atPush(before, after change) trial {
	return func(s *server, a account, u *user) any {
		c := enter(s, a, u, before)
		after(a, u)
		return []any{s.push(a), c.state()}
	}
}

func atEnd(before change) trial {
	return func(s *server, a account, u *user) any {
		c := enter(s, a, u, before)
		time.Sleep(9 * time.Second)
		a.Expires = 0
		return []any{c.state(), s.push(a), s.connect(u).state()}
	}
}

func streams(limits change) trial {
	return func(s *server, a account, u *user) any {
		js := must(enter(s, a, u, limits).JetStream(nats.MaxWait(patience)))
		_, first := js.AddStream(&nats.StreamConfig{Name: "A"})
		_, second := js.AddStream(&nats.StreamConfig{Name: "B", MaxBytes: 5000})
		_, published := js.Publish("A", make([]byte, 200))
		info, err := js.AccountInfo()
		if err != nil {
			return []any{first, err}
		}
		return []any{first, second, published, info.Tier, info.Tiers}
	}
}

func reaches(from, to *client, subject string) bool {
	subscription := must(to.SubscribeSync(subject))
	settle()
	check(from.Publish(subject, nil))
	_, err := subscription.NextMsg(time.Second)
	return err == nil
}

// activation tries an import without a token, with one, after its end, renewed, and revoked.
func activation(kind jwt.ExportType) trial {
	return func(s *server, a account, u *user) any {
		exporter := newAccount()
		exporter.Exports.Add(&jwt.Export{Subject: "x", Type: kind, TokenReq: true})
		a.Imports.Add(&jwt.Import{Subject: "x", Type: kind, Account: exporter.Subject})
		from, to := enter(s, exporter, exporter.newUser(), unchanged), enter(s, a, u, unchanged)
		if kind == jwt.Service {
			from, to = to, from
		}
		activate := func(end int64) bool {
			token := jwt.NewActivationClaims(a.Subject)
			token.ImportSubject, token.ImportType, token.Expires = "x", kind, end
			a.Imports[0].Token = must(token.Encode(exporter.key))
			s.push(a)
			return reaches(from, to, "x")
		}
		seen := []bool{reaches(from, to, "x"), activate(in(6))}
		time.Sleep(6 * time.Second)
		seen = append(seen, reaches(from, to, "x"), activate(0))
		exporter.Exports[0].Revoke(jwt.All)
		s.push(exporter)
		return append(seen, reaches(from, to, "x"))
	}
}

func position(s *server, a account, u *user) any {
	exporter := newAccount()
	exporter.Exports.Add(&jwt.Export{Subject: "x.*", Type: jwt.Stream, AccountTokenPosition: 2})
	for _, subject := range []string{"x." + a.Subject, "x.other"} {
		a.Imports.Add(&jwt.Import{Subject: jwt.Subject(subject), Type: jwt.Stream, Account: exporter.Subject})
	}
	from, to := enter(s, exporter, exporter.newUser(), unchanged), enter(s, a, u, unchanged)
	return []bool{reaches(from, to, "x."+a.Subject), reaches(from, to, "x.other")}
}

// fleet connects many users at once to an account that nobody has used.
func fleet(s *server, a account, u *user) any {
	s.push(a)
	refusals := make(chan error)
	for range 100 {
		go func() { refusals <- s.connect(a.newUser()).refusal }()
	}
	counts := map[string]int{}
	for range 100 {
		counts[fmt.Sprint(<-refusals)]++
	}
	return counts
}

// deletion deletes an account with a stream, and pushes it again.
func deletion(kill bool) trial {
	return func(s *server, a account, u *user) any {
		c := withMessage(s, a, u)
		request := jwt.NewGenericClaims(must(s.operator.PublicKey()))
		request.Data["accounts"] = []string{a.Subject}
		seen := []any{s.claims("DELETE", must(request.Encode(s.operator))), c.state(), s.connect(u).refusal != nil}
		if kill {
			s.kill()
			s.run()
		}
		a.Name = "again"
		return append(seen, s.push(a), nextSequence(s.connect(u)))
	}
}

// afterPluginReload revokes a user who connected before; nats-server has no responder for the reload.
func afterPluginReload(s *server, a account, u *user) any {
	c := enter(s, a, u, unchanged)
	_, _ = s.admin.Request("$SYS.REQ.SERVER."+c.ConnectedServerId()+".PLUGIN.RELOAD", []byte("auth-jwt"), patience)
	a.Revoke(u.Subject)
	return []any{s.push(a), c.state()}
}

func afterKill(s *server, a account, u *user) any {
	withMessage(s, a, u)
	s.kill()
	s.run()
	return nextSequence(s.connect(u))
}

func withMessage(s *server, a account, u *user) *client {
	c := enter(s, a, u, tiers("R1"))
	must(must(c.JetStream(nats.MaxWait(patience))).AddStream(&nats.StreamConfig{Name: "A"}))
	nextSequence(c)
	return c
}

func nextSequence(c *client) uint64 {
	check(c.refusal)
	return must(must(c.JetStream(nats.MaxWait(patience))).Publish("A", nil)).Sequence
}
