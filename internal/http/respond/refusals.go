package respond

import (
	"log/slog"
	"sync"
	"time"
)

// pause is the least time between two lines about one limit.
const pause = 10 * time.Minute

// RefusalLog tells the operator that a limit turns clients away, without letting those clients fill the log.
// It is safe for concurrent use.
type RefusalLog struct {
	log           *slog.Logger
	cause, remedy string

	mu      sync.Mutex // guards what follows
	logged  time.Time
	refused int // since the last line
}

// NewRefusalLog returns a RefusalLog that warns with the given cause and remedy.
func NewRefusalLog(log *slog.Logger, cause, remedy string) *RefusalLog {
	return &RefusalLog{log: log, cause: cause, remedy: remedy}
}

// Note counts a refusal. It logs the first one, and the first after each pause, with the number since the last line.
func (l *RefusalLog) Note() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refused++
	if !l.logged.IsZero() && time.Since(l.logged) < pause {
		return
	}
	l.log.Warn("a limit turns clients away", "cause", l.cause, "refused", l.refused, "remedy", l.remedy)
	l.logged, l.refused = time.Now(), 0
}
