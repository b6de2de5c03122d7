package main

import (
	"errors"
	"io"
	"net"
	"sync"
)

// A wan relays the connections between the clusters, and can be cut.
type wan struct {
	listeners []net.Listener

	lock  sync.Mutex
	isCut bool
	open  []net.Conn
}

func (w *wan) relay(address, target string) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return err
	}
	w.listeners = append(w.listeners, listener)
	go func() {
		for near, err := listener.Accept(); err == nil; near, err = listener.Accept() {
			go w.carry(near, target)
		}
	}()
	return nil
}

// carry passes any error on by closing both ends.
func (w *wan) carry(near net.Conn, target string) {
	defer near.Close()
	if !w.admit(near) {
		return
	}
	far, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	go func() {
		defer far.Close()
		io.Copy(far, near)
	}()
	io.Copy(near, far)
}

func (w *wan) admit(connection net.Conn) bool {
	w.lock.Lock()
	defer w.lock.Unlock()
	if !w.isCut {
		w.open = append(w.open, connection)
	}
	return !w.isCut
}

func (w *wan) cut() {
	w.lock.Lock()
	defer w.lock.Unlock()
	for _, connection := range w.open {
		connection.Close()
	}
	w.isCut, w.open = true, nil
}

func (w *wan) mend() {
	w.lock.Lock()
	defer w.lock.Unlock()
	w.isCut = false
}

func (w *wan) close() (err error) {
	w.cut()
	for _, listener := range w.listeners {
		err = errors.Join(err, listener.Close())
	}
	return err
}
