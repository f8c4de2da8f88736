// Package inspect follows one video's counts through the topics, and compares the stages with each other. Like the
// audit, it uses none of the processors' logic.
package inspect

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/record"
	"distributed-counter/internal/terminal"
	"distributed-counter/internal/wait"
)

// Inspection holds the counts of a video at each stage of their path through Kafka: the repartition
// topic, the changelog, the final counts and the running counts.
type Inspection struct {
	Video string `json:"video"`
	// Partition is the number of the repartition partition that owns the video.
	Partition int `json:"partition"`
	// Published is the total in the changelog, from which stores are restored.
	// Until is the end of the newest pane in that total, or zero if no pane is published yet.
	Published int64     `json:"published"`
	Until     time.Time `json:"until,omitzero"`
	// Imported is the part of Published that "counter import" has added.
	Imported int64 `json:"imported,omitempty"`
	// Open is the net count, likes minus unlikes, that is summed but not
	// published yet. It includes the likes of imported pairs.
	Open int64 `json:"open"`
	// Running is the total that viewers see, or nil if the video has no running counts.
	// While likes arrive, it is a little older than Open.
	Running *int64 `json:"running"`
	// Finals are the newest final counts, the shortest window first.
	Finals []record.Final `json:"finals"`
	// Disagreements has a message for each pair of stages whose counts differ.
	Disagreements []string `json:"disagreements"`
	// Unknown is true if no stage has a record of the video, not even of its erasure.
	Unknown bool `json:"unknown,omitempty"`

	importedSince int64 // the part of Imported that no final count has yet
	runningFits   bool  // the sums have given the running total at some moment of the inspection
}

// Running counts lag slightly, and an import or an erasure may come between two readings. So an inspection that finds
// a disagreement is repeated.
const (
	inspections     = 4
	inspectionPause = time.Second
)

// Config names the topics to read.
type Config struct {
	Source books.Source
	Live   string
	Finals []string // the shortest window first
}

// Video reads the counts of a video from each stage. The older the video's
// last like is, the more records it has to read.
//
// Likes may arrive meanwhile, so the running total is right if the sums have given that total at any moment since
// Video began. An error that is smaller than the changes during that time can go unnoticed.
//
// It waits for no open transaction, since it shows what readers of the topics get.
func Video(ctx context.Context, cfg Config, video string) (*Inspection, error) {
	sums, err := rangeOf(ctx, cfg.Source, cfg.Source.Topics.Repartition, video)
	if err != nil {
		return nil, err
	}
	for n := 1; ; n++ {
		i, err := inspect(ctx, cfg, video, sums.To)
		if err != nil || len(i.Disagreements) == 0 || n == inspections {
			return i, err
		}
		if !wait.Sleep(ctx, inspectionPause) {
			return nil, ctx.Err()
		}
	}
}

// inspect reads the final and the running counts first, so they are never newer than the changelog and the sums with
// which it compares them. The running total must include the sums before the repartition offset due.
func inspect(ctx context.Context, cfg Config, video string, due int64) (*Inspection, error) {
	i := &Inspection{Video: video, Finals: []record.Final{}, Disagreements: []string{}, Unknown: true}
	for _, topic := range cfg.Finals {
		final, err := newest(ctx, cfg.Source, topic, i, record.ParseFinal)
		if err != nil {
			return nil, err
		}
		if final != nil {
			i.Finals = append(i.Finals, *final)
		}
	}
	running, err := newest(ctx, cfg.Source, cfg.Live, i, record.ParseRunning)
	if err != nil {
		return nil, err
	}
	if running != nil {
		i.Running = &running.Total
	}
	totals := totalsReader{source: cfg.Source, inspection: i, due: due}
	if err := books.RetryIfDeleted(func() error { return totals.read(ctx) }); err != nil {
		return nil, err
	}
	i.compare()
	return i, nil
}

// totalsReader reads the published and the open likes of an inspection.
type totalsReader struct {
	source     books.Source
	inspection *Inspection
	due        int64 // see [inspect]

	// The search of the changelog may take so long that the sums are deleted meanwhile. The next attempt then goes on
	// from the offset searched, with the newest record before it.
	searched  int64
	published *record.Published
}

// read takes the position and the video's record from the same range of the changelog. Otherwise, the likes of a pane
// that is published in between would be neither published nor open.
func (t *totalsReader) read(ctx context.Context) error {
	i := t.inspection
	changelog, err := t.source.UsedRangesCutShort(ctx, t.source.Topics.Changelog)
	if err != nil {
		return err
	}
	i.Partition = record.Partition(i.Video, len(changelog))
	pos, r, err := t.source.Position(ctx, int32(i.Partition))
	if err != nil {
		return err
	}
	r.From = max(r.From, t.searched)
	published, err := newestIn(ctx, t.source, r, i, record.ParsePublished, t.published)
	if err != nil {
		return err
	}
	t.searched, t.published = r.To, published
	i.setPublished(published, pos.PaneMS)
	i.Open, i.runningFits = 0, false
	_, err = t.source.CutAt(ctx, r.Partition, len(changelog), pos, func(d *record.Delta, offset int64) {
		if d.Video != i.Video {
			return
		}
		if offset >= t.due {
			i.matchRunning()
		}
		i.Open += d.Count.Net() + d.Imported
		i.Unknown = false
	})
	i.matchRunning()
	return err
}

// setPublished takes in the video's record in the changelog, which may be nil.
func (i *Inspection) setPublished(p *record.Published, paneMS int64) {
	if p == nil {
		p = &record.Published{Newest: record.Never}
	}
	i.Imported, i.importedSince = p.Imported, p.ImportedSince
	i.Published = p.Ever.Net() + p.Imported
	i.Until = time.Time{}
	if p.Newest != record.Never {
		i.Until = time.UnixMilli((p.Newest + 1) * paneMS).UTC()
	}
}

// matchRunning notes whether the running total equals the likes that are read so far.
func (i *Inspection) matchRunning() {
	running := int64(0)
	if i.Running != nil {
		running = *i.Running
	}
	if running == i.Published+i.Open {
		i.runningFits = true
	}
}

// rangeOf returns what can be read now of the partition of a topic that has a video's records.
func rangeOf(ctx context.Context, s books.Source, topic, video string) (reader.Range, error) {
	ranges, err := s.UsedRangesCutShort(ctx, topic)
	if err != nil {
		return reader.Range{}, err
	}
	return ranges[record.Partition(video, len(ranges))], nil
}

// newest returns the newest record of a video in a topic. It returns nil if there is
// none, or if the video has since been erased. All records of the video must be in one
// partition. Records for which parse returns an error are skipped. Any record clears i.Unknown.
func newest[T any](
	ctx context.Context, s books.Source, topic string, i *Inspection, parse func([]byte) (T, error),
) (*T, error) {
	r, err := rangeOf(ctx, s, topic, i.Video)
	if err != nil {
		return nil, err
	}
	return newestIn(ctx, s, r, i, parse, nil)
}

// newestIn is like [newest] for a range. It returns earlier if the range has no record of the video.
func newestIn[T any](
	ctx context.Context, s books.Source, r reader.Range, i *Inspection, parse func([]byte) (T, error), earlier *T,
) (*T, error) {
	found := earlier
	_, err := s.Last(ctx, r, func(rec *kgo.Record) bool {
		if string(rec.Key) != i.Video {
			return false
		}
		i.Unknown = false
		if record.IsErasure(rec) {
			found = nil
			return true
		}
		value, err := parse(rec.Value)
		if err == nil {
			found = &value
		}
		return err == nil
	})
	return found, err
}

func (i *Inspection) compare() {
	differ := func(format string, args ...any) {
		i.Disagreements = append(i.Disagreements, fmt.Sprintf(format, args...))
	}
	switch sum := i.Published + i.Open; {
	case i.runningFits:
	case i.Running == nil:
		differ("there are no running counts, but %s published or open", terminal.Count(sum, "like[s] [is|are]"))
	default:
		differ("the running total is %d, but %s published and %d open",
			*i.Running, terminal.Count(i.Published, "like[s] [is|are]"), i.Open)
	}
	for _, f := range i.Finals {
		if f.End.Equal(i.Until) && f.Total != i.Published-i.importedSince {
			differ("the total is %d in the newest %s final count, but %d in the changelog",
				f.Total, f.Type, i.Published-i.importedSince)
		}
	}
}
