package health

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestTroubleThatComesAndGoes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r Reminders
		warnings := make(map[string]int)
		for range 10 {
			for _, cause := range []string{CauseOther, CauseLink, CauseOther, CauseLink} {
				if r.Due(cause) {
					warnings[cause]++
				}
			}
			r.Over()
			time.Sleep(LogAgain / 5)
		}
		if warnings[CauseOther] != 2 || warnings[CauseLink] != 10 {
			t.Errorf("got %v, want one a minute without a known cause, and else one each time", warnings)
		}
	})
}
