package main

import (
	"fmt"
	"net"
)

// A server keeps its ports across restarts, so they lie below the ephemeral range, where no outgoing connection takes them.
const firstPort, lastPort, portsPerBlock = 31000, 32700, 50

// A portBlock is a range of loopback ports. Listening on the first keeps other runs away from the rest.
type portBlock struct {
	lock      net.Listener
	next, end int
}

func address(port int) string { return fmt.Sprint("127.0.0.1:", port) }

func reservePorts() *portBlock {
	for port := firstPort; port < lastPort; port += portsPerBlock {
		if lock, err := net.Listen("tcp", address(port)); err == nil {
			return &portBlock{lock, port + 1, port + portsPerBlock}
		}
	}
	panic("no block of ports is free")
}

func (b *portBlock) take() int {
	for port := b.next; port < b.end; port++ {
		if probe, err := net.Listen("tcp", address(port)); err == nil {
			must(probe.Close())
			b.next = port + 1
			return port
		}
	}
	panic("too few ports are free")
}
