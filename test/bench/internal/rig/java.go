package rig

import (
	"context"
	"fmt"
	"os"
	"os/exec"
)

const javaScript = "test/bench/peers/windows/run.sh"

// BuildJava compiles a contestant of test/bench/peers/windows.
func BuildJava(ctx context.Context, who string) error {
	cmd := exec.CommandContext(ctx, javaScript, who, "build")
	cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", cmd, err)
	}
	return nil
}

// Java returns the command that runs a contestant of test/bench/peers/windows on the run's own topics, until ctx is
// done.
func (r *Run) Java(ctx context.Context, who string, partitions int) *exec.Cmd {
	cmd := exec.CommandContext(ctx, javaScript, who)
	cmd.Env = append(os.Environ(), "BROKER="+r.rig.Broker, "TOPIC="+r.Topics.Ingestion,
		"FOLDER="+r.Folder, fmt.Sprint("PARTITIONS=", partitions))
	cmd.Stderr = os.Stderr
	return cmd
}
