package books

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/record"
	"distributed-counter/internal/spool"
)

// Books holds the total and the pairs of every video as of one moment, on disk if there are many. It must be closed.
type Books struct {
	// Recorded is false if the viewers' shares may lack pairs, whose likes are then among the other likes. That is so
	// for pairs that are older than the shares, and for the clicks since lost pairs were replayed without shares.
	Recorded bool
	// Steps holds, by repartition partition, the number that the next import, correction or erasure changes.
	Steps []uint64
	// Cut says which likes of the ingestion topic the totals have. With pairs, they also have the later sums of those.
	Cut Cut
	// Pairs, Viewers and Foreign count the pairs, the viewers who have one, and the records in the topic of pairs that
	// cannot be parsed.
	Pairs, Viewers, Foreign int64

	source    Source
	options   Options
	changelog []Bookmark              // where each partition's totals were cut
	positions []record.ViewerPosition // where each partition's pairs were cut
	accounts  accounts

	contradiction, misplacement error
}

// Options say what [Read] reads. The zero value reads the totals alone. Each function may be nil.
type Options struct {
	// Pairs is the topic of pairs, or "" to leave them out.
	Pairs string
	// OnPair gets each pair, unless its video is being erased.
	OnPair func(record.ViewerRow) error
	// OnFault gets each way in which the topic of pairs contradicts itself.
	OnFault func(Fault)
	// Progress gets the number of records read so far, and the number to read.
	Progress func(done, all int64)
	// DespiteStuck gets the error for a stuck transaction in the likes or the pairs, and reading goes on without what
	// that hides. The totals and the pairs then need not agree, so never correct a total from such books.
	DespiteStuck func(error)
	// DespiteDamage likewise gets the error for each damaged batch of the changelog or the pairs.
	DespiteDamage func(error)
}

// Read reads the totals, with the likes that are summed but not yet final, and the pairs, while counting goes on.
func Read(ctx context.Context, s Source, o Options) (*Books, error) {
	s.Meter = NewMeter(nil, o.Progress)
	b := &Books{source: s, options: o}
	// The package comment gives the reasons for the order of the steps.
	topics, steps := []string{s.Topics.Changelog}, []func(context.Context) error{b.readTotals}
	if o.Pairs != "" {
		topics, steps = append(topics, o.Pairs), append(steps, b.readPairs, b.readSums, b.readErasures)
	}
	err := s.WhileSame(ctx, func() error {
		for _, topic := range topics {
			ranges, err := s.RangesCutShort(ctx, topic) // only for the progress
			if err != nil {
				return err
			}
			s.Meter.expect(ranges...)
		}
		for _, step := range steps {
			if err := step(ctx); err != nil {
				return err
			}
		}
		return nil
	}, append([]string{s.Topics.Ingestion}, topics...)...)
	if err != nil {
		b.Close()
		return nil, err
	}
	tagged := !slices.ContainsFunc(b.Cut.Owners, func(o Owner) bool { return !o.Position.SharesRecorded })
	b.Recorded = len(b.positions) > 0 && !slices.ContainsFunc(b.positions, func(p record.ViewerPosition) bool {
		return p.Shares == "" || p.Shares != "always" && !tagged
	})
	for _, o := range b.Cut.Owners {
		b.Steps = append(b.Steps, o.Position.Steps)
	}
	return b, nil
}

// Each calls see for every video that has a total, a share or pairs, in the order of the ids. It may be called again.
func (b *Books) Each(see func(Account) error) error {
	return b.each(func(a Account) error {
		if a.Total|a.Share|a.Pairs == 0 {
			return nil
		}
		return see(a)
	})
}

// Join calls see with the account and the number of each video that listed yields, in the order of the ids.
func (b *Books) Join(listed func(func(video []byte, n int64) error) error, see func(Account, int64) error) error {
	have := spool.NewCursor(b.each)
	defer have.Close()
	return listed(func(video []byte, n int64) error {
		for have.OK && have.Value.Video < string(video) {
			have.Next()
		}
		switch {
		case have.Err != nil:
			return have.Err
		case have.OK && have.Value.Video == string(video):
			return see(have.Value, n)
		}
		return see(Account{Video: string(video)}, n)
	})
}

func (b *Books) each(see func(Account) error) error {
	closed := make(map[string]bool)
	for _, pos := range b.positions {
		for _, c := range pos.Closed {
			closed[c.Video] = true
		}
	}
	return b.accounts.each(func(a Account) error {
		a.Erased = a.Erased || closed[a.Video]
		return see(a)
	})
}

// Other returns the likes of a video that belong to no pair.
func (b *Books) Other(a Account) int64 {
	if b.Recorded {
		return a.Total - a.Share
	}
	return a.Total - a.Pairs
}

// Off returns by how much the share of a video exceeds its pairs. If the shares are not recorded, a smaller share is
// no fault, but a greater one still is: only lost pairs leave their likes in it.
func (b *Books) Off(a Account) int64 {
	if b.Recorded {
		return a.Share - a.Pairs
	}
	return max(a.Share-a.Pairs, 0)
}

// Close releases the temporary file.
func (b *Books) Close() { b.accounts.close() }

// ranges is [Source.Ranges] under [Options.DespiteStuck].
func (b *Books) ranges(ctx context.Context, topic string) ([]reader.Range, error) {
	ranges, err := b.source.Ranges(ctx, topic)
	if stuck, ok := errors.AsType[*StuckError](err); ok && b.options.DespiteStuck != nil {
		b.options.DespiteStuck(stuck)
		return b.source.RangesCutShort(ctx, topic)
	}
	return ranges, err
}

// compacted returns the source for the changelog and the pairs.
func (b *Books) compacted() Log { return unbroken{b.source, b.options.DespiteDamage} }

// readTotals enters the published and the open likes of each video, and notes in b.Cut which likes these are.
func (b *Books) readTotals(ctx context.Context) error {
	used, err := b.source.UsedRangesCutShort(ctx, b.source.Topics.Changelog)
	if err != nil {
		return err
	}
	b.changelog, b.Cut.Owners = Bookmarks(len(used)), make([]Owner, len(used))
	for p := range int32(len(used)) {
		var pos record.Position // another attempt goes on from the bookmark, and may find no newer one
		err := RetryIfDeleted(func() error {
			if err := b.readPublished(ctx, p, &pos); err != nil {
				return err
			}
			return b.readOpen(ctx, p, pos)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// readPublished enters the new records of a changelog partition, and updates its position.
func (b *Books) readPublished(ctx context.Context, partition int32, pos *record.Position) error {
	topic := b.source.Topics.Changelog
	err := awaitFirstCommit(ctx, topic, partition, func() (bool, error) {
		err := CatchUp(ctx, b.compacted(), topic, b.changelog[partition:partition+1], func(rec *kgo.Record) error {
			if !record.IsPosition(rec.Key) {
				return b.enterTotal(atCut, rec)
			}
			if parsed, err := record.ParsePosition(rec.Value); err == nil {
				*pos = parsed
			}
			return nil
		})
		return pos.PaneMS != 0, err
	})
	if err == nil && pos.Incomplete {
		return fmt.Errorf("%s/%d is being rebuilt: wait until a processor logs that it is complete", topic, partition)
	}
	return err
}

// readOpen enters the likes of a repartition partition that a position does not cover.
func (b *Books) readOpen(ctx context.Context, partition int32, pos record.Position) error {
	var open accounts // apart, since a failed attempt must leave nothing
	defer open.close()
	unmetered := b.source
	unmetered.Meter = nil
	owner, err := unmetered.CutAt(ctx, partition, len(b.Cut.Owners), pos, func(d *record.Delta, _ int64) {
		open.of(d.Video).add(record.Effect{Count: d.Count, Imported: d.Imported, Share: d.Share})
	})
	if err != nil {
		return err
	}
	b.Cut.Owners[partition], b.Cut.Pane = owner, time.Duration(pos.PaneMS)*time.Millisecond
	return open.each(func(a Account) error {
		for i, sum := range b.accounts.of(a.Video).numbers() {
			*sum += *a.numbers()[i]
		}
		return b.accounts.err
	})
}

// enterTotal takes a record of the changelog.
func (b *Books) enterTotal(when entry, rec *kgo.Record) error {
	if !record.IsLike(rec.Key) {
		return nil
	}
	if _, err := record.ParsePublished(rec.Value); err != nil && !record.IsErasure(rec) {
		return nil // another program wrote it, and processors write the counts again
	}
	return b.accounts.publish(when, rec.Key, rec.Value)
}

// readErasures enters the changelog's records since the cut, which show what was erased meanwhile.
func (b *Books) readErasures(ctx context.Context) error {
	return CatchUp(ctx, b.compacted(), b.source.Topics.Changelog, b.changelog, func(rec *kgo.Record) error {
		return b.enterTotal(afterCut, rec)
	})
}
