package feed

import (
	"errors"
	"fmt"
	"time"
)

// logProgress is the time between two log lines that report the progress of a slow start.
const logProgress = 10 * time.Second

// progress tracks how far the feed has read the records that were published before its start.
type progress struct {
	records int64 // how many records had to be read in all
	logged  time.Time
}

// updateProgress checks whether the feed has caught up, that is, whether it has read every partition p up to the
// offset until[p]. updateProgress returns errBeginAgain if the counts in the store turn out to be outdated.
func (f *Feed) updateProgress(until map[partition]int64) error {
	if f.caughtUp {
		return nil
	}
	left := int64(0)
	for at, end := range until {
		left += max(0, end-f.next[at])
	}
	if left > 0 {
		f.reportProgress(left)
		return nil
	}
	if f.saving.resumed && f.saving.away.missed() {
		f.cfg.Log.Warn("a video was erased while this gateway was not reading from Kafka, so the counts on disk " +
			"may be outdated: reading all counts from Kafka again")
		f.saving.outdated = true // saved before the counts are cleared, so that a crash between the two does no harm
		f.save()
		if f.saving.failed {
			return errors.New("the counts on disk cannot be marked as outdated")
		}
		f.layout = nil
		return errBeginAgain
	}
	f.saving.resumed, f.values.written = false, nil
	f.save()
	f.mu.Lock()
	f.caughtUp = true
	f.mu.Unlock()
	select {
	case <-f.ready:
	default:
		close(f.ready) // Feed.Ready promises that this happens before CaughtUp is called
	}
	f.cfg.Audience.CaughtUp()
	f.cfg.Health.Ready()
	f.cfg.Log.Info("read all counts", "videos", f.Videos())
	return nil
}

// reportProgress reports how much has been read. The argument left is the number of
// records that have not been read yet.
func (f *Feed) reportProgress(left int64) {
	p := &f.progress
	if left > p.records {
		p.records, p.logged = left, time.Now()
	}
	percent := 100 * (p.records - left) / p.records
	f.cfg.Health.NotReady(fmt.Sprintf("reading counts: %d %% done", percent))
	if time.Since(p.logged) >= logProgress {
		p.logged = time.Now()
		f.cfg.Log.Info("reading counts", "percent", percent, "videos", f.Videos())
	}
}
