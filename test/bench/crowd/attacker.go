//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"

	"distributed-counter/test/bench/gateway/hostile"
	"distributed-counter/test/bench/program"
)

// attacker is the process that runs all hostile clients. It is a separate
// process, so that the work of these clients does not slow the followers down.
type attacker struct {
	command *exec.Cmd
	input   io.Closer
	output  bytes.Buffer
}

// startAttacker starts this program once more, with -attack.
func startAttacker(ctx context.Context, o options, addr string) (*attacker, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find this program: %w", err)
	}
	a := &attacker{command: exec.CommandContext(ctx, self, "-broker", o.Broker, "-attack", addr)}
	a.command.Stdout, a.command.Stderr = &a.output, os.Stderr
	if a.input, err = a.command.StdinPipe(); err != nil {
		return nil, err
	}
	return a, a.command.Start()
}

// stop ends the attack and returns the clients' reports. It may be called
// twice; the second call returns no reports.
func (a *attacker) stop() (reports []hostile.Report, err error) {
	if a.command.ProcessState != nil {
		return nil, nil
	}
	_ = a.input.Close() // if the process has ended by itself, Wait returns the reason
	if err := a.command.Wait(); err != nil {
		return nil, fmt.Errorf("the process of the hostile clients failed: %w", err)
	}
	if err := json.Unmarshal(a.output.Bytes(), &reports); err != nil {
		return nil, fmt.Errorf("parse the report of the hostile clients: %w", err)
	}
	return reports, nil
}

// attack runs the hostile clients until standard input ends, and then prints their
// reports. It is called in the process that startAttacker starts.
func attack(ctx context.Context, o options) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		defer stop()
		_, _ = io.Copy(io.Discard, os.Stdin) // the attack stops at EOF or at a read error
	}()
	reports, err := hostile.Attack(ctx, o.attack, videoID)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(reports)
}

// cpu returns the CPU time of the hostile clients so far, and 0 for a nil
// attacker.
func (a *attacker) cpu() time.Duration {
	if a == nil {
		return 0
	}
	return program.CPU(a.command.Process.Pid)
}
