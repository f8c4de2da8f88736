package program_test

import (
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"distributed-counter/test/bench/program"
)

func TestReadyReturnsIfTheProgramEnds(t *testing.T) {
	path, err := exec.LookPath("false")
	if err != nil {
		t.Skip("needs the command false")
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	p, err := program.Start(ctx, program.Config{Path: path, Log: filepath.Join(t.TempDir(), "log")})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := p.Ready(ctx); err == nil || errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Ready returned %v, want an error as soon as the program has ended", err)
	}
	if _, err := p.Stop(); err == nil {
		t.Error("Stop returned no error")
	}
}
