package rig

import (
	"errors"
	"log"
	"strconv"
	"sync"
)

// The kinds of connection between servers.
const Routes, Gateways, LeafNodes = "routes", "gateways", "leafnodes"

const anyPort = "127.0.0.1:0"

// A Network puts a link between each two servers of a cluster, and in front of each listener for leaf nodes.
// If its Link is loopback, servers connect directly. Any goroutine may use it.
type Network struct {
	Link

	lock      sync.Mutex
	relays    map[way]*Relay
	entrances map[way]string
}

// A way leads from one listener's server to another listener. Leaf nodes and gateways come from "".
type way struct{ kind, from, to string }

// relay needs the lock.
func (n *Network) relay(w way) *Relay {
	if n.relays == nil {
		n.relays, n.entrances = map[way]*Relay{}, map[way]string{}
	}
	if n.relays[w] == nil {
		n.relays[w] = &Relay{Link: n.Link}
	}
	return n.relays[w]
}

// entrance is the address to dial. It stays the same, so that servers can restart.
func (n *Network) entrance(w way) string {
	if n.Link == (Link{}) {
		return w.to
	}
	n.lock.Lock()
	defer n.lock.Unlock()
	if n.entrances[w] == "" {
		r := n.relay(way{w.kind, min(w.from, w.to), max(w.from, w.to)})
		out, back := &r.out, &r.back
		if w.from > w.to {
			out, back = back, out
		}
		address, err := r.listen(anyPort, w.to, out, back)
		if err != nil {
			log.Panic("no relay to ", w.to, ": ", err)
		}
		if w.from == w.to {
			r.Cut()
		}
		n.entrances[w] = address
	}
	return n.entrances[w]
}

// Route is where one server reaches another, given their listeners for routes. Its way to itself is a dead end.
func (n *Network) Route(from, to string) string { return n.entrance(way{Routes, from, to}) }

// ClusterBlock is the configuration of a member of a cluster, with routes to the given listeners.
func (n *Network) ClusterBlock(name, listen string, listeners []string, options ...string) string {
	if n.Link == (Link{}) {
		return clusterBlock(name, listen, listeners, options...)
	}
	var routes []string
	for _, other := range listeners {
		if other != listen {
			routes = append(routes, n.Route(listen, other))
		}
	}
	return RelayedClusterBlock(name, listen, routes, n.Route(listen, listen), options...)
}

// Hub is where leaf nodes reach a listener.
func (n *Network) Hub(listen string) string { return n.entrance(way{LeafNodes, "", listen}) }

// HubKeys begin the leafnodes block of a hub, which must not tell its leaf nodes of a way around the link.
func (n *Network) HubKeys(listen string) string {
	if n.Link == (Link{}) {
		return "listen: " + listen
	}
	return "listen: " + listen + `, advertise: "` + n.Hub(listen) + `"`
}

// Gateway returns a new link between two clusters. The caller forwards their listeners, advertises its addresses, and closes it.
func (n *Network) Gateway() *Relay {
	n.lock.Lock()
	defer n.lock.Unlock()
	return n.relay(way{Gateways, "", strconv.Itoa(len(n.relays))})
}

// Carried counts the bytes of both directions for each kind of connection.
func (n *Network) Carried() map[string]int64 {
	n.lock.Lock()
	defer n.lock.Unlock()
	counts := map[string]int64{}
	for w, r := range n.relays {
		counts[w.kind] += r.Carried()
	}
	return counts
}

// Close ends the routes and the connections of leaf nodes.
func (n *Network) Close() (err error) {
	n.lock.Lock()
	defer n.lock.Unlock()
	for w, r := range n.relays {
		if w.kind != Gateways {
			err = errors.Join(err, r.Close())
		}
	}
	return err
}
