// Command standalone runs the whole system in one process: the API, a processor, the
// gateway with its web page, and an embedded Kafka broker. It needs no other software.
// `make run` starts it as a trial.
//
// The program prints the URL of the page, and a curl command with which the user can send a
// like. It shows the counts as a table if its output is a terminal, and as log lines
// otherwise. Package stack starts and stops the parts of the system.
//
// On Windows, the broker keeps its data in memory, so the program starts only with COUNTER_STORE=memory.
package main

import (
	"context"
	"errors"
	"os"
	"runtime"
	"time"

	"golang.org/x/term"

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/internal/process"
	"distributed-counter/standalone/internal/show"
	"distributed-counter/standalone/stack"
)

// windowsMemoryBytes is the total size of the records that the broker accepts on Windows.
const windowsMemoryBytes = 256 << 20

func main() {
	p := process.Program{Name: "standalone", Run: run}
	// The table needs escape sequences, which not every console of Windows understands.
	if term.IsTerminal(int(os.Stdout.Fd())) && os.Getenv("TERM") != "dumb" && runtime.GOOS != "windows" {
		t := new(terminal)
		p.Logger, p.Run, p.Finish = t.logger, t.run, t.finish
	}
	process.Main(p)
}

// run shows the counts as log lines.
func run(ctx context.Context, p *process.Process) error {
	s := &p.Settings // stack.Run completes them
	cfg := stack.Config{Process: p, Show: func(ctx context.Context, at stack.Place) error {
		// Save the current time, and later show all counts that were written since then. The processor
		// may publish counts before the other parts are ready, for example for a window that ended
		// while the program was not running. These counts must be shown, too.
		from := follow.Source{Brokers: at.Kafka, From: follow.Since(time.Now())}
		p.Log.Info("starting", "kafka", at.Kafka, "api", at.API, "data", s.DataDir)
		select {
		case <-at.Ready:
			if how := waysIn(*s); how != "" {
				p.Log.Info("every caller is a stranger, without rankings, batches or viewers", "to_try_all", how)
			}
			p.Log.Info("ready", "open", page(at), "count_a_like", curl(*s, at),
				"see_the_counts", watch(os.Args[0], at), "health_and_metrics", metrics(at))
		case <-ctx.Done():
			return nil
		}
		return show.Windows(ctx, from, s.Topics, p.Log)
	}}
	if runtime.GOOS == "windows" {
		return runInMemory(ctx, cfg)
	}
	err := stack.Run(ctx, cfg)
	if err == nil {
		p.Log.Info("stopped; all counts are kept", "data", s.DataDir)
	}
	return err
}

// runInMemory runs the stack without files, which the embedded broker cannot keep on Windows. It acknowledges likes
// that it will lose, so the user must ask for that.
func runInMemory(ctx context.Context, cfg stack.Config) error {
	if cfg.Process.Settings.Store != "memory" {
		return errors.New("on Windows, this program loses all likes when it stops: to keep them, use WSL, or run the " +
			"programs processor, functions and gateway with Apache Kafka; to try it anyway, set COUNTER_STORE=memory")
	}
	cfg.MemoryBytes = windowsMemoryBytes
	return stack.Run(ctx, cfg)
}
