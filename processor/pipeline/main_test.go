package pipeline_test

import (
	"testing"

	"distributed-counter/internal/race"
)

func TestMain(m *testing.M) {
	race.OneThread()
	m.Run()
}
