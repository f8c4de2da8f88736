// Package refusals tells the operator that a limit turns clients away, without letting those clients fill the log.
package refusals

import (
	"log/slog"
	"sync"
	"time"
)

// pause is the least time between two lines about one limit.
const pause = 10 * time.Minute

// Log reports the refusals of one limit. It is safe for concurrent use.
type Log struct {
	log           *slog.Logger
	cause, remedy string

	mu      sync.Mutex // guards what follows
	logged  time.Time
	refused int // since the last line
}

// New returns a Log that warns with the given cause and remedy. If log is nil, nothing is logged.
func New(log *slog.Logger, cause, remedy string) *Log {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	return &Log{log: log, cause: cause, remedy: remedy}
}

// Note counts a refusal. It logs the first one, and the first after each pause, with the number since the last line.
func (l *Log) Note() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.refused++
	if !l.logged.IsZero() && time.Since(l.logged) < pause {
		return
	}
	l.log.Warn("a limit turns clients away", "cause", l.cause, "refused", l.refused, "remedy", l.remedy)
	l.logged, l.refused = time.Now(), 0
}
