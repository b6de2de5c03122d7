package main

import (
	"bytes"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"time"

	"natrium.io/tests/rig"
)

// network relays the routes. A cut direction holds its bytes back, as TCP does in a partition.
type network struct {
	cut       [clusterSize][clusterSize]atomic.Bool
	bad       atomic.Bool
	listeners []net.Listener
}

func newNetwork(d *deployment) *network {
	n := &network{}
	for from, s := range d.servers {
		succeed(d.ports.Assign(&s.deadEnd))
		for to, target := range d.servers {
			if to != from {
				listener := must(net.Listen("tcp", "127.0.0.1:0"))
				n.listeners, s.relayedRoutes = append(n.listeners, listener), append(s.relayedRoutes, listener.Addr().String())
				go n.relay(listener, rig.MachineNetwork().Route(s.route, target.route), from, to)
			}
		}
	}
	return n
}

func (n *network) relay(listener net.Listener, target string, from, to int) {
	for {
		near, err := listener.Accept()
		if err != nil {
			return
		}
		far, err := net.Dial("tcp", target)
		if err != nil {
			near.Close()
			continue
		}
		go n.pass(near, far, &n.cut[from][to])
		go n.pass(far, near, &n.cut[to][from])
	}
}

// pass copies one direction. Over TCP a lost or reordered packet delays all that follows it.
func (n *network) pass(in, out net.Conn, cut *atomic.Bool) {
	type piece struct {
		bytes []byte
		due   time.Time
	}
	line := make(chan piece, 64)
	defer close(line)
	go func() {
		defer out.Close()
		for next := range line {
			for time.Sleep(time.Until(next.due)); cut.Load(); {
				time.Sleep(20 * time.Millisecond)
			}
			if _, err := out.Write(next.bytes); err != nil {
				in.Close()
			}
		}
	}()
	for buffer := make([]byte, 64<<10); ; {
		count, err := in.Read(buffer)
		if err != nil {
			return
		}
		line <- piece{bytes.Clone(buffer[:count]), time.Now().Add(n.delay())}
	}
}

// delay is 100 ms ± 50 ms on a bad network, and one piece in twenty waits for a retransmission.
func (n *network) delay() time.Duration {
	if !n.bad.Load() {
		return 0
	}
	millis := 50 + rand.IntN(100)
	if rand.IntN(20) == 0 {
		millis += 400
	}
	return time.Duration(millis) * time.Millisecond
}

// mute stops what one server sends to others.
func (n *network) mute(from *server, others ...*server) {
	each(others, func(to *server) { n.cut[from.number()][to.number()].Store(true) })
}

// separate stops both directions between one server and others.
func (n *network) separate(one *server, others ...*server) {
	n.mute(one, others...)
	each(others, func(from *server) { n.mute(from, one) })
}

func (n *network) heal() {
	for i := range clusterSize * clusterSize {
		n.cut[i/clusterSize][i%clusterSize].Store(false)
	}
}

func (n *network) close() {
	each(n.listeners, func(listener net.Listener) { listener.Close() })
}
