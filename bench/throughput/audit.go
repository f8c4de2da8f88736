package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"time"

	"distributed-counter/bench/program"
)

// audit runs "counter audit" on the topics of a run, and prints the audit's findings,
// duration, CPU time and peak memory.
func audit(ctx context.Context, o options, n names) error {
	var out bytes.Buffer
	cmd := exec.CommandContext(ctx, o.audit, "audit")
	cmd.Env = append(os.Environ(), environment(o, n, o.dir)...)
	cmd.Stdout, cmd.Stderr = &out, os.Stderr // the progress goes to standard error
	began := time.Now()
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	var peak int64
	for {
		select {
		case err := <-ended:
			used := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
			fmt.Printf("%sthe audit took %.0f s, %.0f s of CPU and %d MB\n", out.Bytes(), time.Since(began).Seconds(),
				used.Seconds(), peak>>20)
			if err != nil {
				return fmt.Errorf("audit: %w", err)
			}
			program.PrintLine(os.Stdout, "Audit", program.Value{N: time.Since(began).Seconds(), Unit: "s"},
				program.Value{N: used.Seconds(), Unit: "cpu-s"}, program.Value{N: float64(peak >> 20), Unit: "peak-MB"})
			return nil
		case <-time.After(50 * time.Millisecond):
			peak = max(peak, program.Peak(cmd.Process.Pid)) // Peak returns 0 once the process has ended
		}
	}
}
