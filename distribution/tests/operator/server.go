package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"
	"natrium.io/tests/rig"
)

const patience = 20 * time.Second

// A server is a running process with a full resolver and JetStream.
type server struct {
	exe, dir, url string
	process       *rig.Process
	operator      nkeys.KeyPair
	system        account
	admin         *client
}

type account struct {
	*jwt.AccountClaims
	key nkeys.KeyPair
}

type user struct {
	*jwt.UserClaims
	key, issuer nkeys.KeyPair
}

// A client is a connection, or the reason why there is none.
type client struct {
	*nats.Conn
	refusal error
	told    atomic.Pointer[error]
}

func newAccount() account {
	key := must(nkeys.CreateAccount(nkeys.AlgEd25519))
	return account{jwt.NewAccountClaims(must(key.PublicKey())), key}
}

func (a account) newUser() *user {
	key := must(nkeys.CreateUser(nkeys.AlgEd25519))
	return &user{jwt.NewUserClaims(must(key.PublicKey())), key, a.key}
}

func start(exe string) *server {
	s := &server{exe: exe, dir: must(os.MkdirTemp("", "operator-")), operator: must(nkeys.CreateOperator(nkeys.AlgEd25519)), system: newAccount()}
	claims := jwt.NewOperatorClaims(must(s.operator.PublicKey()))
	claims.SystemAccount = s.system.Subject
	config := fmt.Sprintf(`listen: "127.0.0.1:-1", ports_file_dir: ".", authorization { timeout: 20 }
		jetstream { store_dir: js, max_mem: 64MB, max_file: 1GB }
		operator: %q, resolver { type: full, dir: jwt, allow_delete: true }, resolver_preload { %s: %q }`,
		must(claims.Encode(s.operator)), s.system.Subject, must(s.system.Encode(s.operator)))
	check(os.WriteFile(s.dir+"/server.conf", []byte(config), 0o600))
	s.run()
	return s
}

func (s *server) run() {
	command := exec.Command(s.exe, "-c", "server.conf")
	command.Dir = s.dir
	log := os.DevNull
	if os.Getenv("LOG") != "" {
		log = "/dev/stderr"
	}
	s.process = must(rig.Start(command, log))
	var ports struct{ Nats []string }
	for end := time.Now().Add(3 * patience); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		text, _ := os.ReadFile(fmt.Sprintf("%s/nats-server_%d.ports", s.dir, s.process.Process.Pid))
		if json.Unmarshal(text, &ports) == nil {
			s.url = ports.Nats[0]
			s.admin = s.connect(s.system.newUser())
			return
		}
	}
	s.stop()
	panic(s.exe + " does not start; LOG=1 shows its log")
}

func (s *server) kill() {
	if s.process.IsRunning() {
		check(s.process.Stop(syscall.SIGKILL, patience))
	}
}

func (s *server) stop() {
	s.kill()
	check(os.RemoveAll(s.dir))
}

func (s *server) push(a account) int {
	return s.claims("UPDATE", must(a.Encode(s.operator)))
}

// claims sends a request about claims and gives the code of its answer.
func (s *server) claims(verb, token string) int {
	var answer struct{ Data, Error struct{ Code int } }
	check(json.Unmarshal(must(s.admin.Request("$SYS.REQ.CLAIMS."+verb, []byte(token), patience)).Data, &answer))
	return answer.Data.Code + answer.Error.Code
}

func (s *server) connect(u *user) *client {
	return s.login(must(u.Encode(u.issuer)), u.key)
}

func (s *server) login(token string, key nkeys.KeyPair) *client {
	c := &client{}
	c.Conn, c.refusal = nats.Connect(s.url, nats.NoReconnect(), nats.Timeout(patience),
		nats.UserJWT(func() (string, error) { return token, nil }, key.Sign),
		nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { c.told.Store(&err) }))
	return c
}

// settle leaves the server time for what nothing announces, such as a connection that stays.
func settle() {
	time.Sleep(1500 * time.Millisecond)
}

func (c *client) state() string {
	if c.refusal != nil {
		return "refused, " + c.refusal.Error()
	}
	settle()
	if told := c.told.Load(); told != nil {
		return fmt.Sprint(c.Status(), ", ", *told)
	}
	return fmt.Sprint(c.Status(), ", ", c.LastError())
}
