package main

import (
	"context"
	_ "embed"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"natrium.io/tests/rig"
)

var (
	//go:embed Worker.java
	javaWorker []byte
	//go:embed worker.py
	pythonWorker []byte
)

// A crew is a process with the workers of one client library.
type crew struct {
	language, deliveries string
	words                []string
	process              *rig.Process
}

func (c *scenario) urls() string {
	return strings.Join(c.addresses(east, func(s *server) string { return fmt.Sprintf("nats://%s:%[1]s@%s", appAccount, s.client) }), ",")
}

// prepareCrews expects jnats in CLASSPATH and nats.py in PYTHONPATH, where run.sh puts them.
func (c *scenario) prepareCrews() (crews []*crew) {
	succeed(os.WriteFile(c.path("Worker.java"), javaWorker, 0o644))
	succeed(os.WriteFile(c.path("worker.py"), pythonWorker, 0o644))
	execute("javac", c.path("Worker.java"))
	add := func(language, workers string, words ...string) {
		file := c.path(language + ".deliveries")
		succeed(os.WriteFile(file, nil, 0o644))
		crews = append(crews, &crew{language: language, deliveries: file, words: append(words, c.urls(), "C", workers, file)})
	}
	add("go", "12", must(os.Executable()), "workers")
	add("java", "10", "java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", c.directory+":"+os.Getenv("CLASSPATH"), "Worker")
	add("python", "10", "python3", c.path("worker.py"))
	return crews
}

func (w *crew) start() {
	command := exec.Command(w.words[0], w.words[1:]...)
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	w.process = must(rig.Start(command, w.deliveries+".log"))
}

func (w *crew) kill() {
	if w.process.IsRunning() {
		succeed(w.process.Stop(syscall.SIGKILL, *patience))
	}
}

func bindWorker(urls, name string) (connection *nats.Conn, source jetstream.Consumer) {
	connection = must(nats.Connect(urls, nats.MaxReconnects(-1), nats.ReconnectWait(250*time.Millisecond), nats.RetryOnFailedConnect(true)))
	js := must(jetstream.New(connection, jetstream.WithDefaultTimeout(2*time.Second)))
	await("a worker finds its consumer", func() (err error) {
		source, err = js.Consumer(context.Background(), "JOBS", name)
		return err
	})
	return connection, source
}

// runWorkers processes jobs until it is killed. It writes "subject index start end answer" for each, and refuses one in twenty.
func runWorkers(urls, name, count, path string) {
	file := must(os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0))
	inParallel(make([]int, must(strconv.Atoi(count))), func(int) {
		for _, source := bindWorker(urls, name); ; {
			batch, err := source.Fetch(1+rand.IntN(10), jetstream.FetchMaxWait(time.Second))
			if err == nil {
				for message := range batch.Messages() {
					handleJob(message, file)
				}
				err = batch.Error()
			}
			if err != nil {
				log.Print(err)
				time.Sleep(100 * time.Millisecond)
			}
		}
	})
}

func handleJob(message jetstream.Msg, file *os.File) {
	start := time.Now().UnixMicro()
	time.Sleep(rand.N(3 * time.Millisecond))
	word, answer := "ack", message.Ack
	switch rand.IntN(40) {
	case 0:
		word, answer = "nak", message.Nak
	case 1:
		word, answer = "nak", func() error { return message.NakWithDelay(50 * time.Millisecond) }
	}
	must(fmt.Fprintln(file, message.Subject(), must(strconv.Atoi(string(message.Data()))), start, time.Now().UnixMicro(), word))
	if err := answer(); err != nil {
		log.Print(err)
	}
}
