package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"natrium.io/tests/rig"
)

// East has the streams and the majority of the meta group. West has the leaf node.
const east, west = "east", "west"

const leafConfig = `server_name: leaf, listen: %s, http: %s
include accounts.conf
include remotes.conf
`

const linkConfig = `leafnodes { %s }
gateway { name: %s, listen: %s, advertise: %q, gateways: [{name: %s, urls: [nats://%s]}] }
`

func isSupercluster() bool { return *serverCount == 5 }

// homeSize is the number of servers in the cluster that has the streams.
func homeSize() int { return min(*serverCount, 3) }

func clusterOf(number int) string {
	if number < homeSize() {
		return east
	}
	return west
}

// domain lets the clients of the leaf node reach JetStream.
func domain() string {
	if isSupercluster() || hasLargeMessages() {
		return "hub"
	}
	return ""
}

func domainAt(isLeaf bool) string {
	if isLeaf {
		return "edge"
	}
	return domain()
}

func (d *deployment) joinClusters() error {
	for _, s := range d.servers {
		if err := d.ports.Assign(&s.gateway, &s.relay, &s.leafnodes); err != nil {
			return err
		}
		forward := d.wan.Forward
		if s.cluster == east {
			forward = d.wan.ForwardBack
		}
		if err := forward(s.relay, s.gateway); err != nil {
			return err
		}
	}
	return d.addLeaf()
}

func (d *deployment) addLeaf() error {
	d.leaf = &server{deployment: d, tag: "leaf", name: "leaf"}
	return d.ports.Assign(&d.leaf.client, &d.leaf.monitor, &d.leaf.mqtt)
}

// processes are the servers and the leaf node.
func (d *deployment) processes() []*server {
	if d.leaf == nil {
		return d.servers
	}
	return append(slices.Clone(d.servers), d.leaf)
}

// entrances are where a tenant's publishers and workers may connect.
func (d *deployment) entrances(t tenant) []*server {
	if t == home && isSupercluster() {
		return d.processes()
	}
	return d.servers
}

func (d *deployment) addresses(cluster string, addressOf func(*server) string) (all []string) {
	for _, s := range d.servers {
		if s.cluster == cluster {
			all = append(all, addressOf(s))
		}
	}
	return all
}

func (s *server) linkConfig() string {
	other := map[string]string{east: west, west: east}[s.cluster]
	relays := s.deployment.addresses(other, func(s *server) string { return s.relay })
	return fmt.Sprintf(linkConfig, rig.MachineNetwork().HubKeys(s.leafnodes), s.cluster, s.gateway, s.relay, other, strings.Join(relays, ", nats://"))
}

// writeRemotes connects the leaf node, if there is one, in an account.
func (d *deployment) writeRemotes(account string) error {
	if d.leaf == nil {
		return nil
	}
	urls := d.addresses(clusterOf(len(d.servers)-1), func(s *server) string {
		return fmt.Sprintf(`"nats://%s:%[1]s@%s"`, account, rig.MachineNetwork().Hub(s.leafnodes))
	})
	content := fmt.Appendf(nil, "leafnodes { remotes: [{account: %s, urls: [%s]}] }\n", account, strings.Join(urls, ", "))
	if hasLargeMessages() {
		content = fmt.Appendf(content, edgeAccounts, account)
	}
	return os.WriteFile(d.path("remotes.conf"), content, 0o644)
}

// awaitLinks waits until a message gets from each process to each other, which health does not promise.
func (r *round) awaitLinks() {
	var clients []*client
	for _, s := range r.processes() {
		c := r.connect(s, r.accountName(home))
		if c == nil {
			return
		}
		defer c.Close()
		clients = append(clients, c)
	}
	subject := nats.NewInbox()
	inParallel(clients, func(c *client) {
		heard, err := c.SubscribeSync(subject + c.ConnectedServerName())
		if !r.require("subscribe", err) {
			return
		}
		for _, sender := range clients {
			name := sender.ConnectedServerName()
			r.expect(name+" reaches "+c.ConnectedServerName(), func() error {
				for err := sender.Publish(heard.Subject, []byte(name)); ; {
					message, silence := heard.NextMsg(200 * time.Millisecond)
					if err = errors.Join(err, silence); err != nil || string(message.Data) == name {
						return err
					}
				}
			})
		}
	})
}
