package pairfile

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"
	"time"

	"distributed-counter/internal/format/backfill"
	"distributed-counter/internal/spool"
	"distributed-counter/likes"
)

// Dated holds the checked likes of a backfill. It must be closed.
type Dated struct {
	Likes, Videos  int64
	Oldest, Newest int64    // in Unix milliseconds
	Notes          []string // as in File
	// AddsCounts says that the counts are added up, although the user has not said that they are new likes.
	AddsCounts bool
	// MayBeCumulative says that these counts could also be snapshots of totals.
	MayBeCumulative bool
	Local           bool // some times name no zone
	// Unread has the sums of the columns that may have the likes of each row, although each row is read as one like.
	Unread []backfill.Column

	cumulative      bool
	shape           shape
	before          int64            // rows at this time or later are left out; 0 means no limit
	repeated, later int64            // the rows that repeat a pair, and the likes that --before leaves out
	midnights       []*time.Location // those of --time-zone and UTC in which all times are midnight
	wholeHours      bool             // all rows are at whole hours
	hourly          bool             // and they have counts

	// The rows may not fit into memory, so they are sorted on disk, twice. byViewer orders them by video, viewer and
	// time, which brings the repeats of a pair together. byTime orders the remaining rows by video and time, as the
	// gateway needs them. There, an extra entry with the time 0 has the sum of a video's likes. It sorts first, so that
	// [Dated.Each] can put the sum into every row.
	byViewer, byTime spool.Sorter
}

const timeBytes = 8

// put adds a count to a sorter. The key is each id followed by a tab, and then the time, in big-endian order so that it
// sorts as a number.
func put(s *spool.Sorter, at, count int64, ids ...[]byte) error {
	key := make([]byte, 0, 512)
	for _, id := range ids {
		key = append(append(key, id...), '\t')
	}
	var value [binary.MaxVarintLen64]byte
	return s.Add(binary.BigEndian.AppendUint64(key, uint64(at)), binary.AppendVarint(value[:0], count))
}

// eachPut decodes what [put] has added, in the order of the keys.
func eachPut(s *spool.Sorter, see func(video, viewer []byte, at, count int64) error) error {
	return s.Each(func(key, value []byte) error {
		end := len(key) - timeBytes
		video, viewer, _ := bytes.Cut(key[:end-1], []byte{'\t'})
		count, _ := binary.Varint(value)
		return see(video, viewer, int64(binary.BigEndian.Uint64(key[end:])), count)
	})
}

func (d *Dated) add(video, viewer []byte, at, count int64) error {
	d.midnights = slices.DeleteFunc(d.midnights, func(zone *time.Location) bool { return !isMidnight(at, zone) })
	return put(&d.byViewer, at, count, video, viewer)
}

// isMidnight reports whether a day begins at an instant. It compares dates, because some zones skip 00:00 when summer
// time begins.
func isMidnight(ms int64, zone *time.Location) bool {
	return time.UnixMilli(ms-1).In(zone).Day() != time.UnixMilli(ms).In(zone).Day()
}

// sort fills byTime from byViewer, and sets the figures of d. It keeps only the earliest row of each pair, and turns
// snapshots into new likes. It calls tick with the number of rows so far, and stops if that fails.
func (d *Dated) sort(tick func(rows int64) error) error {
	var lastVideo, lastViewer []byte
	var last timedCount
	var snapshots []timedCount // of lastVideo
	var rows, all int64
	take := func(c timedCount) error {
		if c.count == 0 || d.before > 0 && c.at >= d.before {
			d.later += c.count
			return nil
		}
		rows++
		all += c.count
		d.Oldest = min(cmp.Or(d.Oldest, c.at), c.at)
		d.Newest = max(d.Newest, c.at)
		return cmp.Or(put(&d.byTime, c.at, c.count, lastVideo), tick(rows))
	}
	endVideo := func() error {
		for _, c := range differences(snapshots) {
			if err := take(c); err != nil {
				return err
			}
		}
		snapshots = snapshots[:0]
		if all == 0 {
			return nil
		}
		d.Videos++
		d.Likes += all
		return put(&d.byTime, 0, all, lastVideo)
	}
	err := eachPut(&d.byViewer, func(video, viewer []byte, at, count int64) error {
		before := last
		last = timedCount{at, count}
		if !bytes.Equal(video, lastVideo) {
			if err := endVideo(); err != nil {
				return err
			}
			lastVideo = append(lastVideo[:0], video...)
			all = 0
		} else if bytes.Equal(viewer, lastViewer) {
			d.shape.step(before, last)
			if len(viewer) > 0 {
				d.repeated++
				return nil
			}
		}
		lastViewer = append(lastViewer[:0], viewer...)
		if d.cumulative {
			snapshots = append(snapshots, last)
			return nil
		}
		return take(last)
	})
	return cmp.Or(err, endVideo())
}

// timedCount is a count, with its time in Unix milliseconds.
type timedCount struct{ at, count int64 }

// differences turns the snapshots of a total into new likes, which add up to the last snapshot. A backfill has no
// unlikes, so a total that has fallen adds nothing until it passes its earlier peak, and no snapshot counts as higher
// than the last. For example, 100, 104, 103, 110, 109 give the likes 100, 4 and 5.
func differences(snapshots []timedCount) []timedCount {
	var rises []timedCount
	var reached int64
	for _, s := range snapshots {
		total := min(s.count, snapshots[len(snapshots)-1].count)
		if total > reached {
			rises = append(rises, timedCount{s.at, total - reached})
			reached = total
		}
	}
	return rises
}

// Grain returns "day" or "hour" if each row stands for a whole one, and otherwise "".
func (d *Dated) Grain() string {
	switch {
	case len(d.midnights) > 0:
		return "day"
	case d.hourly:
		return "hour"
	}
	return ""
}

// Each calls see for every row, in the order of videos and times.
func (d *Dated) Each(see func(backfill.Row) error) error {
	var head backfill.Row
	return eachPut(&d.byTime, func(video, _ []byte, at, count int64) error {
		if at == 0 {
			head = backfill.Row{Video: likes.VideoID(video), All: count}
			return nil
		}
		row := backfill.Row{Video: head.Video, All: head.All, At: at, Count: count}
		if len(d.midnights) > 0 {
			midnight := time.UnixMilli(at).In(d.midnights[0])
			end := midnight.AddDate(0, 0, 1).UnixMilli()
			year, month, day := midnight.Date()
			// The row stands for a whole day. Put its likes at 10:00 UTC, when the clocks from Hawaii to New Zealand
			// show the same date, so that readers in all these zones see them on that date. In a zone beyond that
			// range, 10:00 UTC is outside the day, so take the day's first or last hour.
			row.At = time.Date(year, month, day, 10, 0, 0, 0, time.UTC).UnixMilli()
			row.At = max(at, min(row.At, end-time.Hour.Milliseconds()))
			row.Before = row.At - at
			row.After = end - row.At
		} else if d.hourly {
			row.After = time.Hour.Milliseconds()
		}
		return see(row)
	})
}

// Close releases the memory and the temporary files.
func (d *Dated) Close() {
	d.byViewer.Close()
	d.byTime.Close()
}
