package main

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// moveBetweenClusters scales down first, because west has two servers.
func (t turn) moveBetweenClusters() error {
	defer t.resetReplicas()
	count := 1 + t.choices.IntN(2)
	atHome := object{"num_replicas": count}
	if err := t.update(atHome); err != nil {
		return err
	}
	t.awaitReplicas(count)
	err := t.update(with(atHome, object{"placement": object{"cluster": west}}))
	if err == nil && t.choices.IntN(4) == 0 {
		t.pause()
		if t.changeUnderLoad("STREAM.CANCEL_MOVE."+t.name, nil) == nil { // else the move was faster
			t.count("moves-cancelled", 1)
		}
	} else if err == nil {
		t.awaitCluster(west, count)
		t.audit()
	}
	t.expect(t.name+" can move back", func() error { return t.update(atHome) })
	t.awaitCluster(east, count)
	return err
}

func (s *stream) awaitCluster(name string, replicas int) {
	s.expect(s.name+" is in "+name, func() error {
		if info, _ := s.awaitReplicas(replicas); info.Cluster.Name != name {
			return fmt.Errorf("%+v", info.Cluster)
		}
		return nil
	})
}

// cutGateway parts the clusters briefly, or until each takes the other's servers for offline.
func (t turn) cutGateway() error {
	defer t.beginServerOutage()()
	defer inBackground(t.ctx, t.surge)()
	t.pause()
	t.wan.Cut()
	sleep(t.ctx, pick[time.Duration](t.choices, 50, 1000, 6000)*time.Millisecond)
	t.wan.Mend()
	t.awaitHealth()
	return nil
}

// staleStream is deleted while its only server is down.
const staleStream = "STALE"

// returnRemovedServer starts a server again that was removed while it was down. It may not rejoin for minutes, so it is then replaced.
func (t turn) returnRemovedServer() error {
	s := pick(t.choices, t.servers[homeSize():]...)
	defer t.holdStreams(func(kind) bool { return true })()
	t.awaitHealth()
	c, system := t.connect(t.servers[0], t.accountName(neighbor)), t.connect(t.servers[0], systemAccount)
	if t.hasFailed() {
		return nil
	}
	defer c.Close()
	defer system.Close()
	config := object{"name": staleStream, "placement": object{"cluster": west, "tags": []string{s.tag}}}
	t.expect(staleStream+" can be created", func() error { return c.api("STREAM.CREATE."+staleStream, config, nil) })
	t.expect(staleStream+" accepts a publish", func() error { return c.ask(nats.NewMsg(staleStream), toLeader, nil) })

	defer t.beginServerOutage()()
	t.require("kill "+s.name, s.kill())
	t.expect(staleStream+" can be deleted", func() error { return unlessNotFound(c.api("STREAM.DELETE."+staleStream, nil, nil)) })
	t.removeServer(system, s.name)
	t.verifyReturn(s, c, system)
	if t.hasFailed() || !t.require("stop "+s.name, s.stop()) {
		return nil
	}
	s.name = fmt.Sprint(s.tag, "-", time.Now().Unix())
	t.require("start "+s.name, s.start())
	t.awaitHealth()
	return nil
}

func (r *round) verifyReturn(s *server, c, system *client) {
	defer inBackground(r.ctx, every(20*time.Millisecond, func() {
		if c.ask(nats.NewMsg(staleStream), toLeader, nil) == nil {
			r.fault("the removed server %s has acknowledged a publish to a deleted stream", s.name)
		}
	}))()
	r.require("start "+s.name, s.start())
	r.expect(s.name+" knows of its removal", func() error {
		if err := s.checkHealth(); err == nil || !strings.Contains(err.Error(), "meta layer is not running") {
			return fmt.Errorf("its health is: %v", err)
		}
		return nil
	})
	r.expect(s.name+" drops its replicas", func() error {
		var answer struct{ Data struct{ Streams int } }
		request := jsonRequest("$SYS.REQ.SERVER.PING.JSZ", object{"server_name": s.name, "exact_match": true})
		if err := system.ask(request, toLeader, &answer); err != nil || answer.Data.Streams == 0 {
			return err
		}
		return errors.New("it has streams")
	})
}
