package export

import (
	"bytes"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/parcels"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// sorter returns records in the order of their keys, and those of one key in the order of their arrival.
type sorter interface {
	Add(key, value []byte) error
	Each(see func(key, value []byte) error) error
}

// The first byte of a value in the sorter says what a changelog record does to its video.
const (
	counts     = iota // the encoded window.Video follows
	erased            // the video has no counts
	unreadable        // the record has replaced the video's counts with something else
	repaired          // the unreadable record before it has replaced nothing
)

// snapshot turns the records of a changelog into the totals at one instant. It performs no I/O.
type snapshot struct {
	changelog string
	id        window.TopicID
	owners    int                // counts are kept in this many partitions; Kafka's tools may have added more
	positions []*window.Position // the last of each partition, or nil
	videos    sorter
	value     []byte

	newest     likes.Pane // of all videos
	unreadable bool       // some video has had an unreadable record
}

func newSnapshot(changelog string, id window.TopicID, owners, partitions int, videos sorter) *snapshot {
	return &snapshot{changelog: changelog, id: id, owners: owners, positions: make([]*window.Position, partitions),
		videos: videos, newest: likes.Never}
}

// add takes the next committed record of a partition.
func (s *snapshot) add(rec *kgo.Record) error {
	if likes.CheckVideoID(rec.Key) == nil {
		return s.addVideo(rec)
	}
	if string(rec.Key) != window.PositionKey {
		return nil
	}
	pos, err := window.ParsePosition(rec.Value)
	switch {
	case err == nil:
		s.positions[rec.Partition] = &pos
	case cluster.Versioned(rec.Value):
		return fmt.Errorf("%s/%d holds a record at offset %d that this version cannot read (%w): use the version that wrote it",
			s.changelog, rec.Partition, rec.Offset, err)
	}
	return nil
}

func (s *snapshot) addVideo(rec *kgo.Record) error {
	v, err := window.ParseVideo(rec.Value)
	if likes.Partition(rec.Key, s.owners) != int(rec.Partition) {
		if err != nil {
			return nil
		}
		return fmt.Errorf(`%s/%d holds counts of %q, which belongs elsewhere if there are %d partitions: "counter status" shows whether topics were created again`,
			s.changelog, rec.Partition, rec.Key, s.owners)
	}
	_, tombstone := schema.ErasedUntil(rec)
	switch {
	case err == nil:
		s.value, s.newest = append(append(s.value[:0], counts), rec.Value...), max(s.newest, v.Newest)
	case schema.IsNoCounts(rec):
		s.value = append(s.value[:0], repaired)
	case tombstone:
		s.value = append(s.value[:0], erased)
	default:
		s.value, s.unreadable = append(s.value[:0], unreadable), true
	}
	return s.videos.Add(rec.Key, s.value)
}

// cut divides the panes into those that an export includes, and the later ones.
type cut struct {
	before  likes.Pane // the first pane that is left out
	pane    time.Duration
	slowest int // the partition that has published least
}

func (c cut) instant() time.Time { return c.before.Start(c.pane) }

// cut returns the newest cut before which all partitions have published everything. All must be read whole.
// If it succeeds, so does each.
func (s *snapshot) cut() (c cut, err error) {
	for i, pos := range s.positions {
		if err := s.usable(i); err != nil {
			return c, fmt.Errorf("%s/%d %w", s.changelog, i, err)
		}
		if i == 0 || i < s.owners && pos.Published < c.before {
			c = cut{pos.Published, pos.Pane, i}
		}
	}
	if s.unreadable || !c.reaches(s.newest) { // fail before the first row, since a pipe cannot take rows back
		err = s.each(c, func([]byte, int64) error { return nil })
	}
	return c, err
}

// importing reports whether an import has added only some of its totals. It is valid once cut has succeeded.
func (s *snapshot) importing() bool {
	return len(parcels.Unfinished(s.positions[:s.owners])) > 0
}

// reaches reports whether a video with the given newest pane remembers all of its panes after the cut.
func (c cut) reaches(newest likes.Pane) bool { return newest < c.before+likes.LongestWindow }

func (s *snapshot) usable(partition int) error {
	pos := s.positions[partition]
	switch {
	case partition >= s.owners && pos == nil:
		return nil
	case partition >= s.owners:
		return fmt.Errorf(`has counts, but the repartition topic has only %d partitions: "counter status" shows what to do`, s.owners)
	case pos == nil:
		return errors.New(`has no record of what was published: start the processors; if they run, "counter status" shows the reason`)
	case pos.Incomplete():
		return errors.New("is being rebuilt: wait until a processor logs that it is complete")
	case pos.To != s.id:
		return errors.New("is a copy of another topic, and may end anywhere: run counter adopt first")
	case pos.Pane != s.positions[0].Pane:
		return fmt.Errorf("has panes of %v, but partition 0 has panes of %v", pos.Pane, s.positions[0].Pane)
	case pos.Published == likes.Never:
		return errors.New("has published nothing yet: if processors are running, use --wait")
	}
	return nil
}

// each calls see for every video whose total at the cut is not 0, in the order of the ids.
func (s *snapshot) each(c cut, see func(video []byte, total int64) error) error {
	var id, last []byte // last is the encoded video, or empty
	lost := false
	flush := func() error {
		if lost {
			return fmt.Errorf("the newest record of %q in %s cannot be read: if a later version wrote it, use that version; otherwise running processors repair it within a pane, so try again", id, s.changelog)
		}
		if len(last) == 0 {
			return nil
		}
		total, err := s.total(c, last)
		if err != nil || total == 0 {
			return err
		}
		return see(id, total)
	}
	err := s.videos.Each(func(key, value []byte) error {
		if !bytes.Equal(key, id) {
			if err := flush(); err != nil {
				return err
			}
			id, last = append(id[:0], key...), last[:0]
		}
		if lost = value[0] == unreadable; value[0] == counts || value[0] == erased {
			last = append(last[:0], value[1:]...)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return flush()
}

func (s *snapshot) total(c cut, encoded []byte) (int64, error) {
	v, err := window.ParseVideo(encoded)
	if err != nil {
		return 0, fmt.Errorf("read the sorted records: %w", err)
	}
	if !c.reaches(v.Newest) {
		return 0, fmt.Errorf(`%s/%d is final only up to %s, over %d panes behind other partitions, so no instant has all totals: "counter status" shows the reason`,
			s.changelog, c.slowest, c.instant().UTC().Format(time.RFC3339), likes.LongestWindow)
	}
	return v.TotalAt(c.before - 1), nil
}
