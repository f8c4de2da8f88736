package simulation

import (
	"os"
	"runtime/debug"
	"testing"

	"distributed-counter/internal/testing/faketime"
)

func TestMain(m *testing.M) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400) // "make simulate" trades memory for time, as scripts/test/test.sh does
	}
	faketime.Main(m)
}
