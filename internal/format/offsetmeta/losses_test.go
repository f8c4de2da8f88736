package offsetmeta

import (
	"testing"
	"time"
)

func TestLossesAreBounded(t *testing.T) {
	var all Losses
	at := time.Unix(1_800_000_000, 0)
	lose := func(after time.Duration, offset int64) {
		at = at.Add(after)
		all = all.With(Loss{Expired, time.Time{}, at, at, offset, offset + 1})
		all = Parse(Offset{Losses: all}.String()).Losses
	}
	for i := range int64(100) {
		lose(5*time.Minute, i)
	}
	if len(all) != 1 || !all.Skipped(0) || !all.Skipped(99) || all.Skipped(100) || !all[0].From.IsZero() {
		t.Errorf("a lasting loss is noted as %v", all)
	}
	for range 100 {
		lose(2*time.Hour, 1<<60)
	}
	if len(Offset{Losses: all}.String()) > 1024 || len(all.Recent(at.Add(LossKept))) != 1 {
		t.Errorf("many losses are noted as %v", all)
	}
}
