package program

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"distributed-counter/internal/testing/program"
)

// Config describes the program to run.
type Config struct {
	Path string   // the program
	Args []string // its arguments
	Env  []string // settings that are added to the inherited environment
	Log  string   // the file for the program's output; Start creates or replaces the file
	// Namespace is the Linux network namespace to run the program in, and Host
	// is the program's address there. Both may be empty.
	Namespace, Host string
}

// Program is a process that was started. Any goroutine may call PID, Ready, Metrics
// and Profile; only one goroutine may call the other methods.
type Program struct {
	Began time.Time // the time just before the process was started
	proc  *program.Process
	admin string
}

// These constants set how long the package waits for a program, and how often it asks whether the program is ready.
const (
	readyWithin = 5 * time.Minute // long enough to restore all stores
	stopWithin  = 30 * time.Second
	readyPoll   = 5 * time.Millisecond
)

// Start starts a program, with health and metrics on a port of its own. When
// ctx ends, the program gets SIGTERM.
func Start(ctx context.Context, cfg Config) (*Program, error) {
	admin, err := FreeAddr()
	if err != nil {
		return nil, err
	}
	if err := os.WriteFile(cfg.Log, nil, 0o666); err != nil {
		return nil, fmt.Errorf("create log: %w", err)
	}
	command := []string{cfg.Path}
	if cfg.Namespace != "" {
		command = []string{"ip", "netns", "exec", cfg.Namespace, cfg.Path}
		admin = strings.Replace(admin, "127.0.0.1", cfg.Host, 1)
	}
	cmd := exec.CommandContext(ctx, command[0], append(command[1:], cfg.Args...)...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = stopWithin
	cmd.Env = append(append(os.Environ(), cfg.Env...), "COUNTER_ADMIN_ADDR="+admin)
	p := &Program{Began: time.Now(), admin: admin}
	if p.proc, err = program.Launch(cmd, cfg.Log); err != nil {
		return nil, fmt.Errorf("start %s: %w (make build creates it)", cfg.Path, err)
	}
	return p, nil
}

// PID returns the process's id.
func (p *Program) PID() int { return p.proc.Cmd.Process.Pid }

// Ready waits until the program reports that it is ready, and returns the time of that report.
// If Ready fails, the error contains the end of the program's log.
func (p *Program) Ready(ctx context.Context) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	for {
		resp, err := Get(ctx, "http://"+p.admin+"/readyz")
		if err == nil {
			resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				return time.Now(), nil
			}
		}
		select {
		case <-time.After(readyPoll):
		case <-p.proc.Ended:
			return time.Time{}, fmt.Errorf("%s ended before it was ready: %v\n%s", p.proc.Cmd.Path,
				p.proc.Cmd.ProcessState, p.proc.Tail(tailLines))
		case <-ctx.Done():
			return time.Time{}, fmt.Errorf("wait at most %v until %s is ready: %w\n%s", readyWithin,
				p.proc.Cmd.Path, ctx.Err(), p.proc.Tail(tailLines))
		}
	}
}

// Metrics returns the program's metrics. Each key is the name of a metric with its labels,
// spelled as in /metrics. The name alone is also a key: its value is the sum of all series of that metric.
func (p *Program) Metrics(ctx context.Context) (map[string]float64, error) {
	resp, err := Get(ctx, "http://"+p.admin+"/metrics")
	if err != nil {
		return nil, fmt.Errorf("read metrics: %w", err)
	}
	defer resp.Body.Close()
	all := make(map[string]float64)
	lines := bufio.NewScanner(resp.Body)
	for lines.Scan() {
		line := lines.Text()
		series, text, found := strings.CutLast(line, " ")
		if !found || line[0] == '#' {
			continue
		}
		value, err := strconv.ParseFloat(text, 64)
		if err != nil {
			return nil, fmt.Errorf("metric %q: %w", line, err)
		}
		name, _, labeled := strings.Cut(series, "{")
		all[name] += value
		if labeled {
			all[series] = value
		}
	}
	return all, lines.Err()
}

// Usage holds the CPU time of a process's whole life, and its peak memory up to the call of Stop.
type Usage struct {
	CPU  time.Duration
	Peak int64 // resident memory, bytes
}

// Stop ends the program by SIGTERM and waits for it. Either Stop or Kill must be called
// once for each program. If the program exits with a status other than 0, Stop returns an
// error with the end of the program's log.
func (p *Program) Stop() (Usage, error) {
	u := Usage{Peak: Peak(p.proc.Cmd.Process.Pid)}
	err := p.proc.Cmd.Process.Signal(syscall.SIGTERM)
	if errors.Is(err, os.ErrProcessDone) {
		err = nil // p.proc.Err reports how the process ended
	}
	kill := time.AfterFunc(stopWithin, func() { _ = p.proc.Cmd.Process.Kill() }) // fails if the process has ended
	defer kill.Stop()
	<-p.proc.Ended
	if err = errors.Join(err, p.proc.Err); err != nil {
		return Usage{}, fmt.Errorf("%s: %w\n%s", p.proc.Cmd.Path, err, p.proc.Tail(tailLines))
	}
	u.CPU = p.proc.Cmd.ProcessState.UserTime() + p.proc.Cmd.ProcessState.SystemTime()
	return u, nil
}

// Kill ends the program by SIGKILL. Do not call Stop afterwards.
func (p *Program) Kill() error {
	if err := p.Signal(syscall.SIGKILL); err != nil {
		return err
	}
	<-p.proc.Ended
	return nil
}

// Signal sends a signal to the program.
func (p *Program) Signal(s syscall.Signal) error {
	if err := p.proc.Cmd.Process.Signal(s); err != nil {
		return fmt.Errorf("send %v to %s: %w", s, p.proc.Cmd.Path, err)
	}
	return nil
}

// Log returns the program's output so far.
func (p *Program) Log() ([]byte, error) {
	b, err := os.ReadFile(p.proc.Log)
	if err != nil {
		return nil, fmt.Errorf("read log: %w", err)
	}
	return b, nil
}

const tailLines = 30

// Get sends a GET request, which is canceled when ctx ends.
func Get(ctx context.Context, url string) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	return http.DefaultClient.Do(req)
}

// FreeAddr returns an address of this machine that is not in use.
func FreeAddr() (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", fmt.Errorf("find a free port: %w", err)
	}
	defer l.Close()
	return l.Addr().String(), nil
}
