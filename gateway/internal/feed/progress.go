package feed

import (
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

// updateProgress goes live if the feed has caught up. It returns errBeginAgain if the saved counts turn out to be
// outdated.
func (f *Feed) updateProgress() error {
	if f.cursor.phase == live {
		return nil
	}
	if left := f.cursor.left(); left > 0 {
		f.reportProgress(left)
		return nil
	}
	f.saver.save()
	if f.cursor.phase == resuming && f.intake.erasures.Missed() {
		f.cfg.Log.Warn("a video was erased while this gateway was not reading from Kafka, so the counts on disk " +
			"may be outdated: reading all counts from Kafka again")
		f.saver.disownCounts() // after a crash, the saved erasures lead here again
		f.cursor.becomeWaiting()
		return errBeginAgain
	}
	if err := f.inferErasures(); err != nil {
		return err
	}
	f.Counts().EndFill()
	f.cursor.becomeLive()
	f.cursor.publish()
	f.backfill.finishOlder()
	select {
	case <-f.ready:
	default:
		close(f.ready) // Feed.Ready promises that this happens before CaughtUp is called
	}
	f.cfg.Audience.CaughtUp()
	f.setUnready("")
	f.cfg.Log.Info("read all counts", "videos", f.Counts().Videos())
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
	f.setUnready(fmt.Sprintf("reading counts: %d %% done", percent))
	if time.Since(p.logged) >= logProgress {
		p.logged = time.Now()
		f.cfg.Log.Info("reading counts", "percent", percent, "videos", f.Counts().Videos())
	}
}
