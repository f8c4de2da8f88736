package audit

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/reader"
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
	// published yet.
	Open int64 `json:"open"`
	// Running is the total that viewers see, or nil if the video has no running counts.
	Running *int64 `json:"running"`
	// Finals are the newest final counts, the shortest window first.
	Finals []record.Final `json:"finals"`
	// Disagreements has a message for each pair of stages whose counts differ.
	Disagreements []string `json:"disagreements"`
	// Unknown is true if no stage has a record of the video, not even of its erasure.
	Unknown bool `json:"unknown,omitempty"`

	importedSince int64 // the part of Imported that no final count has yet
}

// Stages can disagree for a moment, because running counts lag slightly, and the fleet goes on
// counting during an inspection. So an inspection that finds a disagreement is repeated.
const (
	inspections     = 4
	inspectionPause = time.Second
)

// Inspect reads the counts of a video from each stage. The older the video's
// last like is, the more records Inspect has to read.
func Inspect(ctx context.Context, cfg Config, video string) (*Inspection, error) {
	a, err := newAuditor(cfg)
	if err != nil {
		return nil, err
	}
	defer a.admin.Close()
	for n := 1; ; n++ {
		i, err := a.inspect(ctx, video)
		if err != nil || len(i.Disagreements) == 0 || n == inspections {
			return i, err
		}
		if !wait.Sleep(ctx, inspectionPause) {
			return nil, ctx.Err()
		}
	}
}

// inspect reads the stages from the last to the first. So the counts that it gets from a
// later stage are never newer than the counts that it gets from an earlier stage.
func (a *auditor) inspect(ctx context.Context, video string) (*Inspection, error) {
	i := &Inspection{Video: video, Finals: []record.Final{}, Disagreements: []string{}, Unknown: true}
	running, err := newest(ctx, a, a.cfg.Topics.Live, i, record.ParseRunning)
	if err != nil {
		return nil, err
	}
	if running != nil {
		i.Running = &running.Total
	}
	for _, topic := range a.cfg.Topics.Finals {
		final, err := newest(ctx, a, topic, i, record.ParseFinal)
		if err != nil {
			return nil, err
		}
		if final != nil {
			i.Finals = append(i.Finals, *final)
		}
	}
	published, err := newest(ctx, a, a.cfg.Topics.Changelog, i, record.ParsePublished)
	if err != nil {
		return nil, err
	}
	c, err := a.cut(ctx)
	if err != nil {
		return nil, err
	}
	for at, n := range c.pending {
		if at.video == video {
			i.Open, i.Unknown = i.Open+n.Net(), false
		}
	}
	i.Partition = record.Partition(video, len(c.owners))
	if published != nil {
		i.Imported, i.importedSince = published.Imported, published.ImportedSince
		i.Published = published.Ever.Net() + i.Imported
	}
	if published != nil && published.Newest != record.Never {
		i.Until = time.UnixMilli((published.Newest + 1) * c.pane.Milliseconds()).UTC()
	}
	i.compare()
	return i, nil
}

// newest returns the newest record of a video in a topic. It returns nil if there is
// none, or if the video has since been erased. All records of the video must be in one
// partition. Records for which parse returns an error are skipped. Any record clears i.Unknown.
func newest[T any](
	ctx context.Context, a *auditor, topic string, i *Inspection, parse func([]byte) (T, error),
) (*T, error) {
	ranges, err := a.used(ctx, topic)
	if err != nil {
		return nil, err
	}
	var found *T
	r := ranges[record.Partition(i.Video, len(ranges))]
	_, err = reader.Last(ctx, a.cfg.Kafka, a.cfg.Brokers, r, func(rec *kgo.Record) bool {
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
	case i.Running == nil && sum != 0:
		differ("there are no running counts, but %s published or open", terminal.Count(sum, "like[s] [is|are]"))
	case i.Running != nil && *i.Running != sum:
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
