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

	before          int64 // later rows are left out, unless it is 0
	repeated, later int64
	midnights       []*time.Location // the zones in which all times are midnight
	hourly          bool             // all rows are counts at whole hours

	// Keys are a video, a tab, perhaps a viewer and a tab, and a time. Values are counts. In byTime, the time 0 has
	// all likes of the video.
	byViewer, byTime spool.Sorter
}

const timeBytes = 8

func put(s *spool.Sorter, at, count int64, ids ...[]byte) error {
	key := make([]byte, 0, 512)
	for _, id := range ids {
		key = append(append(key, id...), '\t')
	}
	var value [binary.MaxVarintLen64]byte
	return s.Add(binary.BigEndian.AppendUint64(key, uint64(at)), binary.AppendVarint(value[:0], count))
}

func eachPut(s *spool.Sorter, see func(video, viewer []byte, at, count int64) error) error {
	return s.Each(func(key, value []byte) error {
		end := len(key) - timeBytes
		video, viewer, _ := bytes.Cut(key[:end-1], []byte{'\t'})
		count, _ := binary.Varint(value)
		return see(video, viewer, int64(binary.BigEndian.Uint64(key[end:])), count)
	})
}

func (d *Dated) add(video, viewer []byte, at, count int64) error {
	d.midnights = slices.DeleteFunc(d.midnights, func(zone *time.Location) bool {
		return time.UnixMilli(at-1).In(zone).Day() == time.UnixMilli(at).In(zone).Day()
	})
	return put(&d.byViewer, at, count, video, viewer)
}

// sort fills byTime, with each pair once. It tells tick how many rows it has seen.
func (d *Dated) sort(tick func(rows int64) error) error {
	var lastVideo, lastViewer []byte
	var rows, all int64
	endVideo := func() error {
		if all == 0 {
			return nil
		}
		d.Videos++
		d.Likes += all
		return put(&d.byTime, 0, all, lastVideo)
	}
	err := eachPut(&d.byViewer, func(video, viewer []byte, at, count int64) error {
		if !bytes.Equal(video, lastVideo) {
			if err := endVideo(); err != nil {
				return err
			}
			lastVideo = append(lastVideo[:0], video...)
			all = 0
		} else if len(viewer) > 0 && bytes.Equal(viewer, lastViewer) {
			d.repeated++
			return nil
		}
		lastViewer = append(lastViewer[:0], viewer...)
		if count == 0 || d.before > 0 && at >= d.before {
			d.later += count
			return nil
		}
		rows++
		all += count
		d.Oldest = min(cmp.Or(d.Oldest, at), at)
		d.Newest = max(d.Newest, at)
		return cmp.Or(put(&d.byTime, at, count, video), tick(rows))
	})
	return cmp.Or(err, endVideo())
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
			// East of Greenwich, midnight is on the UTC day before, and UTC days are what a history keeps longest.
			midnight := time.UnixMilli(at).In(d.midnights[0])
			_, east := midnight.Zone()
			row.Before = int64(max(east, 0)) * 1000
			row.At += row.Before
			row.After = midnight.AddDate(0, 0, 1).UnixMilli() - row.At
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
