package rig

import (
	"bytes"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// A Link is the way between two machines. It loses no packets and has no slow start. The zero value is loopback.
type Link struct {
	RoundTrip time.Duration
	// Mbit is the Mbit/s that all connections share in each direction, or 0 for no limit.
	Mbit float64
}

const (
	// linkBuffer is how much a link queues before it stops reading from its senders.
	linkBuffer      = 50 * time.Millisecond
	ethernetSegment = 1460
	largestPacket   = 256 << 10
)

// TimeFor is how long so many bytes occupy one direction.
func (l Link) TimeFor(bytes int) time.Duration {
	if l.Mbit == 0 {
		return 0
	}
	return time.Duration(float64(bytes) * 8000 / l.Mbit)
}

// packetSize lets the connections take turns of 10 ms.
func (l Link) packetSize() int {
	if l.Mbit == 0 {
		return largestPacket
	}
	return min(largestPacket, max(ethernetSegment, int(l.Mbit*1250)))
}

// shapeSocket keeps the kernel from hiding megabytes in front of a thin link, as it does with loopback's large segments.
func (l Link) shapeSocket(_, _ string, socket syscall.RawConn) error {
	if l.packetSize() == largestPacket {
		return nil
	}
	var refused error
	err := socket.Control(func(fd uintptr) {
		refused = errors.Join(syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_MAXSEG, ethernetSegment),
			syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 16<<10+2*l.packetSize()))
	})
	return errors.Join(err, refused)
}

// A wire is one direction of a link, which the goroutines of all its connections share.
type wire struct {
	carried atomic.Int64

	lock   sync.Mutex
	freeAt time.Time
}

// occupy returns when the wire has sent all that it had, and then worked for so long.
func (w *wire) occupy(length time.Duration) time.Time {
	w.lock.Lock()
	defer w.lock.Unlock()
	if now := time.Now(); w.freeAt.Before(now) {
		w.freeAt = now
	}
	w.freeAt = w.freeAt.Add(length)
	return w.freeAt
}

type packet struct {
	data    []byte
	arrival time.Time
}

// carry copies one direction of a connection, and closes the receiver's end after the last byte.
func (l Link) carry(w *wire, sender, receiver net.Conn) {
	underWay := make(chan packet, 4096)
	// No packet is taken on during a write, so a receiver that does not read holds its sender up.
	writing := make(chan struct{}, 1)
	go func() {
		defer close(underWay)
		for buffer := make([]byte, l.packetSize()); ; {
			count, err := sender.Read(buffer)
			if err != nil {
				return
			}
			writing <- struct{}{}
			<-writing
			sent := w.occupy(l.TimeFor(count))
			underWay <- packet{bytes.Clone(buffer[:count]), sent.Add(l.RoundTrip / 2)}
			time.Sleep(time.Until(sent) - linkBuffer)
		}
	}()
	defer receiver.Close()
	for next := range underWay {
		time.Sleep(time.Until(next.arrival))
		writing <- struct{}{}
		// The other direction meets the same error, and closes the sender once it has delivered the receiver's last words.
		count, _ := receiver.Write(next.data)
		<-writing
		w.carried.Add(int64(count))
	}
}
