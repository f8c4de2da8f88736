package feed

import (
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/likes"
)

// noteAbsence makes a feed that was cut off or suspended begin as after a restart, which finds the erasures that it has
// missed. It returns errBeginAgain.
func (f *Feed) noteAbsence() error {
	f.wasAway = true
	return errBeginAgain
}

// inferErasures removes the videos whose tombstones have expired unread from the history, if that is still to do. The
// counts must have caught up: they come from a compacted topic, which lacks just the erased videos.
func (f *Feed) inferErasures() error {
	saved := f.cursor.beforeGap
	if saved == nil || len(f.cursor.missed) > 0 && !f.saver.blocksHistory() { // the later final counts are evidence too
		return nil
	}
	f.cfg.Log.Warn("Kafka has deleted final counts that this gateway has not read: the history has a gap; "+
		"looking for videos that were erased meanwhile", "since", saved.At)
	h, until := f.History(), saved.Until()
	later := h.FirstTotals(until)
	err := h.EachVideo(until, func(last likes.Final) error {
		erased, err := f.seemsErased(&last, until, later)
		if err != nil || !erased {
			return err
		}
		f.saver.wantCopy()
		if err := h.Erase(last.Video, until); err != nil {
			return err
		}
		f.saver.saveIfDue()
		return nil
	})
	if err != nil {
		return err
	}
	f.cursor.closeGap()
	f.cursor.publish()
	return nil
}

// seemsErased compares a video's last count before a gap, which begins at an instant, with what came after it.
func (f *Feed) seemsErased(last *likes.Final, gap time.Time, later history.FirstTotals) (bool, error) {
	var now likes.RunningCounts
	if err := f.Counts().View(last.Video, func(v counts.Video) { now = v.Live }); err != nil {
		return false, err
	}
	if now.Video == "" || f.Counts().Erased(last) {
		return true, nil
	}
	newest := now.Windows[0]
	merged := now.Total == 0 && newest.Count+newest.Unlikes == 0
	if merged || newest.Start.Before(gap) {
		return false, nil
	}
	// A video that is liked again after its erasure counts from zero. Unlikes seldom take more than half of a total.
	total, known, err := later.Of(last.Video)
	if !known {
		total = now.Total - int64(newest.Count) + int64(newest.Unlikes)
	}
	return last.Total > 0 && total < last.Total-total, err
}
