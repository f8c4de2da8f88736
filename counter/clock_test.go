package main

import (
	"strings"
	"testing"
	"time"
)

// After a clock that was ahead is set right, the status says until when windows are final, and is good again then.
func TestStatusAfterClockWasAhead(t *testing.T) {
	const ahead = 3 * time.Minute
	inSite(t, func(s *site) {
		s.stop()
		wrong := s.processor()
		wrong.ClockWrong = ahead // this broker stamps no positions, so the processor relies on its own clock
		s.launch(wrong)
		time.Sleep(15 * time.Second)
		s.restart()
		s.like(1)
		time.Sleep(3 * time.Second)
		status, printed := s.execute("status")
		for _, want := range []string{"1 PROBLEM", "s from now", "in no ranking or sum", "ends by itself at"} {
			if status != exitFinding || !strings.Contains(printed, want) {
				s.Fatalf("status %d, want %q in %s", status, want, printed)
			}
		}
		if status, printed := s.execute("inspect cat"); status != exitGood {
			s.Errorf("totals are still counted, but inspect has the status %d: %s", status, printed)
		}
		time.Sleep(ahead)
		if status, printed := s.execute("status"); status != exitGood {
			s.Errorf("once the time has come: status %d: %s", status, printed)
		}
		s.recount()
	})
}
