package past

import "distributed-counter/internal/format/backfill"

// ledger has the sums by which a whole file is compared with the totals, before any of it is added.
type ledger struct {
	// These cover the videos that the file may add to.
	totals, unlikes int64 // their totals, and the unlikes that the history has of them
	file, known     int64 // the file's likes in closed windows: all, and those where the history has a count
	ever, inPeriod  share // the history's likes: all, and those between the file's first and last time
	nearby          share // those within a zone's offset from there, if the file has local times of day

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

// fitsBetter reports whether the totals are nearer to the sum of an unread column than to the number of the rows. For
// example, three rows with 20, 5 and 30 in a column are 55 likes if the total is 50, and three likes if it is 4.
func (l *ledger) fitsBetter(sum, rows int64) bool {
	distance := func(n int64) int64 { return max(n-l.counts.totals, l.counts.totals-n) }
	return l.counts.totals > 0 && distance(sum) < distance(rows)
}

// mayInclude reports whether a total may stand for so many likes. Half of them is enough, because a site's counts may
// include likes that were taken back before the import.
func mayInclude(total, likes int64) bool { return 2*total >= likes }

// overlap returns the likes that the history has at the file's time, apart from those that the file repeats window by
// window. They may be the file's own at other times, as after a backfill with the wrong time zone, and would count
// twice. The totals cannot show that if they include undated likes. It returns 0 if the file adds nothing, or if these
// likes are slight.
func (l *ledger) overlap(afterBackfill bool) int64 {
	added, other := l.file-l.known, l.inPeriod.likes-l.known
	// Another zone can move a short file out of its own period.
	if afterBackfill && l.nearby.equals(l.file) {
		other = max(other, l.nearby.likes-l.known)
	}
	// A rerun adds only the last few likes, beside which any click would seem much. Its known windows show that its
	// times are right, so the whole file is the measure.
	measure := added
	if l.known > added {
		measure = l.file
	}
	if added == 0 || backfill.IsSlight(other, measure) {
		return 0
	}
	return other
}

// doubles reports whether an earlier backfill has put the file's likes into another period, as from a wrong column.
//
// Too many likes alone are no proof, since an earlier file may have had likes that were taken back. So each video must
// also have about as many likes in the history as in the file. Without an earlier backfill, those are the fleet's own,
// and an excess has other causes, such as spam that an operator has taken off the totals.
func (l *ledger) doubles(afterBackfill bool) bool {
	added := l.file - l.known
	excess := l.ever.likes + added - l.unlikes - l.totals
	return afterBackfill && l.ever.equals(l.file) && added > 0 && 2*min(added, excess) >= l.file
}
