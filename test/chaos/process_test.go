//go:build unix

package chaos_test

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"distributed-counter/internal/testing/program"
)

var root, freeAddr = program.Root, program.FreeAddr

// build builds programs of the module with edited sources, and returns their folder.
func build(t *testing.T, edits []program.Edit, programs ...string) string {
	t.Helper()
	return program.Build(t, append([]string{program.Overlay(t, edits...)}, programs...)...)
}

// process is a program that a test started. Only the test's goroutine calls its
// methods.
type process struct {
	*program.Process
	t            *testing.T
	name         string
	stdin        io.WriteCloser
	exitExpected bool // the test itself has ended the process
}

// launch describes a program to start.
type launch struct {
	name string // also the name of its log
	path string
	args []string
	env  []string
	dir  string // folder for its log
	on   host
}

// start starts a program, which is killed when the test ends.
func start(t *testing.T, l launch) *process {
	t.Helper()
	cmd := l.on.command(context.Background(), l.path, l.args...)
	cmd.Env = l.env
	for _, name := range []string{"PATH", "HOME", "TMPDIR", "JAVA_HOME", "DOCKER_HOST"} {
		if v, set := os.LookupEnv(name); set {
			cmd.Env = append(cmd.Env, name+"="+v)
		}
	}
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	p := &process{t: t, name: l.name, stdin: stdin}
	p.Process = program.StartWithLog(t, cmd, filepath.Join(l.dir, l.name+".log"))
	t.Cleanup(func() { p.exitExpected = p.exitExpected || p.Running() })
	return p
}

func (p *process) signal(s syscall.Signal) { p.Signal(p.t, s) }
func (p *process) running() bool           { return p.Running() }
func (p *process) tail(lines int) string   { return p.Tail(lines) }

// kill ends the process with SIGKILL.
func (p *process) kill() {
	p.t.Helper()
	p.exitExpected = true
	p.Kill(p.t)
}

// terminate sends SIGTERM, and returns the error that the process ends with.
func (p *process) terminate(within time.Duration) error {
	p.t.Helper()
	p.exitExpected = true
	p.signal(syscall.SIGTERM)
	return p.Wait(within)
}

// eventually waits until a condition holds, and fails the test if that takes too long.
// The argument "what" is a sentence that states the condition.
func eventually(t *testing.T, within time.Duration, what string, is func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	for !is() {
		select {
		case <-ctx.Done():
			t.Fatalf("after %v, this is still not true: %s", within, what)
		case <-time.After(10 * time.Millisecond):
		}
	}
}
