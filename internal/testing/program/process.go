package program

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
)

// patience bounds the wait for a line of output.
const patience = 2 * time.Minute

// Process is a program that was started. Its methods are safe for concurrent use.
type Process struct {
	Cmd   *exec.Cmd
	Log   string        // the file that receives its output
	Ended chan struct{} // closed when the process has ended
	Err   error         // how it ended; valid once Ended is closed
}

// Launch starts a command, and appends its output to a file, unless cmd.Stdout leads elsewhere. The caller must end
// the process. Tests use [Start] instead.
func Launch(cmd *exec.Cmd, log string) (*Process, error) {
	file, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o666)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if cmd.Stderr = file; cmd.Stdout == nil {
		cmd.Stdout = file
	}
	p, started := &Process{Cmd: cmd, Log: log, Ended: make(chan struct{})}, make(chan error, 1)
	go func() {
		defer close(p.Ended)
		runtime.LockOSThread() // Linux sends Pdeathsig when this thread ends, so no other goroutine may end it
		defer runtime.UnlockOSThread()
		err := cmd.Start()
		if started <- err; err == nil {
			p.Err = cmd.Wait()
		}
	}()
	return p, <-started
}

// Command returns a command that runs in an empty folder, with only PATH and the given variables.
func Command(t testing.TB, path string, environ ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), path)
	cmd.Dir, cmd.Env = t.TempDir(), append([]string{"PATH=" + os.Getenv("PATH")}, environ...)
	cmd.WaitDelay = 5 * time.Second
	return cmd
}

// Start starts a command. When the test ends, the process is killed with its children, and if the test has failed,
// the end of the output is printed.
func Start(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	p := StartWithLog(t, cmd, filepath.Join(t.TempDir(), "log"))
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the output of %s:\n%s", filepath.Base(cmd.Path), p.Tail(200))
		}
	})
	return p
}

// StartWithLog is like [Start], but appends the output to the given file, and does not print it.
func StartWithLog(t testing.TB, cmd *exec.Cmd, log string) *Process {
	t.Helper()
	cmd.SysProcAttr = ownGroup()
	if cmd.Cancel != nil {
		cmd.Cancel = func() error { return signalGroup(cmd.Process, syscall.SIGKILL) }
	}
	p, err := Launch(cmd, log)
	if err != nil {
		t.Fatalf("start %s: %v", cmd.Path, err)
	}
	t.Cleanup(func() {
		if p.Running() {
			p.Kill(t)
		}
	})
	return p
}

// Signal sends a signal to a process of [Start], and to its children. They may have ended already.
func (p *Process) Signal(t testing.TB, s syscall.Signal) {
	t.Helper()
	if err := signalGroup(p.Cmd.Process, s); err != nil {
		t.Errorf("send %v to %s: %v", s, p.Cmd.Path, err)
	}
}

// Kill sends SIGKILL, and waits until the process has ended.
func (p *Process) Kill(t testing.TB) {
	t.Helper()
	p.Signal(t, syscall.SIGKILL)
	<-p.Ended
}

// Wait returns the error that the process ends with, or an error if it does not end in time.
func (p *Process) Wait(within time.Duration) error {
	select {
	case <-p.Ended:
		return p.Err
	case <-time.After(within):
		return fmt.Errorf("%s has not ended within %v", filepath.Base(p.Cmd.Path), within)
	}
}

// Running reports whether the process has not ended yet.
func (p *Process) Running() bool {
	select {
	case <-p.Ended:
		return false
	default:
		return true
	}
}

// Output returns what the process has printed so far, or why that cannot be read.
func (p *Process) Output() string {
	text, err := os.ReadFile(p.Log)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// Tail returns the last lines of the output.
func (p *Process) Tail(lines int) string {
	all := strings.Split(strings.TrimSpace(p.Output()), "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}

// Line waits until the output has a whole line with each of the texts, in their order, and returns the last such line.
func (p *Process) Line(t testing.TB, texts ...string) string {
	t.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(10 * time.Millisecond) {
		running, missing := p.Running(), texts // asked before reading, or the last lines could be missed
		for line := range strings.Lines(p.Output()) {
			if strings.HasSuffix(line, "\n") && strings.Contains(line, missing[0]) {
				if missing = missing[1:]; len(missing) == 0 {
					return strings.TrimSuffix(line, "\n")
				}
			}
		}
		if !running || time.Now().After(end) {
			t.Fatalf("%s has printed no line with %q; still running: %t", p.Cmd.Path, missing[0], running)
		}
	}
}

// Await requests a URL until the answer contains a text, and returns that answer. The server must be listening.
func Await(t testing.TB, url, want string) string {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(resp.Body)
		resp.Body.Close()
		if err == nil && strings.Contains(string(text), want) {
			return string(text)
		}
		if err != nil || time.Now().After(end) {
			t.Fatalf("%s answers %.1000q, %v; want %q in it", url, text, err, want)
		}
	}
}

// FreeAddr returns an address of this machine that is not in use.
func FreeAddr(t testing.TB) string {
	t.Helper()
	return FreeAddrs(t, 1)[0]
}

// FreeAddrs returns n different addresses of this machine that are not in use.
func FreeAddrs(t testing.TB, n int) (addrs []string) {
	t.Helper()
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close() // only at the end, so that the ports differ
		if err := reserve(l); err != nil {
			t.Fatal(err)
		}
		addrs = append(addrs, l.Addr().String())
	}
	return addrs
}

// reserve leaves a closed connection at a listener's port. For a minute, the system then gives that port to nobody who
// asks for any free one, such as a test in another process. A server that asks for this port still gets it.
func reserve(l net.Listener) error {
	client, err := new(net.Dialer).DialContext(context.Background(), "tcp", l.Addr().String())
	if err != nil {
		return err
	}
	defer client.Close()
	server, err := l.Accept()
	if err != nil {
		return err
	}
	return server.Close() // the side that closes first keeps its port
}
