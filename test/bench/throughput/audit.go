package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"time"

	"distributed-counter/test/bench/internal/rig"
	"distributed-counter/test/bench/program"
)

// audit runs "counter audit" on the topics of a run, and prints the audit's findings,
// duration, CPU time and peak memory.
func audit(ctx context.Context, o options, run *rig.Run) error {
	var out bytes.Buffer
	cmd := exec.CommandContext(ctx, o.audit, "audit")
	cmd.Stdout, cmd.Stderr = &out, os.Stderr // the progress goes to standard error
	began := time.Now()
	used, err := run.Execute(cmd)
	took, cpu := time.Since(began).Seconds(), used.CPU.Seconds()
	fmt.Printf("%sthe audit took %.0f s, %.0f s of CPU and %d MB\n", out.Bytes(), took, cpu, used.Peak>>20)
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	program.PrintLine(os.Stdout, "Audit", program.Value{N: took, Unit: "s"},
		program.Value{N: cpu, Unit: "cpu-s"}, program.Value{N: float64(used.Peak >> 20), Unit: "peak-MB"})
	return nil
}
