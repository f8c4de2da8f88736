package main

import (
	"testing"
	"time"
)

// bench-compare also runs older versions of the processor, whose logs give durations in nanoseconds.
func TestParseLogReadsDurationsOfAllVersions(t *testing.T) {
	lines, err := parseLog([]byte(`{"msg":"idempotency keys read again","took":"1.5s"}
{"msg":"idempotency keys read again","took":1500000000}
{"msg":"counting"}
`))
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []time.Duration{1500 * time.Millisecond, 1500 * time.Millisecond, 0} {
		if got := time.Duration(lines[i].Took); got != want {
			t.Errorf("line %d took %v, want %v", i, got, want)
		}
	}
}
