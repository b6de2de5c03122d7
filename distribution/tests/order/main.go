// The Go client's part of order.py: it fills streams, runs workers and measures throughput.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

var (
	servers  = flag.String("servers", "", "URLs, separated by commas")
	name     = flag.String("consumer", "", "a consumer of the stream JOBS")
	workers  = flag.Int("workers", 1, "workers, each with a connection")
	keys     = flag.Int("keys", 10000, "fill: keys")
	messages = flag.Int("messages", 0, "fill: messages to publish; drain: messages to process")
	first    = flag.Int("first", 0, "fill: how many messages each key has had")
	bursts   = flag.Bool("bursts", false, "fill: a key's messages come close together, not at random")
	sleep    = flag.Duration("sleep", 0, "drain: the work for each message")
	prefetch = flag.Int("prefetch", 100, "drain: messages that each worker asks for in advance")
	output   = flag.String("log", "", "work: the file for the deliveries")
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func connect() jetstream.JetStream {
	conn := must(nats.Connect(*servers, nats.MaxReconnects(-1), nats.ReconnectWait(250*time.Millisecond), nats.RetryOnFailedConnect(true)))
	return must(jetstream.New(conn, jetstream.WithPublishAsyncMaxPending(4000), jetstream.WithDefaultTimeout(2*time.Second)))
}

func consumer(js jetstream.JetStream) jetstream.Consumer {
	for {
		found, err := js.Consumer(context.Background(), "JOBS", *name)
		if err == nil {
			return found
		}
		log.Print(err)
		time.Sleep(250 * time.Millisecond)
	}
}

// fill publishes to jobs.KEY. The payload counts the key's messages from 0, padded to 128 bytes.
func fill() {
	js, random := connect(), rand.New(rand.NewSource(1))
	order := make([]int, *messages)
	for i := range order {
		order[i] = i * *keys / *messages
	}
	window := len(order)
	if *bursts {
		window = 2000
	}
	for from := 0; from < len(order); from += window {
		part := order[from:min(from+window, len(order))]
		random.Shuffle(len(part), func(i, j int) { part[i], part[j] = part[j], part[i] })
	}
	counts := make([]int, *keys)
	for _, key := range order {
		message := nats.NewMsg("jobs." + strconv.Itoa(key))
		message.Header.Set("Key", strconv.Itoa(key))
		message.Data = fmt.Appendf(nil, "%0128d", *first+counts[key])
		counts[key]++
		must(js.PublishMsgAsync(message, jetstream.WithStallWait(time.Minute)))
	}
	<-js.PublishAsyncComplete()
}

// work processes messages until it is killed, and writes "subject index start end verdict" for each.
func work() {
	file := must(os.OpenFile(*output, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644))
	for range *workers {
		go func() {
			source := consumer(connect())
			for {
				batch, err := source.Fetch(1+rand.Intn(10), jetstream.FetchMaxWait(time.Second))
				if err != nil {
					time.Sleep(100 * time.Millisecond)
					continue
				}
				for message := range batch.Messages() {
					start := time.Now().UnixMicro()
					time.Sleep(time.Duration(rand.Intn(3000)) * time.Microsecond)
					verdict, answer := "ack", message.Ack
					if roll := rand.Intn(40); roll == 0 {
						verdict, answer = "nak", message.Nak
					} else if roll == 1 {
						verdict, answer = "nak", func() error { return message.NakWithDelay(50 * time.Millisecond) }
					}
					index := must(strconv.Atoi(string(message.Data())))
					must(fmt.Fprintln(file, message.Subject(), index, start, time.Now().UnixMicro(), verdict))
					if err := answer(); err != nil {
						log.Print(err)
					}
				}
				if batch.Error() != nil {
					time.Sleep(100 * time.Millisecond)
				}
			}
		}()
	}
	select {}
}

// drain acknowledges so many messages, and prints how many a second.
func drain() {
	var done atomic.Int64
	finished := make(chan time.Time, 1)
	handle := func(message jetstream.Msg) {
		time.Sleep(*sleep)
		must(0, message.Ack())
		if done.Add(1) == int64(*messages) {
			finished <- time.Now()
		}
	}
	sources := make([]jetstream.Consumer, *workers)
	for i := range sources {
		sources[i] = consumer(connect())
	}
	start := time.Now()
	for _, source := range sources {
		must(source.Consume(handle, jetstream.PullMaxMessages(*prefetch)))
	}
	fmt.Println(int(float64(*messages) / (<-finished).Sub(start).Seconds()))
}

func main() {
	flag.Parse()
	command, known := map[string]func(){"fill": fill, "work": work, "drain": drain}[flag.Arg(0)]
	if !known {
		log.Fatal("usage: client [flags] fill|work|drain")
	}
	command()
}
