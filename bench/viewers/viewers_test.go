//go:build linux

package main

import (
	"encoding/json"
	"net/http/httptest"
	"testing"

	"golang.org/x/sys/unix"

	"distributed-counter/gateway/socketio"
	"distributed-counter/gateway/socketio/engineio"
)

// The process of the hostile clients must not inherit the viewers' sockets. If that
// process held the sockets open, a viewer that leaves would stay connected.
func TestOtherProcessesDoNotInheritViewers(t *testing.T) {
	io, err := socketio.New(socketio.Config{Namespaces: map[string]socketio.Handler{"/": open{}}})
	if err != nil {
		t.Fatal(err)
	}
	defer io.Close(t.Context())
	server := httptest.NewServer(io)
	defer server.Close()
	c, err := connectViewers(t.Context(), options{viewers: 2, videos: 1}, "ws"+server.URL[len("http"):]+"/socket.io/", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer c.leave()
	files := []int{c.poll}
	for _, v := range c.viewers {
		files = append(files, v.fd)
	}
	for _, fd := range files {
		if flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0); err != nil || flags&unix.FD_CLOEXEC == 0 {
			t.Errorf("file %d has flags %d (%v), want FD_CLOEXEC", fd, flags, err)
		}
	}
}

// open is a handler that accepts every client.
type open struct{}

func (open) Connect(*socketio.Socket, json.RawMessage) error { return nil }
func (open) Event(*socketio.Socket, socketio.Event)          {}
func (open) Disconnect(*socketio.Socket, engineio.Reason)    {}
