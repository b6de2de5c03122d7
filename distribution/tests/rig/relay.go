package rig

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
)

// A Relay forwards TCP connections, and can be cut.
type Relay struct {
	listeners []net.Listener
	carried   counter

	lock  sync.Mutex
	isCut bool
	open  []net.Conn
}

// Forward listens at an address on behalf of the target.
func (r *Relay) Forward(address, target string) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	r.listeners = append(r.listeners, listener)
	go func() {
		for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
			go r.carry(near, target)
		}
	}()
	return nil
}

// carry passes any error on by closing both ends.
func (r *Relay) carry(near net.Conn, target string) {
	defer near.Close()
	if !r.admit(near) {
		return
	}
	far, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	go func() {
		defer far.Close()
		io.Copy(far, io.TeeReader(near, &r.carried))
	}()
	io.Copy(near, io.TeeReader(far, &r.carried))
}

func (r *Relay) admit(connection net.Conn) bool {
	r.lock.Lock()
	defer r.lock.Unlock()
	if !r.isCut {
		r.open = append(r.open, connection)
	}
	return !r.isCut
}

// Cut closes all connections, and new ones until Mend.
func (r *Relay) Cut() {
	r.lock.Lock()
	defer r.lock.Unlock()
	for _, connection := range r.open {
		connection.Close()
	}
	r.isCut, r.open = true, nil
}

// Mend admits connections again.
func (r *Relay) Mend() {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.isCut = false
}

// Close ends all connections and frees the addresses.
func (r *Relay) Close() (err error) {
	r.Cut()
	for _, listener := range r.listeners {
		err = errors.Join(err, listener.Close())
	}
	return err
}

// Carried counts the bytes of both directions.
func (r *Relay) Carried() int64 { return r.carried.Load() }

type counter struct{ atomic.Int64 }

func (c *counter) Write(data []byte) (int, error) {
	c.Add(int64(len(data)))
	return len(data), nil
}
