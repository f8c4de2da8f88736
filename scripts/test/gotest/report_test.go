package main

import (
	"encoding/json"
	"strings"
	"testing"

	"distributed-counter/internal/race"
)

func reportOf(t *testing.T, events ...event) (*report, *strings.Builder) {
	t.Helper()
	var in, out strings.Builder
	for _, e := range events {
		if err := json.NewEncoder(&in).Encode(e); err != nil {
			t.Fatal(err)
		}
	}
	r := newReport(&out)
	r.read(strings.NewReader(in.String()))
	return r, &out
}

func TestOnlyFailuresAreShown(t *testing.T) {
	r, out := reportOf(t,
		event{"start", "p", "", ""},
		event{"output", "p", "TestGood", "chatter\n"}, event{"pass", "p", "TestGood", ""},
		event{"output", "p", "TestBad", "got 2, want 1\n"}, event{"fail", "p", "TestBad", ""},
		event{"output", "p", "TestHangs", "panic: test timed out\n"},
		event{"output", "p", "", "FAIL\tp\n"}, event{"fail", "p", "", ""},
	)
	r.summary()
	want := "got 2, want 1\npanic: test timed out\nFAIL\tp\n1 passed, 1 failed, 0 skipped\nfailed: p\n"
	if !strings.HasPrefix(out.String(), want) {
		t.Errorf("got\n%s\nwant\n%s", out, want)
	}
}

func TestSlowTestsAreSelectedExactly(t *testing.T) {
	r, _ := reportOf(t,
		event{"start", "p", "", ""},
		event{"output", "p", "TestA", race.TooSlow}, event{"skip", "p", "TestA", ""},
		event{"output", "p", "TestB/x+y", race.TooSlow}, event{"skip", "p", "TestB/x+y", ""},
		event{"output", "p", "TestC", "needs Kafka"}, event{"skip", "p", "TestC", ""},
	)
	if got, want := r.takeSlow()["p"], `^TestA$|^TestB$/^x\+y$`; got != want {
		t.Errorf("-run %s, want %s", got, want)
	}
}
