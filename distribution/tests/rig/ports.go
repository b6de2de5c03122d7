package rig

import (
	"errors"
	"fmt"
	"net"
)

// A server keeps its ports across restarts, so they lie below the ephemeral range, where no outgoing connection takes them.
const firstPort, lastPort, portsPerBlock = 31000, 32700, 50

// Ports is a range of loopback ports. Listening on the first keeps other runs away from the rest.
type Ports struct {
	lock      net.Listener
	next, end int
}

func address(port int) string { return fmt.Sprint("127.0.0.1:", port) }

// ReservePorts finds a range that no other run has.
func ReservePorts() (*Ports, error) {
	for port := firstPort; port < lastPort; port += portsPerBlock {
		if lock, err := net.Listen("tcp", address(port)); err == nil {
			return &Ports{lock, port + 1, port + portsPerBlock}, nil
		}
	}
	return nil, errors.New("no block of ports is free")
}

// Assign sets each of the addresses to a free one.
func (p *Ports) Assign(addresses ...*string) error {
	for ; len(addresses) > 0; p.next++ {
		if p.next == p.end {
			return errors.New("too few ports are free")
		}
		if probe, err := net.Listen("tcp", address(p.next)); err == nil {
			*addresses[0], addresses = address(p.next), addresses[1:]
			if err := probe.Close(); err != nil {
				return err
			}
		}
	}
	return nil
}

// Close frees the range.
func (p *Ports) Close() error { return p.lock.Close() }
