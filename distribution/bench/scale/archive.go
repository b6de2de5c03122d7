// A stream that is ten times larger than the disk, with SeaweedFS as its archive.

package main

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

var (
	weed    = flag.String("weed", "weed", "archive: the executable of SeaweedFS")
	latency = flag.Duration("latency", 30*time.Millisecond, "archive: delay of each request to the bucket")
	pace    = flag.Int("pace", 0, "archive: max MB/s of the publisher, 0 for no limit")
)

const archivedBytes = 4096

var noise = func() []byte {
	all := make([]byte, 1<<20)
	rand.NewChaCha8([32]byte{}).Read(all)
	return all
}()

// body gives the bytes of message i behind its number. They do not compress.
func body(i int) []byte { return noise[i*7919%(len(noise)-archivedBytes):][:archivedBytes-8] }

func freePort() int {
	free := must(net.Listen("tcp", "127.0.0.1:0"))
	defer free.Close()
	return free.Addr().(*net.TCPAddr).Port
}

// seaweed starts an S3 server that checks signatures, and gives its address.
func (r *run) seaweed() (address string, stop func()) {
	dir := filepath.Join(r.dir, "seaweed")
	check(os.Mkdir(dir, 0o700))
	users := `{"identities":[{"name":"t","credentials":[{"accessKey":"tester","secretKey":"secret"}],"actions":["Admin"]}]}`
	check(os.WriteFile(filepath.Join(dir, "s3.json"), []byte(users), 0o600))
	arguments := strings.Fields("server -dir=. -ip=127.0.0.1 -ip.bind=127.0.0.1 -master.telemetry=false -master.peers=none " +
		"-master.volumeSizeLimitMB=4000 -volume.max=100 -s3 -s3.config=s3.json -s3.port.iceberg=0")
	for _, part := range []string{"master", "volume", "filer", "s3"} {
		port := freePort()
		arguments = append(arguments, fmt.Sprintf("-%s.port=%d", part, port), fmt.Sprintf("-%s.port.grpc=%d", part, freePort()))
		address = fmt.Sprintf("127.0.0.1:%d", port)
	}
	command := exec.CommandContext(r.interrupt, *weed, arguments...)
	command.Dir = dir
	check(command.Start())
	stop = func() { command.Process.Kill(); command.Wait() }
	create := []string{"-sf", "-X", "PUT", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", "tester:secret", "--noproxy", "*",
		"-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "http://" + address + "/bucket"}
	for end := time.Now().Add(patience); exec.Command("curl", create...).Run() != nil; time.Sleep(time.Second) {
		if time.Now().After(end) {
			stop()
			panic("SeaweedFS does not start")
		}
	}
	return address, stop
}

// delay passes requests on after -latency, and counts the gets of chunks.
// Other objects are left out, because a server that has just started checks its ownership in the background.
func delay(address string, gets *atomic.Int64) net.Listener {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: address})
	proxy.Transport = &http.Transport{MaxIdleConnsPerHost: 64, DisableCompression: true}
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	go http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if request.Method == http.MethodGet && strings.Contains(request.URL.Path, "/chunk-") {
			gets.Add(1)
		}
		time.Sleep(*latency)
		proxy.ServeHTTP(w, request)
	}))
	return listener
}

// offer publishes n messages, each again until it is acknowledged, and notes the rate.
func (r *run) offer(name, stream string, n int) {
	inbox := nats.NewInbox()
	acks := must(r.nc.SubscribeSync(inbox + ".*"))
	defer acks.Unsubscribe()
	data := make([]byte, archivedBytes)
	send := func(i int) {
		binary.LittleEndian.PutUint64(data, uint64(i))
		copy(data[8:], body(i))
		check(r.nc.PublishRequest(fmt.Sprintf("%s.%d", stream, i%100), fmt.Sprintf("%s.%d", inbox, i), data))
	}
	refused := 0
	r.rate(name, n, func() {
		begin := time.Now()
		for sent, stored := 0, 0; stored < n; {
			for ; sent < n && sent-stored < 1000; sent++ {
				if *pace > 0 && sent%100 == 0 {
					time.Sleep(time.Until(begin.Add(time.Duration(sent * archivedBytes * 1000 / *pace))))
				}
				send(sent)
			}
			if ack := must(acks.NextMsg(patience)); !bytes.Contains(ack.Data, []byte(`"error"`)) {
				stored++
			} else if refused++; bytes.Contains(ack.Data, []byte("10023")) {
				var i int
				must(fmt.Sscan(ack.Subject[len(inbox)+1:], &i))
				time.Sleep(time.Millisecond)
				send(i)
			} else {
				panic(string(ack.Data))
			}
		}
	})
	r.note(name+"_refused", refused)
}

func (r *run) rate(name string, n int, work func()) {
	begin, cpu := time.Now(), r.cpu()
	work()
	r.noteRatio(name+"_mb_s", n*archivedBytes, int(time.Since(begin).Microseconds()))
	r.noteRatio(name+"_cpu_ms_per_gb", int((r.cpu()-cpu).Milliseconds())*1e9/archivedBytes, n)
}

// compare replays the n messages of a stream, and checks every byte.
func (r *run) compare(name, stream string, n int) {
	seen := make([]bool, n)
	r.rate(name, n, func() {
		r.pull(r.consumer(stream, jetstream.ConsumerConfig{}), n, func(m jetstream.Msg) {
			i := int(binary.LittleEndian.Uint64(m.Data()))
			if seen[i] || !bytes.Equal(m.Data()[8:], body(i)) {
				panic(fmt.Errorf("message %d is wrong or comes twice", i))
			}
			seen[i] = true
		})
	})
}

type archiveState struct {
	Chunks     int
	LocalBytes int `json:"local_bytes"`
	Stored     int `json:"stored_bytes"`
}

func (r *run) archiveOf(stream string) archiveState {
	var info struct {
		State struct{ Archive archiveState }
	}
	check(json.Unmarshal(must(r.nc.Request("$JS.API.STREAM.INFO."+stream, nil, patience)).Data, &info))
	return info.State.Archive
}

func archive(r *run) {
	address, stop := r.seaweed()
	defer stop()
	var gets atomic.Int64
	proxy := delay(address, &gets)
	defer proxy.Close()
	limit := scaled(200_000_000)
	n := 10 * limit / archivedBytes
	r.options = fmt.Sprintf("max_file_store: %d", limit)
	r.plugins = fmt.Sprintf(`store-s3 { archives { cold { endpoint: "http://%s", bucket: bucket, accounts: "*"
		access_key: tester, secret_key: secret, upload_delay: "1s" } } }`, proxy.Addr())
	r.start()

	// The same without an archive, twice so that the JVM is warm. It keeps what fits.
	for _, name := range []string{"warm", "local"} {
		r.create(jetstream.StreamConfig{Name: "LOCAL"})
		r.offer(name+"_publish", "LOCAL", n*9/100)
		r.compare(name+"_replay", "LOCAL", n*9/100)
		check(r.js.DeleteStream(r.ctx, "LOCAL"))
	}

	metadata := map[string]string{"natrium.archive": "cold", "natrium.local_bytes": fmt.Sprint(limit / 4)}
	r.create(jetstream.StreamConfig{Name: "COLD", Metadata: metadata})
	r.noteMB("peak_disk", highest(time.Second, r.disk, func() { r.offer("publish", "COLD", n) }))
	expect("messages", r.count("COLD"), n)
	metadata["natrium.local_bytes"] = "0"
	must(r.js.UpdateStream(r.ctx, jetstream.StreamConfig{Name: "COLD", Subjects: []string{"COLD.>"}, Metadata: metadata}))
	r.until(func() bool { return r.archiveOf("COLD").LocalBytes == 0 })
	r.note("chunks", r.archiveOf("COLD").Chunks)
	r.noteMB("bucket", r.archiveOf("COLD").Stored)
	r.compare("cold_replay", "COLD", n)

	r.restart("restart", syscall.SIGKILL, "COLD")
	most := 0
	for stream, i := r.stream("COLD"), 1; i < 20; i++ {
		before := gets.Load()
		must(stream.GetMsg(r.ctx, uint64(i*n/20)))
		most = max(most, int(gets.Load()-before))
	}
	r.note("requests_per_get", most)
	r.settle("end")
}
