package commit

import "time"

// Load counts the running counts that one task sends for new likes. Under a heavy load, a longer interval merges more
// likes into each count, which spares the brokers and every gateway. The duration of transactions cannot show such a
// load: they may be quick under it, and slow for a distant broker without it.
type Load struct {
	since time.Time
	sent  int
	heavy bool // in the second before that; a shorter time would mistake a batch for load
}

// Weigh notes a transaction, and returns the duration to tell the tempo. Under a heavy load, that is never a quick one.
func (l *Load) Weigh(t *Tempo, now time.Time, running int, took time.Duration) time.Duration {
	l.sent += running
	if span := now.Sub(l.since); span >= judgeEvery {
		*l = Load{since: now, heavy: t.Heavy > 0 && float64(l.sent) >= float64(t.Heavy)*span.Seconds()}
	}
	if l.heavy {
		return max(took, 2*t.Short)
	}
	return took
}
