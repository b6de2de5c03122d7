package rig

import (
	"bytes"
	"io"
	"net"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// The tests of time run on synctest's clock. This link carries a megabyte in a second.
var thin = Link{RoundTrip: 60 * time.Millisecond, Mbit: 8}

func checked[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func pipeOver(l Link, w *wire) (sender, receiver net.Conn) {
	sender, entrance := net.Pipe()
	exit, receiver := net.Pipe()
	go l.carry(w, entrance, exit)
	return sender, receiver
}

// transfer sends so many bytes over each wire at once, and returns when the senders and the receivers were done.
func transfer(t *testing.T, l Link, size int, wires ...*wire) (sent, received time.Duration) {
	data, begin := bytes.Repeat([]byte("0123456"), size)[:size], time.Now()
	var senders, receivers sync.WaitGroup
	for _, w := range wires {
		sender, receiver := pipeOver(l, w)
		senders.Go(func() {
			defer sender.Close()
			checked(sender.Write(data))
		})
		receivers.Go(func() {
			if !bytes.Equal(checked(io.ReadAll(receiver)), data) {
				t.Error("other bytes have arrived")
			}
		})
	}
	senders.Wait()
	sent = time.Since(begin)
	receivers.Wait()
	return sent, time.Since(begin)
}

func TestTimeOfTransfers(t *testing.T) {
	shared := &wire{}
	for name, row := range map[string]struct {
		link  Link
		wires []*wire
		want  time.Duration
	}{
		"loopback":        {Link{}, []*wire{{}}, 0},
		"long":            {Link{RoundTrip: thin.RoundTrip}, []*wire{{}}, 30 * time.Millisecond},
		"thin":            {thin, []*wire{{}}, 1030 * time.Millisecond},
		"one direction":   {thin, []*wire{shared, shared, shared}, 3030 * time.Millisecond},
		"both directions": {thin, []*wire{{}, {}}, 1030 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			if _, took := transfer(t, row.link, 1e6, row.wires...); took != row.want {
				t.Errorf("%s takes %v instead of %v", name, took, row.want)
			}
		})
	}
}

func TestBufferIsShort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if sent, _ := transfer(t, thin, 1e6, &wire{}); sent < time.Second-linkBuffer-thin.TimeFor(thin.packetSize()) {
			t.Errorf("the sender is done after %v", sent)
		}
	})
}

func TestReceiverHoldsSenderUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sender, receiver := pipeOver(thin, &wire{})
		sender.SetWriteDeadline(time.Now().Add(time.Minute))
		if count, _ := sender.Write(make([]byte, 1e6)); count > 110_000 {
			t.Errorf("the link has taken %d bytes that nobody reads", count)
		}
		sender.Close()
		checked(io.ReadAll(receiver))
	})
}

func TestRoutesOfTwoServersShareOneLink(t *testing.T) {
	a, b, network := checked(net.Listen("tcp", anyPort)), checked(net.Listen("tcp", anyPort)), &Network{Link: thin}
	defer a.Close()
	defer b.Close()
	defer network.Close()
	for _, pair := range [][2]net.Listener{{a, b}, {b, a}} {
		caller := checked(net.Dial("tcp", network.Route(pair[0].Addr().String(), pair[1].Addr().String())))
		checked(caller.(*net.TCPConn).SyscallConn()).Control(func(fd uintptr) {
			if size := checked(syscall.GetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_MAXSEG)); size > ethernetSegment {
				t.Errorf("segments have %d bytes", size)
			}
		})
		checked(caller.Write([]byte("hello")))
		caller.Close()
		called := checked(pair[1].Accept())
		checked(io.ReadAll(called))
		called.Close()
	}
	for _, r := range network.relays {
		if out, back := r.out.carried.Load(), r.back.carried.Load(); out != 5 || back != 5 {
			t.Errorf("a link has carried %d and %d bytes", out, back)
		}
	}
}

func TestGossipFindsDeadEnd(t *testing.T) {
	listener, network := checked(net.Listen("tcp", anyPort)), &Network{Link: thin}
	defer listener.Close()
	defer network.Close()
	own := listener.Addr().String()
	_, advertised, _ := strings.Cut(network.ClusterBlock("c", own, []string{own}), "advertise: ")
	caller := checked(net.Dial("tcp", strings.Fields(advertised)[0]))
	defer caller.Close()
	caller.SetDeadline(time.Now().Add(time.Minute))
	if _, err := caller.Read(make([]byte, 1)); err != io.EOF {
		t.Errorf("the advertised address stays open: %v", err)
	}
}
