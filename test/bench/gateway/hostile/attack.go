//go:build linux

package hostile

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// Report counts what the hostile clients of one kind did, and what the gateway
// did to them.
type Report struct {
	Kind    string `json:"kind"`
	Reason  string `json:"reason"`  // the metric label under which the gateway counts these clients if it drops them
	Clients int    `json:"clients"` // the maximum number of clients that are connected at once

	Connected int         `json:"connected"`
	Refused   map[int]int `json:"refused"` // by status
	Failed    int         `json:"failed"`  // attempts to connect that failed without a refusal
	Pieces    int         `json:"pieces"`  // how many times a client began to send its kind's repeated message
	Dropped   int         `json:"dropped"` // clients that the gateway disconnected
	Left      int         `json:"left"`    // clients that left by themselves, or when the attack ended
}

// Gather is how long an attack takes to reach its full strength. By then, each
// kind has connected as many clients as its rate and the gateway's limits allow.
const Gather = 7 * time.Second

// Attack attacks the gateway at the given loopback address until ctx ends. The function room
// must return the id of video i; the videos that get likes must have the lowest numbers.
// Attack returns an error only if this machine cannot run the attack. Failed and refused
// connections are not errors: the reports count them.
func Attack(ctx context.Context, to string, room func(i int) string) ([]Report, error) {
	all := kinds(room)
	reports, failed := make([]Report, len(all)), make([]error, len(all))
	var attacking sync.WaitGroup
	for i := range all {
		attacking.Go(func() {
			reports[i], failed[i] = all[i].attack(ctx, to)
		})
	}
	attacking.Wait()
	return reports, errors.Join(failed...)
}

// tick is the interval at which all sockets of one kind of client are served.
const tick = 50 * time.Millisecond

// crowd holds the clients of one kind.
type crowd struct {
	*kind
	to      string
	poll    int // an epoll instance that reports dropped sockets
	sockets map[int32]*socket
	report  Report
	buffer  []byte
}

// attack keeps up to k.clients clients connected until ctx ends, and makes
// them behave as the kind describes.
func (k *kind) attack(ctx context.Context, to string) (Report, error) {
	c := &crowd{kind: k, to: to, sockets: make(map[int32]*socket), buffer: make([]byte, 16<<10),
		report: Report{Kind: k.name, Reason: k.reason, Clients: k.clients, Refused: make(map[int]int)}}
	var err error
	if c.poll, err = unix.EpollCreate1(unix.EPOLL_CLOEXEC); err != nil {
		return c.report, fmt.Errorf("make an epoll instance: %w", err)
	}
	defer func() { _ = unix.Close(c.poll) }()
	ticks := time.NewTicker(tick)
	defer ticks.Stop()
	for owed := 0.0; ctx.Err() == nil; {
		if err := c.serve(); err != nil {
			return c.report, err
		}
		owed = min(owed+float64(k.connects)*tick.Seconds(), max(1, float64(k.connects)*tick.Seconds()))
		for ; owed >= 1 && len(c.sockets) < k.clients && ctx.Err() == nil; owed-- {
			if err := c.connect(ctx); err != nil {
				return c.report, err
			}
		}
		select {
		case <-ticks.C:
		case <-ctx.Done():
		}
	}
	if err := c.serve(); err != nil {
		return c.report, err
	}
	for fd := range c.sockets {
		c.end(fd, &c.report.Left)
	}
	return c.report, nil
}

// connect connects one more client.
func (c *crowd) connect(ctx context.Context) error {
	s, err := c.kind.connect(ctx, c.to, c.report.Connected)
	var no refusal
	switch {
	case errors.As(err, &no):
		c.report.Refused[int(no)]++
	case err == nil:
		c.report.Connected++
		return c.watch(s)
	case ctx.Err() == nil:
		c.report.Failed++
	}
	return nil
}

// watch adds a connected socket to the crowd and to its epoll instance.
func (c *crowd) watch(s *socket) error {
	c.sockets[int32(s.fd)] = s
	// Do not subscribe to events for reading or writing. Then each event means
	// that the gateway has dropped the socket.
	event := unix.EpollEvent{Events: unix.EPOLLRDHUP, Fd: int32(s.fd)}
	if err := unix.EpollCtl(c.poll, unix.EPOLL_CTL_ADD, s.fd, &event); err != nil {
		return fmt.Errorf("register a hostile client's socket with epoll: %w", err)
	}
	return nil
}

// serve removes the sockets that the gateway has dropped. It then reads and writes
// on the remaining sockets, as their kind demands.
func (c *crowd) serve() error {
	events := make([]unix.EpollEvent, 256)
	for n := len(events); n == len(events); {
		var err error
		if n, err = unix.EpollWait(c.poll, events, 0); err != nil && err != unix.EINTR {
			return fmt.Errorf("wait for epoll events of the hostile clients: %w", err)
		}
		for _, e := range events[:max(n, 0)] {
			c.end(e.Fd, &c.report.Dropped)
		}
	}
	now := time.Now()
	for fd, s := range c.sockets {
		if c.drains {
			s.drain(c.buffer)
		}
		if c.pieces > 0 && !now.Before(s.due) && s.push(c.piece, now.Add(time.Second/time.Duration(c.pieces)-tick/2)) {
			c.report.Pieces++
		}
		if c.stays > 0 && now.Sub(s.began) >= c.stays {
			c.end(fd, &c.report.Left)
		}
	}
	return nil
}

func (c *crowd) end(fd int32, why *int) {
	*why++
	_ = unix.Close(int(fd)) // closing also removes the socket from the epoll instance
	delete(c.sockets, fd)
}
