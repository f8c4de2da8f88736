//go:build unix

package main_test

import (
	"fmt"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
)

// freeze stops the process as Lambda does between two invocations, and returns once
// the process is stopped.
func (p *process) freeze() {
	p.t.Helper()
	if err := p.Cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		p.t.Fatal(err)
	}
	for range 3000 {
		stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.Cmd.Process.Pid))
		if err != nil {
			return // without /proc, trust the signal
		}
		if _, state, _ := strings.Cut(string(stat), ") "); strings.HasPrefix(state, "T") {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	p.t.Fatal("the process does not stop")
}

func (p *process) thaw() {
	p.t.Helper()
	if err := p.Cmd.Process.Signal(syscall.SIGCONT); err != nil {
		p.t.Fatal(err)
	}
}

// connections holds all connections that a broker has accepted.
type connections struct {
	mu  sync.Mutex // guards the field all
	all []*connection
}

// listen returns an option that adds the broker's connections to c.
func (c *connections) listen() kfake.Opt {
	return kfake.ListenFn(func(network, addr string) (net.Listener, error) {
		listener, err := net.Listen(network, addr)
		return recordingListener{listener, c}, err
	})
}

func (c *connections) count() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.all)
}

// close closes all existing connections.
func (c *connections) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, conn := range c.all {
		conn.Close()
	}
}

// drop discards all further bytes of the existing connections, in both directions,
// without closing them. New connections work.
func (c *connections) drop() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, conn := range c.all {
		conn.dropped.Store(true)
	}
}

type recordingListener struct {
	net.Listener
	connections *connections
}

func (l recordingListener) Accept() (net.Conn, error) {
	accepted, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	conn := &connection{Conn: accepted}
	l.connections.mu.Lock()
	defer l.connections.mu.Unlock()
	l.connections.all = append(l.connections.all, conn)
	return conn, nil
}

type connection struct {
	net.Conn
	dropped atomic.Bool
}

func (c *connection) Read(b []byte) (int, error) {
	for {
		n, err := c.Conn.Read(b)
		if err != nil || !c.dropped.Load() {
			return n, err
		}
	}
}

func (c *connection) Write(b []byte) (int, error) {
	if c.dropped.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}
