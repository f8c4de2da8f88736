package viewer

import (
	"testing"
	"time"

	"distributed-counter/processor/internal/health"
)

// A machine that wakes up reads on before its processor notices that it has left the group.
func TestSuspendedStandbyIsNotCurrent(t *testing.T) {
	withTask(t, 1, func(s *site) {
		s.handled(intent("ann", "+cat"))
		s.newTask()
		stop := s.Go(s.task.Attempt)
		s.Settle()
		s.task.Standby.EndOffsets <- health.EndOffset{Offset: s.End(likesTopic), Time: time.Now().Add(8 * 24 * time.Hour)}
		s.Settle()
		s.WantError("the attempt", stop(), "may have missed removals")
		s.Must(s.task.openStore())
		s.Want("the store counts as current", s.task.store.Head().Current > time.Now().UnixMilli(), false)
	})
}
