package program_test

import (
	"strings"
	"testing"

	"distributed-counter/test/bench/program"
)

func TestPrintLine(t *testing.T) {
	var b strings.Builder
	program.PrintLine(&b, "Latency/1 like, alone", program.Value{N: 1234567.8, Unit: "likes/s"}, program.Value{N: 0.25, Unit: "p99-ms"})
	if got, want := b.String(), "BenchmarkLatency/1-like--alone 1 1.23457e+06 likes/s 0.25 p99-ms\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
