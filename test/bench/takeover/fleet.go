//go:build unix

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

// The values of the flag -events: what happens to the processors, or to a broker.
const (
	none    = "none"
	kill    = "kill"
	stop    = "stop"
	restart = "restart"
	freeze  = "freeze"
	cut     = "cut"
	broker  = "broker"
)

var allEvents = []string{none, kill, stop, restart, freeze, cut, broker}

// fleet holds the processors under test.
type fleet struct {
	options
	*rig.Run
	env     []string           // more settings
	running []*program.Program // nil for a processor that has not been started
}

// start starts processor i, and waits until it is ready. A processor that has run
// before finds its stores again.
func (f *fleet) start(ctx context.Context, i int) error {
	name := f.Path(fmt.Sprint(i))
	cfg := program.Config{Path: f.processor, Log: name + ".log", Env: append(f.env, "COUNTER_DATA_DIR="+name)}
	if f.hosts {
		cfg.Namespace, cfg.Host = host(i), fmt.Sprintf("198.18.77.%d", i+1)
	}
	p, err := f.Launch(ctx, cfg)
	if err != nil {
		return err
	}
	f.running[i] = p
	_, err = p.Ready(ctx)
	return err
}

// host returns the name of the network namespace that serves as the machine of processor i.
// The script scripts/bench/hosts.sh creates these namespaces.
func host(i int) string { return fmt.Sprintf("likes-%d", i+1) }

func (f *fleet) end(i int) error {
	_, err := f.Stop(f.running[i])
	return err
}

// strike makes an event happen. If the event concerns a single processor, strike picks one at random. The
// caller calls undo after the trial.
func (f *fleet) strike(ctx context.Context, event string) (undo func() error, err error) {
	i := rand.IntN(f.processors)
	startAgain := func() error { return f.start(ctx, i) }
	switch event {
	case none:
		return func() error { return nil }, nil
	case kill:
		return startAgain, f.Kill(f.running[i])
	case stop:
		return startAgain, f.end(i)
	case freeze:
		p := f.running[i]
		return func() error { return p.Signal(syscall.SIGCONT) }, p.Signal(syscall.SIGSTOP)
	case cut:
		connect := func() error { return ip("link", "set", host(i), "master", "likes-net") }
		return connect, ip("link", "set", host(i), "nomaster")
	case broker:
		return f.killCoordinator(ctx)
	}
	return func() error { return nil }, f.restartAll(ctx)
}

// restartAll restarts the processors one after the other, as a rolling update does.
func (f *fleet) restartAll(ctx context.Context) error {
	for i := range f.running {
		if err := f.end(i); err != nil {
			return err
		}
		if err := f.start(ctx, i); err != nil {
			return err
		}
		if err := f.await(ctx); err != nil {
			return err
		}
	}
	return nil
}

// sharedWithin bounds the time until the processors share the partitions.
const sharedWithin = time.Minute

// await waits until the processors share the partitions, and then sleeps for f.settle. Without await, a trial
// could strike a processor that has no partitions yet, and would measure nothing.
func (f *fleet) await(ctx context.Context) error {
	for began := time.Now(); time.Since(began) < sharedWithin; {
		shared, err := f.shared(ctx)
		if err != nil {
			return err
		} else if shared {
			wait.Sleep(ctx, f.settle)
			return context.Cause(ctx)
		}
		if !wait.Sleep(ctx, 100*time.Millisecond) {
			return context.Cause(ctx)
		}
	}
	return fmt.Errorf("the partitions were still not spread over the processors after %v", sharedWithin)
}

// shared reports whether as many processors as possible lead a partition in each stage.
func (f *fleet) shared(ctx context.Context) (bool, error) {
	leaders := make(map[string]int)
	for _, p := range f.running {
		metrics, err := p.Metrics(ctx)
		if err != nil {
			return false, err
		}
		for _, stage := range []string{"partition", "count"} {
			for n := range partitions {
				if _, leads := metrics[fmt.Sprintf(`likes_lag_records{partition="%d",stage=%q}`, n, stage)]; leads {
					leaders[stage]++
					break
				}
			}
		}
	}
	return min(leaders["partition"], leaders["count"]) >= min(len(f.running), partitions), nil
}

// renew replaces all processors. A processor that has mistaken a frozen or cut-off peer for dead
// needs stronger signs of death for the next minute (see processor/internal/group). So without renew, one trial would
// change the result of the next.
func (f *fleet) renew(ctx context.Context) error {
	for i := range f.running {
		if err := errors.Join(f.end(i), f.start(ctx, i)); err != nil {
			return err
		}
	}
	return f.await(ctx)
}

func ip(args ...string) error {
	if out, err := exec.Command("ip", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("ip %s: %w: %s", strings.Join(args, " "), err, out)
	}
	return nil
}

// startAll starts the processors, one after the other.
func (f *fleet) startAll(ctx context.Context) error {
	for i := range f.running {
		if err := f.start(ctx, i); err != nil {
			return err
		}
	}
	return f.LeaveFlushingToBroker(ctx)
}

func (f *fleet) stop() error {
	for _, p := range f.running {
		if p != nil {
			_ = p.Signal(syscall.SIGCONT) // the processor may be frozen, or may have ended
		}
	}
	return f.StopAll()
}

// killCoordinator kills the broker that coordinates the PARTITION stage's consumer group. The
// returned function starts the broker again.
func (f *fleet) killCoordinator(ctx context.Context) (undo func() error, err error) {
	node, err := coordinator(ctx, f.options)
	if err != nil {
		return nil, err
	}
	folder := os.Getenv("KAFKA_DATA") // each broker's folder is named as in deploy/kafka/start.sh
	if node > 1 {
		folder += fmt.Sprintf("-%d", node)
	}
	var pid int
	text, err := os.ReadFile(filepath.Join(folder, "kafka.pid"))
	if err == nil {
		_, err = fmt.Sscan(string(text), &pid)
	}
	if err == nil {
		err = syscall.Kill(pid, syscall.SIGKILL)
	}
	if err != nil {
		return nil, fmt.Errorf("kill broker %d: %w", node, err)
	}
	return func() error {
		if out, err := exec.CommandContext(ctx, "deploy/kafka/start.sh").CombinedOutput(); err != nil {
			return fmt.Errorf("start broker %d again: %w: %s", node, err, out)
		}
		return nil
	}, nil
}
