package main

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"natrium.io/tests/rig"
	"natrium.io/tests/web"
)

var httpOperations = []struct {
	weight int
	apply  func(*site)
}{
	{26, (*site).post}, {2, (*site).postAstray}, {6, (*site).removeMessages}, {8, (*site).readEvents},
	{18, (*site).writeKey}, {7, (*site).readKey}, {1, (*site).purgeKey},
	{12, (*site).putObject}, {3, (*site).deleteObject}, {3, (*site).addByClient}, {12, (*site).readObject},
	{1, (*site).recreate}, {1, (*site).toggleSubscriber},
}

// A site is a run that uses the candidate through HTTP and the reference through nats.go.
type site struct {
	*run
	web          *web.Client
	hasUniqueIDs bool
	js           jetstream.JetStream // of the reference
	candidateJS  jetstream.JetStream // through the server that gets the requests
	lives        map[string]*life

	subscriber    *nats.Conn
	subscriptions []*nats.Subscription
	// reply is set only during a request, because nats.go would take it for the PubAck.
	reply atomic.Pointer[string]
}

// A life is what clients have learned of a stream since its creation.
type life struct {
	subjects map[uint64]string // by sequence
	done     map[string]bool   // writes that had an idempotency key
	// What follows each sequence in its ID or ETag, and what did in the deleted stream of that name.
	marks, formerMarks map[uint64]string
}

var siteStreams = []string{"PLAIN", "LAST", "FULL", "KV_ONE", "KV_MANY", "KV_ORIGIN", "OBJ_A", "OBJ_SMALL"}

func (r *run) playHTTP(hasTime func() bool) {
	w := &site{run: r, web: &web.Client{Patience: timeout}, hasUniqueIDs: r.seed%3 != 2, lives: map[string]*life{}}
	defer w.web.Close()
	w.start()
	for _, name := range siteStreams {
		w.create(name)
	}
	w.createMirror()
	var deck []func(*site)
	for _, op := range httpOperations {
		deck = append(deck, slices.Repeat([]func(*site){op.apply}, op.weight)...)
	}
	for ; r.step < *maxOps && hasTime(); r.step++ {
		if r.step%len(deck) == 0 {
			shuffle(r, deck)
		}
		deck[r.step%len(deck)](w)
	}
	w.compareStored(siteStreams...)
}

func (w *site) start() {
	w.referenceNode = w.newNode("reference", *referencePath)
	var routes []string
	for i := range *servers {
		w.nodes = append(w.nodes, w.newNode(fmt.Sprint("n", i), *candidatePath))
		routes = append(routes, w.nodes[i].route)
	}
	var hub string
	for _, n := range w.nodes {
		if *servers > 1 {
			n.otherConfig = rig.ClusterBlock("test", n.route, routes)
		}
		if *fromLeaf {
			must(w.ports.Assign(&hub))
			n.jetStreamConfig = "domain: hub"
			n.otherConfig += fmt.Sprintf("leafnodes { %s, share_object_stores: true }\n", rig.MachineNetwork().HubKeys(hub))
		}
	}
	fronts := w.nodes
	if *fromLeaf {
		leaf := w.newNode("leaf", *candidatePath)
		leaf.jetStreamConfig = "domain: edge"
		leaf.otherConfig = fmt.Sprintf("leafnodes { remotes: [{url: \"nats://%s\"}], share_object_stores: true }\n", rig.MachineNetwork().Hub(hub))
		w.nodes, fronts = append(w.nodes, leaf), []*node{leaf}
	}
	for _, n := range fronts {
		var api string
		must(w.ports.Assign(&api))
		w.web.Addresses = append(w.web.Addresses, api)
		n.otherConfig += fmt.Sprintf("http_api { listen: %q, unique_ids: %v, idempotency_headers: [X-GitHub-Delivery] }\n", api, w.hasUniqueIDs)
	}
	for _, n := range append(w.nodes, w.referenceNode) {
		n.start("")
	}
	for _, n := range append(w.nodes, w.referenceNode) {
		n.awaitHealth()
	}
	w.reference, w.candidate = &side{Conn: w.referenceNode.connect()}, &side{Conn: w.nodes[0].connect(), isCandidate: true}
	w.subscriber = fronts[0].connect()
	patient := jetstream.WithDefaultTimeout(timeout)
	w.js, w.candidateJS = checked(jetstream.New(w.reference.Conn, patient)), checked(jetstream.New(w.candidate.Conn, patient))
	if *fromLeaf {
		w.candidateJS = checked(jetstream.NewWithDomain(fronts[0].connect(), "hub", patient))
	}
	demand(await(func() bool { _, err := w.candidateJS.AccountInfo(interrupted); return err == nil }), "JetStream cannot be reached")
}

func (w *site) onBoth(change func(jetstream.JetStream)) {
	change(w.js)
	change(w.candidateJS)
}

func (w *site) create(name string) {
	config := jetstream.StreamConfig{Name: name, Subjects: []string{"s." + name + ".*"}, AllowDirect: true, AllowRollup: true, Duplicates: time.Hour,
		Storage: pick(w.run, jetstream.FileStorage, jetstream.FileStorage, jetstream.MemoryStorage)}
	switch kind, bucket, _ := strings.Cut(name, "_"); kind {
	case "LAST":
		config.MaxMsgsPerSubject = 2
	case "FULL":
		config.MaxMsgs, config.MaxMsgSize, config.Discard = 4, 2000, jetstream.DiscardNew
	case "KV":
		config.Subjects, config.Discard, config.AllowMsgTTL = []string{"$KV." + bucket + ".>"}, jetstream.DiscardNew, bucket != "ORIGIN"
		config.MaxMsgsPerSubject, config.MaxMsgSize = histories[bucket], 2000
	case "OBJ":
		config.Subjects, config.Discard = []string{"$O." + bucket + ".C.>", "$O." + bucket + ".M.>"}, jetstream.DiscardNew
		if bucket == "SMALL" {
			config.MaxBytes = smallBucket
		}
	}
	checked(w.js.CreateStream(interrupted, config))
	config.Replicas = *servers
	checked(w.candidateJS.CreateStream(interrupted, config))
	w.lives[name] = &life{subjects: map[uint64]string{}, done: map[string]bool{}, marks: map[uint64]string{}}
	w.compareStored(name)
}

// recreate also uses the stream while it is missing.
func (w *site) recreate() {
	name := pick(w.run, "PLAIN", "LAST", "KV_ONE", "KV_MANY", "OBJ_A")
	w.log("recreate %s", name)
	w.onBoth(func(js jetstream.JetStream) { must(js.DeleteStream(interrupted, name)) })
	if kind, bucket, isBucket := strings.Cut(name, "_"); isBucket {
		w.request(pick(w.run, "GET", "PUT", "DELETE"), map[string]string{"KV": "kv/", "OBJ": "objects/"}[kind]+bucket+"/a", nil, nil, 404)
	} else {
		w.request("POST", "streams/"+name+"/s."+name+".1", nil, nil, 404)
	}
	marks := w.lives[name].marks
	w.create(name)
	w.lives[name].formerMarks = marks
}

func (w *site) toggleSubscriber() {
	w.log("subscriber %v", w.subscriptions == nil)
	if w.subscriptions == nil {
		for _, subject := range []string{"s.>", "$KV.>", "$O.>"} {
			w.subscriptions = append(w.subscriptions, checked(w.subscriber.Subscribe(subject, func(m *nats.Msg) {
				if reply := w.reply.Load(); reply != nil {
					_ = m.Respond([]byte(*reply)) // fails only without a reply subject, or at the end of the seed
				}
			})))
		}
	} else {
		for _, subscription := range w.subscriptions {
			must(subscription.Unsubscribe())
		}
		w.subscriptions = nil
	}
	must(w.subscriber.FlushTimeout(timeout))
}

// located adds the domain. Only the mirror is at the leaf node itself.
func located(path string) string {
	switch {
	case !*fromLeaf || strings.HasPrefix(path, "kv/MIRROR/"):
		return path
	case strings.Contains(path, "?"):
		return path + "&js_domain=hub"
	}
	return path + "?js_domain=hub"
}

// request demands one of the statuses.
func (w *site) request(method, path string, header http.Header, body []byte, statuses ...int) web.Answer {
	reply := pick(w.run, "", "ok", "{}", `{"stream":"OTHER","seq":7}`, `{"error":{"code":400,"description":"no order"}}`)
	w.reply.Store(&reply)
	defer w.reply.Store(nil)
	what := fmt.Sprintf("%s %s %v with %d bytes", method, path, header, len(body))
	answer, err := w.web.Exchange(method, located(path), header, body)
	w.log("%s: %d", what, answer.Status)
	w.counts[fmt.Sprint("status_", answer.Status)]++
	demand(slices.Contains(statuses, answer.Status), "%s: expected %v, seen %d %.200q %v", what, statuses, answer.Status, answer.Content, err)
	return answer
}

// statusFor gives the status that belongs to a result of nats.go.
func statusFor(err error, success int) int {
	if refusal, isRefusal := errors.AsType[*jetstream.APIError](err); isRefusal {
		if status := map[jetstream.ErrorCode]int{10054: 413, 10071: 412, 10077: 507, 10166: 400}[refusal.ErrorCode]; status != 0 {
			return status
		}
	}
	if errors.Is(err, jetstream.ErrKeyNotFound) || errors.Is(err, jetstream.ErrObjectNotFound) {
		return 404
	}
	must(err)
	return success
}

// content makes up a message, and the headers of the request that stands for it.
func (w *site) content(subject string, sizes ...int) (*nats.Msg, http.Header) {
	m, header := nats.NewMsg(subject), http.Header{"X-Unlisted": {"dropped"}}
	m.Data = make([]byte, pick(w.run, sizes...))
	if checked(w.fork().Read(m.Data)); len(m.Data) < 100 && w.oneIn(2) {
		m.Data = fmt.Appendf(nil, "é\n\"%x", m.Data)
	}
	for _, h := range [][]string{{"Content-Type", "text/plain"}, {"Content-Encoding", "gzip"}, {"ce-id", "17"}, {"Nats-Header-Color", "grün", "red"}} {
		if w.oneIn(4) {
			header[h[0]], m.Header[strings.TrimPrefix(h[0], "Nats-Header-")] = h[1:], h[1:]
		}
	}
	return m, header
}

// idempotencyKey gives half of the requests one of a few keys, so that these recur with other names, methods and conditions.
func (w *site) idempotencyKey(header http.Header, among int) (key string) {
	if w.oneIn(2) {
		key = fmt.Sprint("id", w.step/200, "-", w.Intn(among))
		header.Set(pick(w.run, "Idempotency-Key", "X-GitHub-Delivery"), key)
	}
	return key
}

func demandHeaders(answer web.Answer, stored nats.Header) {
	for name, as := range map[string]string{"Content-Type": "Nats-Header-Content-Type", "Content-Encoding": "Content-Encoding", "Color": "Nats-Header-Color"} {
		demand(slices.Equal(stored[name], answer.Header.Values(as)), "the headers %v come back as %v", stored, answer.Header)
	}
}

// learn checks an ID or an ETag without its quotes.
func (w *site) learn(l *life, id string, sequence uint64) {
	mark, hasSequence := strings.CutPrefix(id, fmt.Sprint(sequence))
	known, former, isRight := l.marks[sequence], l.formerMarks[sequence], mark == ""
	if w.hasUniqueIDs {
		isRight = strings.HasPrefix(mark, "-") && mark != former && (known == "" || known == mark)
	}
	demand(hasSequence && isRight, "sequence %d is called %q; the mark is %q and was %q", sequence, id, known, former)
	l.marks[sequence] = mark
}

// compareStored waits, because chunks may be purged after the answer.
func (w *site) compareStored(names ...string) {
	for _, name := range names {
		var want, got []string
		isSame := await(func() bool {
			want, got = w.both(func(c *side) []string { return c.contents(name) })
			return slices.Equal(want, got)
		})
		demand(isSame, "%s differs at %s", name, firstDifference(want, got))
	}
}

func (c *side) contents(name string) (all []string) {
	messages, end := c.collect("DIRECT.GET."+name, object{"seq": 1, "batch": 4000, "max_bytes": 32 << 20}, 4001)
	if all = append(all, end.Header.Get("Status")); strings.HasPrefix(name, "OBJ_") {
		return append(all, describeObjects(messages)...)
	}
	for _, m := range messages {
		if strings.HasPrefix(name, "KV_") && m.Header.Get(nats.MsgIdHdr) != "" {
			m.Header.Set(nats.MsgIdHdr, "scoped") // in a form that is the plugin's own
		}
		m.Header = joined(m.Header)
		all = append(all, fromDirect(m).String())
	}
	return all
}

// joined lets a digest see all values of a header.
func joined(header nats.Header) nats.Header {
	header = maps.Clone(header)
	for name, values := range header {
		header.Set(name, strings.Join(values, ","))
	}
	return header
}

// demand ends the seed unless a condition holds.
func demand(holds bool, format string, args ...any) {
	if !holds {
		panic(fmt.Sprintf(format, args...))
	}
}
