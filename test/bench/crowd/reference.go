//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/program"
)

const (
	referenceInstaller = "scripts/bench/reference.sh"
	referenceFolder    = "dist/reference" // where that script installs
)

// referenceServer runs test/bench/gateway/reference, which uses the JavaScript implementation of Socket.IO. It has one
// advantage over the gateway: it gets the running counts over a pipe, and need not talk to Kafka.
type referenceServer struct {
	command *exec.Cmd // nil until it runs
	input   io.WriteCloser
}

// start starts the server, and feeds it until ctx ends. The caller must call stop, also after an error.
func (r *referenceServer) start(ctx context.Context, fail func(error), s *stage) (server, error) {
	if filepath.Clean(s.reference) == referenceFolder {
		install := exec.CommandContext(ctx, referenceInstaller)
		install.Stdin, install.Stdout, install.Stderr = os.Stdin, os.Stderr, os.Stderr
		if err := install.Run(); err != nil {
			return server{}, fmt.Errorf("%s: %w", install, err)
		}
	}
	addr, err := program.FreeAddr()
	if err != nil {
		return server{}, err
	}
	_, port, _ := strings.Cut(addr, ":")
	command := exec.Command("node", filepath.Join(s.reference, "server.mjs"), port)
	command.Stderr = os.Stderr
	if r.input, err = command.StdinPipe(); err != nil {
		return server{}, err
	}
	if err := command.Start(); err != nil {
		return server{}, err
	}
	r.command = command
	go func() { fail(s.Follow(ctx, []string{s.run.Topics.Live}, r.feed)) }()
	err = wait.Until(ctx, pollEvery, patience, func() (bool, error) {
		conn, err := dial(ctx, "tcp", addr)
		if err == nil {
			conn.Close()
		}
		return err == nil, nil
	})
	if err != nil {
		return server{}, fmt.Errorf("wait until the server listens at %s: %w", addr, err)
	}
	return server{addr: addr, pid: command.Process.Pid}, nil
}

// feed blocks while the pipe is full, so a slow server has to handle as many counts as a fast one.
func (r *referenceServer) feed(count *kgo.Record, _ time.Time) error {
	_, err := fmt.Fprintf(r.input, "%s\n", count.Value)
	return err
}

func (r *referenceServer) stop() {
	if r.command == nil {
		return
	}
	_ = r.input.Close()          // first, since a write to an ended process raises SIGPIPE, which ends the benchmark
	_ = r.command.Process.Kill() // it may have ended by itself
	_ = r.command.Wait()
}
