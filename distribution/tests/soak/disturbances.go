package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"natrium.io/tests/rig"
)

// causesOf has what each disturbance does to clients and links. One that is missing excuses no error.
var causesOf = map[string]cause{
	"SIGTERM": lostServer, "SIGKILL": lostServer,
	"jetstream": lostLeader, "balance": lostLeader, "leaders": lostLeader,
	"leafnode": lostLink | lostLeader, // the clients of the leaf node lose JetStream
	"mqtt":     closedClient, "websocket": closedClient, "http": closedClient, "monitoring": closedClient, "unload": closedClient,
}

// disturb follows a fixed order, so that each quarter gets the same disturbances.
// No store is opened right after "clocks", because it would take the objects of that moment for hours old.
func (r *run) disturb(cycle uint64) error {
	order := []string{"jetstream", "clocks", "mqtt", "websocket", "balance", "http", "SIGTERM", "leafnode",
		"store-s3", "jetstream", "monitoring", "SIGKILL", "auth-basic", "leaders", "unload"}
	what := order[(cycle-1)%uint64(len(order))]
	log.Printf("cycle %d: %s", cycle, what)
	defer history.disturb(causesOf[what])()
	if err := r.apply(what, cycle); err != nil {
		return err
	}
	return r.awaitHealth()
}

func (r *run) apply(what string, cycle uint64) error {
	switch what {
	case "SIGTERM":
		return r.restart(syscall.SIGTERM)
	case "SIGKILL":
		return r.restart(syscall.SIGKILL)
	case "leaders":
		return r.stepDown()
	case "clocks":
		return r.stepClocks(cycle)
	case "balance":
		r.check("balancing", r.moveReplica())
	case "unload":
		r.check("reloading a plugin that is not in use", r.changePlugin("RELOAD", "auth-callout"))
		r.check("unloading websocket", r.unloadBriefly("websocket"))
	default:
		r.check("reloading "+what, r.changePlugin("RELOAD", what))
	}
	return nil
}

func (r *run) changePlugin(verb, id string) error {
	r.count("plugin reloads")
	return r.reloaded.ask("PLUGIN."+verb, fmt.Sprintf(`{"id": %q, "grace": "1s"}`, id), nil)
}

type pluginList struct {
	Plugins     []struct{ ID, State, Source, Reason string }
	Uncollected int
	Refused     int `json:"refused_messages"`
}

func (s *server) plugins() (pluginList, error) {
	var answer struct{ Data pluginList }
	err := s.ask("PLUGIN.LIST", "", &answer)
	return answer.Data, err
}

func (s *server) jarOf(id string) (string, error) {
	list, err := s.plugins()
	for _, plugin := range list.Plugins {
		if plugin.ID == id {
			return filepath.Base(plugin.Source), err
		}
	}
	return "", err
}

func (r *run) unloadBriefly(id string) error {
	jar, err := r.reloaded.jarOf(id)
	if err = errors.Join(err, r.changePlugin("UNLOAD", id)); err != nil {
		return err
	}
	left, err := r.reloaded.jarOf(id)
	if left != "" {
		return errors.New("it is still listed")
	}
	time.Sleep(2 * time.Second)
	return errors.Join(err, r.reloaded.ask("PLUGIN.LOAD", fmt.Sprintf(`{"jar": %q}`, jar), nil))
}

func (s *server) checkPlugins() error {
	list, err := s.plugins()
	for _, plugin := range list.Plugins {
		if plugin.State != "active" && plugin.State != "configured" {
			return fmt.Errorf("%s is %s: %s", plugin.ID, plugin.State, plugin.Reason)
		}
	}
	if list.Refused > 0 {
		return fmt.Errorf("%d messages were refused for want of a plugin", list.Refused)
	}
	return errors.Join(err, s.checkUnloaded())
}

func (r *run) restart(signal syscall.Signal) error {
	r.count("restarts")
	if err := r.restarted.process.Stop(signal, patience); err != nil {
		return err
	}
	return r.restarted.start()
}

// stepDown leaves the other streams to the balancer, which keeps away from a stream after a step-down.
func (r *run) stepDown() (err error) {
	c := newClient("leaders", r.cluster)
	defer c.close()
	for _, name := range []string{"LIMITS", "QUEUE", "ARCHIVED"} {
		err = errors.Join(err, c.do(func(ctx context.Context) error {
			// A refusal, as during an election, only leaves this stream as it is.
			_, err := c.Conn().RequestWithContext(ctx, "$JS.API.STREAM.LEADER.STEPDOWN."+name, nil)
			return err
		}))
	}
	return err
}

func (s *server) clock() rig.Clock { return rig.Clock(s.deployment.path(s.name + ".clock")) }

// stepClocks sets the clock of one server or of all wrong by hours in both directions, and then right.
func (r *run) stepClocks(cycle uint64) (err error) {
	random := newRandom("clocks", cycle)
	servers := pick(random, [][]*server{r.all, {pick(random, r.cluster)}})
	for _, hours := range []int{-1 - random.IntN(30), 1 + random.IntN(30), 0} {
		for _, s := range servers {
			err = errors.Join(err, s.clock().Set(hours))
		}
		r.count("clock steps")
		time.Sleep(2 * time.Second)
	}
	return err
}

// moveReplica moves the unreplicated stream to the next server, with the requests of "natrium balance".
func (r *run) moveReplica() error {
	c, from := newClient("balance", r.cluster), -1
	defer c.close()
	err := c.do(func(ctx context.Context) error {
		stream, err := c.Stream(ctx, "SOLE")
		if err != nil {
			return err
		}
		if from = slices.IndexFunc(r.cluster, func(s *server) bool { return s.name == stream.CachedInfo().Cluster.Leader }); from < 0 {
			return errors.New("the stream has no leader")
		}
		return r.steady.askAPI("BALANCE.PLAN", "", nil)
	})
	if err != nil {
		return err
	}
	r.count("replicas moved")
	move := fmt.Sprintf(`{"account": %q, "stream": "SOLE", "from": %q, "to": %q, "begin": true}`,
		loadAccount, r.cluster[from].name, r.cluster[(from+1)%len(r.cluster)].name)
	return await(func() error {
		var answer struct{ State, Reason string }
		if err := r.steady.askAPI("BALANCE.MOVE", move, &answer); err != nil || answer.State == "done" {
			return err
		}
		return fmt.Errorf("the move is %s: %s", answer.State, answer.Reason)
	})
}
