package past

import "distributed-counter/internal/format/backfill"

// ledger has the sums by which a whole file is compared with the totals, before any of it is added.
type ledger struct {
	// These cover the videos that the file may add to.
	totals, unlikes int64 // their totals, and the unlikes that the history has of them
	file, known     int64 // the file's likes in closed windows: all, and those where the history has a count
	ever, inPeriod  share // the history's likes: all, and those between the file's first and last time

	// These cover all videos of the file that have a total, even one that seems too low, since snapshots that are added
	// up make every total seem too low. They are the sums of the videos' totals, of all their counts, and of each
	// video's highest count.
	counts struct{ totals, sum, highest int64 }
}

// share is a part of the history's likes, which is compared with the file video by video.
type share struct {
	likes  int64
	common int64 // the sum, over the videos, of the likes in the share or of those in the file, whichever are fewer
}

// add takes in one video, with its likes in the share and in the file.
func (s *share) add(likes, inFile int64) {
	s.likes += likes
	s.common += min(likes, inFile)
}

// equals reports whether the videos have as many likes in the share as in the file. The differences may add up to a
// tenth of the file, because other times move some likes out of the file's period.
func (s share) equals(file int64) bool {
	differences := s.likes + file - 2*s.common
	return 10*differences <= file
}

// isCumulative reports whether the totals fit the counts as snapshots, and not as new likes. For example, the counts
// 100 and 101 are snapshots if the total is 101. They are new likes if it is 201, and may be either if it is 5,000.
func (l *ledger) isCumulative() bool {
	c := l.counts
	if c.sum == c.highest || !mayInclude(c.totals, c.highest) { // both readings are the same, or neither fits
		return false
	}
	// Totals far above the highest counts say little for snapshots. They decide only if the counts are too many to be
	// added anyway, as those of last year's snapshots are.
	near := mayInclude(c.highest, c.totals)
	return near && 2*c.sum >= 3*c.totals || !mayInclude(c.totals, c.sum)
}

// mayInclude reports whether a total may stand for so many likes. Half of them is enough, because a site's counts may
// include likes that were taken back before the import.
func mayInclude(total, likes int64) bool { return 2*total >= likes }

// doubles reports whether the history has the file's likes already, but at other times, as after a backfill with the
// wrong time zone. Such likes are not recognized window by window, and would count twice.
//
// Too many likes alone are no proof, since an earlier file may have had likes that were taken back. So each video must
// also have about as many likes in the history as in the file, or the file must contain them, as a longer export does.
func (l *ledger) doubles(afterBackfill bool) bool {
	added := l.file - l.known
	excess := l.ever.likes + added - l.unlikes - l.totals
	other := l.inPeriod.likes - l.known // if the file repeats these, they are all too many
	contains := 10*l.inPeriod.common >= 9*l.inPeriod.likes && 2*other >= l.file && 10*excess >= 9*other
	// Likes outside the file's period count only after an earlier backfill. Without one, they are the fleet's own, and
	// an excess has other causes, such as spam that an operator has taken off the totals.
	moved := afterBackfill && l.ever.equals(l.file)
	repeats := l.inPeriod.equals(l.file) || contains || moved
	return repeats && added > 0 && 2*min(added, excess) >= l.file
}

// overlap returns the likes that the history has in the file's period, apart from those that the file repeats window by
// window. They may be the file's own at other times, which the totals cannot show if they include undated likes. It
// returns 0 if the file adds nothing, or if they are slight.
func (l *ledger) overlap() int64 {
	added, other := l.file-l.known, l.inPeriod.likes-l.known
	if added == 0 || backfill.IsSlight(other, added) {
		return 0
	}
	return other
}
