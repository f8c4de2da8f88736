package fleet_test

import (
	"runtime"
	"testing"

	"distributed-counter/internal/testing/faketime"
)

func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(1) // all tests run under fake time, where a second thread mostly costs wake-ups
	faketime.Main(m)
}
