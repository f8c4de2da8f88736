//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// poller reads the sockets of the whole crowd, on one thread. It polls, and never waits for a socket: the gateway would
// pay for waking it, which clients on other machines do not cost.
type poller struct {
	epoll int

	mu    sync.Mutex
	links map[int32]*link // by file descriptor
}

func newPoller() (*poller, error) {
	epoll, err := syscall.EpollCreate1(syscall.EPOLL_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("make an epoll instance: %w", err)
	}
	return &poller{epoll: epoll, links: make(map[int32]*link)}, nil
}

// descriptor is a socket that the Go runtime does not know.
type descriptor int

func (d descriptor) Write(b []byte) (int, error) { return syscall.Write(int(d), b) }

// adopt takes a link's socket away from the Go runtime, which would wake a thread for each event.
func (p *poller) adopt(l *link, conn *net.TCPConn) error {
	defer func() { _ = conn.Close() }() // the duplicate of its descriptor stays open
	raw, err := conn.SyscallConn()
	if err != nil {
		return err
	}
	var fd int
	failed := raw.Control(func(original uintptr) { fd, err = unix.FcntlInt(original, unix.F_DUPFD_CLOEXEC, 0) })
	if err := errors.Join(failed, err); err != nil {
		return fmt.Errorf("duplicate a socket: %w", err)
	}
	l.out = descriptor(fd)
	p.mu.Lock()
	p.links[int32(fd)] = l
	p.mu.Unlock()
	event := syscall.EpollEvent{Events: syscall.EPOLLIN, Fd: int32(fd)}
	if err := syscall.EpollCtl(p.epoll, syscall.EPOLL_CTL_ADD, fd, &event); err != nil {
		return fmt.Errorf("register a socket with epoll: %w", err)
	}
	return nil
}

// run reads until ctx ends or a link breaks.
func (p *poller) run(ctx context.Context) error {
	const atOnce, pause = 512, 5 * time.Millisecond
	events, buffer := make([]syscall.EpollEvent, atOnce), make([]byte, 64<<10)
	for ctx.Err() == nil {
		n, err := syscall.EpollWait(p.epoll, events, 0)
		if errors.Is(err, syscall.EINTR) {
			continue
		}
		if err != nil {
			return fmt.Errorf("poll the sockets: %w", err)
		}
		for _, e := range events[:n] {
			if err := p.read(e.Fd, buffer); err != nil {
				return err
			}
		}
		if n < atOnce {
			time.Sleep(pause)
		}
	}
	return nil
}

func (p *poller) read(fd int32, buffer []byte) error {
	n, err := syscall.Read(int(fd), buffer)
	switch {
	case errors.Is(err, syscall.EAGAIN), errors.Is(err, syscall.EINTR):
		return nil
	case err != nil:
		return err
	case n == 0:
		return io.EOF
	}
	p.mu.Lock()
	l := p.links[fd]
	p.mu.Unlock()
	return l.decoder.feed(buffer[:n])
}

// close closes all sockets. No other method may be running.
func (p *poller) close() {
	for fd := range p.links {
		_ = syscall.Close(int(fd))
	}
	_ = syscall.Close(p.epoll)
}
