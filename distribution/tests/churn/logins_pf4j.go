package main

import (
	"archive/zip"
	"bytes"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"regexp"

	"github.com/nats-io/nats.go"
)

//go:embed Door.java
var doorSource []byte

// A door is a PF4J plugin in a zip. The configuration has only a system user, so a gap would admit anonymous clients.
type door struct {
	*loginRound
	class      []byte
	guestCount int
}

func newDoor(r *loginRound) authority {
	d := &door{loginRound: r}
	r.require("write the door", os.WriteFile(d.path("Door.java"), doorSource, 0o644))
	output, err := exec.Command("javac", "-proc:none", "--release", "25", "-cp", d.path("natrium/lib/*"), d.path("Door.java")).CombinedOutput()
	if r.require("compile the door "+string(output), err) {
		d.class = must(os.ReadFile(d.path("Door.class")))
		d.put(d.admitting(""))
	}
	r.credentials = append(r.credentials, &credential{"a stranger", nats.UserInfo("stranger", "x"), period{now(), now()}},
		&credential{"an anonymous client", nats.UserInfo("", ""), period{now(), now()}})
	return d
}

func (d *door) config(*server) string {
	return "required_plugins: [door]\naccounts { SYS { users: [{user: admin, password: x}] } }\nsystem_account: SYS\n"
}

func (d *door) bystander() nats.Option { return nats.UserInfo("bystander", "x") }
func (d *door) close()                 {}

// The operation "unlink" plants this error in the door.
var plantedLinkageError = regexp.MustCompile(`java\.lang\.NoClassDefFoundError: org/example/Directory`)

func (d *door) operations() []loginOperation {
	return []loginOperation{
		{"update", d.update},
		{"rollback", func() { d.survive(d.pack(nil), "the former build 1.0.0 is back") }},
		{"unlink", func() {
			defer d.beginOutage(uncheckedLogins)()
			defer d.excuseLines(plantedLinkageError, d.servers...)()
			d.survive(d.pack(map[string][]byte{"users": []byte("bystander"), "unlinked": nil}), "the former build 1.0.0 is back")
		}},
		{"remove", d.remove},
		{"truncate", func() { d.survive(d.admitting("stranger")[:500], "copy it again") }},
	}
}

func (d *door) update() {
	d.guestCount++
	name := fmt.Sprint("guest-", d.guestCount)
	d.replace(d.admitting(name), "Plugin door reloaded")
	d.withdraw(d.introduce(name, nats.UserInfo(name, "x")), d.restore)
}

func (d *door) survive(bad []byte, logged string) {
	d.replace(bad, logged)
	d.restore()
}

func (d *door) restore() { d.replace(d.admitting(""), "Plugin door reloaded") }

func (d *door) remove() {
	defer d.beginOutage(uncheckedLogins)()
	d.changePlugins(func() { d.require("remove the door", os.Remove(d.path("natrium/plugins/door.zip"))) }, "Plugin door unloaded")
	d.replace(d.admitting(""), "Plugin door loaded")
	inParallel(d.servers, func(s *server) {
		d.expect(s.tag+" admits clients again", func() error { return logInBriefly(s, d.bystander()) })
	})
}

func (d *door) replace(content []byte, logged string) {
	d.changePlugins(func() { d.put(content) }, logged)
}

func (d *door) put(content []byte) { d.putPlugin("door.zip", content) }

func (d *door) admitting(guest string) []byte {
	return d.pack(map[string][]byte{"users": []byte("bystander\n" + guest)})
}

func (d *door) pack(library map[string][]byte) []byte {
	return zipped(map[string][]byte{
		"plugin.properties":  []byte("plugin.id=door\nplugin.version=1.0.0\n"),
		"classes/Door.class": d.class,
		"lib/users.jar":      zipped(library),
	})
}

func zipped(files map[string][]byte) []byte {
	var content bytes.Buffer
	archive := zip.NewWriter(&content)
	for name, data := range files {
		must(must(archive.Create(name)).Write(data))
	}
	return must(&content, archive.Close()).Bytes()
}
