package main

import (
	"strings"
	"testing"
	"time"

	"distributed-counter/internal/terminal"
)

func TestNumbersForPeople(t *testing.T) {
	for got, want := range map[string]string{
		partitions(nil):                            "-",
		partitions([]int32{0, 1, 2, 5, 7, 8}):      "0-2, 5, 7-8",
		thousands(999):                             "999",
		thousands(1234567):                         "1,234,567",
		thousands(-123456):                         "-123,456",
		terminal.Count(1, "like[s] [was|were]"):    "1 like was",
		terminal.Count(1000, "like[s] [was|were]"): "1,000 likes were",
		age(59 * time.Second):                      "59s",
		age(3*time.Minute + 4*time.Second):         "3m 4s",
		age(26 * time.Hour):                        "1d 2h",
		age(-time.Second):                          "0s", // the clock of another host may be ahead
		progressBar(0, 0, time.Second, 60):         "",
		progressBar(1_000, 4_000, time.Second, 45): "[###         ]  25 %  1000 records/s, 3s left",
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for _, width := range []int{20, 40, 139} {
		if bar := progressBar(5, 7, time.Second, width); terminal.Width(bar) != width || strings.Contains(bar, "\n") {
			t.Errorf("a bar of %d columns: %q", width, bar)
		}
	}
}
