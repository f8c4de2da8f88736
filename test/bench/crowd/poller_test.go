//go:build linux

package main

import (
	"net"
	"testing"

	"golang.org/x/sys/unix"
)

// If the process of the hostile clients inherited the sockets, a follower that leaves would stay connected.
func TestOtherProcessesDoNotInheritFollowers(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	conn, err := dial(t.Context(), "tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	p, err := newPoller()
	if err != nil {
		t.Fatal(err)
	}
	defer p.close()
	l := new(link)
	if err := p.adopt(l, conn.(*net.TCPConn)); err != nil {
		t.Fatal(err)
	}
	for _, fd := range []int{p.epoll, int(l.out.(descriptor))} {
		if flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0); err != nil || flags&unix.FD_CLOEXEC == 0 {
			t.Errorf("file %d has flags %d (%v), want FD_CLOEXEC", fd, flags, err)
		}
	}
}
