package freshness

import (
	"testing"
	"time"

	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/kafka/kclient"
)

// Instants are seconds after noon. Each step has the end of a topic of final counts, and how much of it the history has.
func TestHistoryIsCompleteUpToAPane(t *testing.T) {
	type step struct {
		at, published int
		end, kept     int64
		asOf          int
		reason        status.Reason
	}
	first := step{30, 0, 0, 0, unknown, status.GatewayBehind}
	for name, steps := range map[string][]step{
		"the ends are older than the note": {first, {67, 60, 0, 0, 0, ""}, {68, 60, 5, 0, 0, ""}, {69, 60, 5, 5, 60, ""}},
		"COUNT stops publishing":           {first, {150, 0, 0, 0, 0, ""}, {151, 0, 0, 0, 0, status.ProcessorsAway}},
		"the history stops":                {first, {31, 0, 0, 0, 0, ""}, {91, 60, 5, 0, 0, ""}, {92, 60, 5, 0, 0, status.GatewayBehind}},
		"the brokers' clock is ahead":      {first, {31, 600, 0, 0, 0, ""}, {200, 600, 0, 0, 180, ""}},
		"the brokers' clock is behind":     {first, {600, 60, 0, 0, 0, ""}, {660, 120, 0, 0, 60, ""}},
		"no notes":                         {{68, unknown, 0, 0, 0, ""}, {69, unknown, 0, 0, 60, ""}},
	} {
		instant := func(seconds int) time.Time {
			if seconds == unknown {
				return time.Time{}
			}
			return time.Date(2026, 11, 27, 12, 0, seconds, 0, time.UTC)
		}
		counts, history := judge{}, historyJudge{pane: time.Minute}
		for _, step := range steps {
			s := *blindLook(0, 0)
			s.at, s.published = instant(step.at), instant(step.published)
			s.finals, s.kept = kclient.Offsets{{}: step.end}, kclient.Offsets{{}: step.kept}
			counts.add(s)
			history.add(s, &counts)
			got := history.state(counts.state(s.at))
			if !got.AsOf.Equal(instant(step.asOf)) || got.Reason != step.reason || got.Stale != (step.reason != "") {
				t.Errorf("%s: got %+v, want %+v", name, got, step)
			}
		}
	}
}
