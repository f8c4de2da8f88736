package cluster

import (
	"testing"

	"distributed-counter/internal/faketime"
)

func TestMain(m *testing.M) { faketime.Main(m) }
