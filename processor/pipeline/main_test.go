package pipeline_test

import (
	"testing"

	"distributed-counter/internal/testing/faketime"
)

func TestMain(m *testing.M) { faketime.MainOnOneThread(m) }
