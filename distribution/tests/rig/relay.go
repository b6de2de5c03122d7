package rig

import (
	"context"
	"errors"
	"net"
	"sync"
)

// A Relay forwards TCP connections over one link, and can be cut. Any goroutine may use it once it forwards.
type Relay struct {
	Link
	out, back wire
	listeners []net.Listener

	lock  sync.Mutex
	isCut bool
	open  map[net.Conn]bool
}

// Forward listens at an address on behalf of a target at the link's far end.
func (r *Relay) Forward(address, target string) error {
	_, err := r.listen(address, target, &r.out, &r.back)
	return err
}

// ForwardBack is Forward for a target at the near end, so its connections use the directions the other way round.
func (r *Relay) ForwardBack(address, target string) error {
	_, err := r.listen(address, target, &r.back, &r.out)
	return err
}

func (r *Relay) listen(address, target string, toTarget, fromTarget *wire) (bound string, err error) {
	listener, err := (&net.ListenConfig{Control: r.shapeSocket}).Listen(context.Background(), "tcp", address)
	if err != nil {
		return "", err
	}
	r.listeners = append(r.listeners, listener)
	go func() {
		for caller, err := listener.Accept(); err == nil; caller, err = listener.Accept() {
			go r.connect(caller, target, toTarget, fromTarget)
		}
	}()
	return listener.Addr().String(), nil
}

// connect passes any error on by closing both ends.
func (r *Relay) connect(caller net.Conn, target string, toTarget, fromTarget *wire) {
	defer r.release(caller)
	if !r.admit(caller) {
		return
	}
	called, err := (&net.Dialer{Control: r.shapeSocket}).Dial("tcp", target)
	if err != nil {
		return
	}
	defer r.release(called)
	if !r.admit(called) {
		return
	}
	var directions sync.WaitGroup
	directions.Go(func() { r.carry(toTarget, caller, called) })
	r.carry(fromTarget, called, caller)
	directions.Wait()
}

func (r *Relay) admit(connection net.Conn) bool {
	r.lock.Lock()
	defer r.lock.Unlock()
	if r.open == nil {
		r.open = map[net.Conn]bool{}
	}
	r.open[connection] = true
	return !r.isCut
}

func (r *Relay) release(connection net.Conn) {
	r.lock.Lock()
	defer r.lock.Unlock()
	connection.Close()
	delete(r.open, connection)
}

// Cut closes all connections, and new ones until Mend.
func (r *Relay) Cut() {
	r.lock.Lock()
	defer r.lock.Unlock()
	for connection := range r.open {
		connection.Close()
	}
	r.isCut = true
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
func (r *Relay) Carried() int64 { return r.out.carried.Load() + r.back.carried.Load() }
