//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sys/unix"

	"distributed-counter/bench/program"
	"distributed-counter/gateway/socketio/sockettest"
)

// crowd holds all viewers. The viewers connect in the same way as any client. Then
// one thread reads from all their sockets. It makes as few system calls as possible,
// so that most of the machine's CPU time is left for the server under test (the contestant).
type crowd struct {
	viewers   map[int32]*viewer // by file descriptor
	poll      int               // the epoll instance
	ledger    *ledger
	measuring atomic.Pointer[tally] // nil while nothing is measured
	dropped   atomic.Int64          // viewers that were disconnected
	leaving   atomic.Bool
	done      chan struct{}
}

// tally holds what is measured at the viewers. Until [crowd.leave] has
// returned, only the reading thread may use it.
type tally struct {
	events    int
	latencies program.Times // one for each like that a viewer has seen
}

// at returns a quantile of the latencies in milliseconds, or -1 if there are
// none. The latencies must be sorted.
func (t *tally) at(q float64) float64 {
	if len(t.latencies) == 0 {
		return -1
	}
	return float64(t.latencies.At(q).Microseconds()) / 1000
}

// pollEvery is the reading thread's pause between polls. If the thread waited for events instead, each
// event would wake it, and the contestant that sends the event would spend CPU time on that
// wake-up. That would distort the result, because real viewers run on other machines and cause no such cost.
const pollEvery = 5 * time.Millisecond

// connectViewers connects the viewers, fifty at a time.
func connectViewers(ctx context.Context, o options, url string, l *ledger) (*crowd, error) {
	c := &crowd{ledger: l, viewers: make(map[int32]*viewer, o.viewers), done: make(chan struct{})}
	var err error
	if c.poll, err = syscall.EpollCreate1(syscall.EPOLL_CLOEXEC); err != nil {
		return nil, fmt.Errorf("make an epoll instance: %w", err)
	}
	all := make([]*viewer, o.viewers)
	connecting, ctx := errgroup.WithContext(ctx)
	connecting.SetLimit(50)
	for i := range all {
		connecting.Go(func() (err error) {
			if all[i], err = connect(ctx, url, string(videoID(i%o.videos))); err != nil {
				return fmt.Errorf("viewer %d: %w", i, err)
			}
			all[i].video = i % o.videos
			return nil
		})
	}
	err = connecting.Wait()
	for _, v := range all {
		if v == nil {
			continue
		}
		c.viewers[int32(v.fd)] = v
		event := syscall.EpollEvent{Events: syscall.EPOLLIN, Fd: int32(v.fd)}
		failed := syscall.EpollCtl(c.poll, syscall.EPOLL_CTL_ADD, int(event.Fd), &event)
		if failed != nil && err == nil {
			err = fmt.Errorf("register a viewer's socket with epoll: %w", failed)
		}
	}
	go c.read()
	if err != nil {
		c.leave()
		return nil, err
	}
	return c, nil
}

// connect returns a viewer of one video. It detaches the connection from the Go
// runtime, which would otherwise wake a thread for each event.
func connect(ctx context.Context, url, video string) (*viewer, error) {
	client, err := sockettest.Connect(ctx, sockettest.Options{URL: url, ReadBuffer: 1024})
	if err != nil {
		return nil, err
	}
	defer func() { _ = client.Close() }() // the duplicate of its descriptor, made below, stays open
	if err := client.Emit("register_room", map[string]any{"rooms": []string{video}}); err != nil {
		return nil, err
	}
	raw, err := client.Conn.NetConn().(*net.TCPConn).SyscallConn()
	if err != nil {
		return nil, err
	}
	v := &viewer{}
	failed := raw.Control(func(fd uintptr) { v.fd, err = unix.FcntlInt(fd, unix.F_DUPFD_CLOEXEC, 0) })
	return v, errors.Join(failed, err)
}

// read reads from the viewers that have data, until [crowd.leave] is called.
func (c *crowd) read() {
	defer close(c.done)
	const atOnce = 512
	events, buffer := make([]syscall.EpollEvent, atOnce), make([]byte, 64<<10)
	for !c.leaving.Load() {
		n, err := syscall.EpollWait(c.poll, events, 0)
		if err != nil && err != syscall.EINTR {
			fmt.Fprintln(os.Stderr, "wait for events:", err)
			return
		}
		for _, e := range events[:max(n, 0)] {
			v := c.viewers[e.Fd]
			if !v.read(buffer, c.event) {
				c.dropped.Add(1)
				_ = syscall.EpollCtl(c.poll, syscall.EPOLL_CTL_DEL, int(e.Fd), nil) // cannot fail: e.Fd is registered
			}
		}
		if n < atOnce {
			time.Sleep(pollEvery)
		}
	}
}

// event notes that a viewer has seen a video's likes up to the given total.
func (c *crowd) event(v *viewer, total int) {
	now := time.Now()
	if t := c.measuring.Load(); t != nil {
		t.events++
		for n := v.seen; n < total; n++ {
			if since, measured := c.ledger.since(now, v.video, n); measured {
				t.latencies = append(t.latencies, since)
			}
		}
	}
	v.seen = max(v.seen, total)
}

// leave closes the connections. It may be called twice.
func (c *crowd) leave() {
	if c.leaving.Swap(true) {
		return
	}
	<-c.done
	for _, v := range c.viewers {
		_ = syscall.Close(v.fd)
	}
	_ = syscall.Close(c.poll)
}
