//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"distributed-counter/bench/program"
)

// contestant is a server that viewers connect to: either our gateway, or the reference server, which uses
// the JavaScript implementation of Socket.IO.
type contestant struct {
	addr string
	url  string
	pid  int
	ours *program.Program   // our gateway; nil if the contestant is the reference server
	take func(value []byte) // passes a running count to the contestant; nil if the contestant reads Kafka itself
	stop func()             // ends the reference server; our gateway ends with the run
}

// start starts a contestant and waits until it serves.
func start(ctx context.Context, o options, who string, k *counter) (*contestant, error) {
	addr, err := program.FreeAddr()
	if err != nil {
		return nil, err
	}
	c := &contestant{addr: addr, url: "ws://" + addr + "/socket.io/", stop: func() {}}
	switch who {
	case "ours":
		err = c.startOurs(ctx, o, k)
	case "reference":
		if err = c.startReference(o); err == nil {
			err = await(ctx, "http://"+addr+"/socket.io/?EIO=4&transport=polling")
		}
	default:
		err = errors.New("-who names an unknown server: expected ours or reference")
	}
	if err != nil {
		c.stop()
		return nil, err
	}
	return c, nil
}

// startOurs starts the gateway, which reads what the processor writes. With
// -hostile, the gateway has its default limits, except for the limit of clients per address.
// All viewers share an address, so that limit is raised to the number of viewers if necessary.
func (c *contestant) startOurs(ctx context.Context, o options, k *counter) error {
	const share = 1000 // the gateway's default limit of clients per address
	perAddress, clients := 0, o.viewers+100
	if o.hostile {
		perAddress, clients = max(share, o.viewers), 20*share
	}
	ours, err := k.Ready(ctx, o.gateway, "COUNTER_GATEWAY_ADDR="+c.addr,
		fmt.Sprint("COUNTER_GATEWAY_CLIENTS_PER_ADDRESS=", perAddress), fmt.Sprint("COUNTER_GATEWAY_CLIENTS=", clients))
	if err == nil {
		c.ours, c.pid = ours, ours.PID()
	}
	return err
}

// startReference starts the reference server, which reads records from a pipe.
func (c *contestant) startReference(o options) error {
	_, port, _ := net.SplitHostPort(c.addr) // cannot fail: the address comes from FreeAddr
	command := exec.Command("node", filepath.Join(o.reference, "server.mjs"), port)
	command.Stderr = os.Stderr
	in, err := command.StdinPipe()
	if err != nil {
		return err
	}
	// Like a topic, this channel keeps the records until the server reads them. No record
	// is dropped, so a slow server has to handle as many records as a fast one.
	const most = 1 << 17 // more records than a run produces at the usual rates
	lines := make(chan []byte, most)
	go func() {
		for line := range lines {
			if _, err := in.Write(line); err != nil {
				return // the server has ended
			}
		}
	}()
	c.take = func(value []byte) { lines <- append(bytes.Clone(value), '\n') }
	if err := command.Start(); err != nil {
		return err
	}
	c.pid = command.Process.Pid
	c.stop = func() {
		// Close the pipe first, since records may still be queued. Writing a record to an ended process would
		// raise SIGPIPE, and end the benchmark.
		_ = in.Close()
		_ = command.Process.Signal(syscall.SIGTERM) // the server may have ended by itself
		_ = command.Wait()                          // its exit status does not matter
	}
	return nil
}

// await waits until the server answers.
func await(ctx context.Context, url string) error {
	const answerWithin = 20 * time.Second
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	for ctx.Err() == nil {
		if resp, err := program.Get(ctx, url); err == nil {
			_, _ = io.Copy(io.Discard, resp.Body) // it is enough that there is an answer
			resp.Body.Close()
			return nil
		}
		time.Sleep(50 * time.Millisecond)
	}
	return fmt.Errorf("wait at most %v for an answer at %s: %w", answerWithin, url, ctx.Err())
}
