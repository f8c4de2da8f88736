package audit

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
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

	*auditor
	cut       cut
	changelog []reader.Range          // To is where each partition's totals were cut
	positions []record.ViewerPosition // where each partition's pairs were cut
	onPair    func(record.ViewerRow) error

	accounts  accounts
	report    ViewersReport // what the pairs alone show
	findings  findings
	done, all int64 // records
	shown     time.Time
}

// ReadBooks reads the totals, with the likes that are summed but not yet final, while counting goes on. If cfg names
// the topics of viewers, it also reads the pairs, and passes each to onPair, which may be nil.
func ReadBooks(ctx context.Context, cfg Config, onPair func(record.ViewerRow) error) (*Books, error) {
	a, err := newAuditor(cfg)
	if err != nil {
		return nil, err
	}
	defer a.admin.Close()
	b, t := &Books{auditor: a, onPair: onPair}, cfg.Topics
	// The package comment gives the reasons for the order of the steps.
	topics, steps := []string{t.Changelog}, []func(context.Context) error{b.readTotals}
	if t.Pairs != "" {
		topics, steps = append(topics, t.Pairs), append(steps, b.readPairs, b.readSums, b.readErasures)
	}
	err = a.whileSame(ctx, func() error {
		for _, topic := range topics {
			ranges, err := a.offsets(ctx, topic)
			if err != nil {
				return err
			}
			for _, r := range ranges {
				b.all += r.To - r.From
			}
		}
		for _, step := range steps {
			if err := step(ctx); err != nil {
				return err
			}
		}
		return nil
	}, append([]string{t.Ingestion}, topics...)...)
	if err != nil {
		b.Close()
		return nil, err
	}
	tagged := !slices.ContainsFunc(b.cut.owners, func(o owner) bool { return !o.pos.SharesRecorded })
	b.Recorded = len(b.positions) > 0 && !slices.ContainsFunc(b.positions, func(p record.ViewerPosition) bool {
		return p.Shares == "" || p.Shares != "always" && !tagged
	})
	for _, o := range b.cut.owners {
		b.Steps = append(b.Steps, o.pos.Steps)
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

// read passes the records of a range to see, and shows the progress.
func (b *Books) read(ctx context.Context, r reader.Range, see func(*kgo.Record) error) error {
	before := b.done
	b.done += r.To - r.From
	return reader.All(ctx, b.cfg.Kafka, b.cfg.Brokers, r, func(rec *kgo.Record) error {
		if b.cfg.Progress != nil && time.Since(b.shown) > 100*time.Millisecond {
			b.cfg.Progress(min(before+rec.Offset-r.From, b.all), b.all)
			b.shown = time.Now()
		}
		return see(rec)
	})
}

// maxRounds bounds the rounds of [Books.catchUp]. Each reads what was written during the one before.
const maxRounds = 100

// catchUp reads a compacted partition from r.To on, and advances r.To, until see has got the newest record of every key
// before r.To. That is a last stable offset, and so lies between two transactions of the partition's only writer.
//
// If an offset is missing, compaction may have dropped a record in favor of one beyond the end. That one exists
// already, so another round finds it.
func (b *Books) catchUp(ctx context.Context, r *reader.Range, see func(*kgo.Record) error) error {
	for range maxRounds {
		now, err := b.offsets(ctx, r.Topic)
		if err != nil {
			return err
		}
		if int(r.Partition) >= len(now) || now[r.Partition].To < r.To {
			return fmt.Errorf("%s/%d has lost its end during the audit: try again", r.Topic, r.Partition)
		}
		r.From, r.To = max(r.To, now[r.Partition].From), now[r.Partition].To
		next, gap := r.From, false
		err = b.read(ctx, *r, func(rec *kgo.Record) error {
			gap, next = gap || rec.Offset > next, rec.Offset+1
			if record.IsPosition(rec.Key) {
				next++ // a position ends its transaction, so the marker follows
			}
			return see(rec)
		})
		if err != nil || !gap && next >= r.To {
			return err
		}
	}
	return fmt.Errorf("topic %s is compacted faster than it can be read: raise its min.compaction.lag.ms", r.Topic)
}

// readTotals enters the published and the open likes of each video, and notes in b.cut which likes these are.
func (b *Books) readTotals(ctx context.Context) (err error) {
	if b.changelog, err = b.used(ctx, b.cfg.Topics.Changelog); err != nil {
		return err
	}
	b.cut.owners = make([]owner, len(b.changelog))
	for p := range b.changelog {
		b.changelog[p].To = 0
		for range cutAttempts {
			if err = b.readTotalsOf(ctx, p); !errors.Is(err, kerr.OffsetOutOfRange) {
				break
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (b *Books) readTotalsOf(ctx context.Context, partition int) error {
	r, pos := &b.changelog[partition], b.cut.owners[partition].pos
	err := b.catchUp(ctx, r, func(rec *kgo.Record) error {
		if !record.IsPosition(rec.Key) {
			return b.enterTotal(atCut, rec)
		}
		if parsed, err := record.ParsePosition(rec.Value); err == nil {
			pos = parsed
		}
		return nil
	})
	if err != nil {
		return err
	}
	if pos.PaneMS == 0 {
		return errNoPosition(*r)
	}
	if pos.Incomplete {
		return fmt.Errorf("%s/%d is being rebuilt: wait until a processor logs that it is complete", r.Topic, partition)
	}
	b.cut.owners[partition].pos = pos // for another attempt
	var open accounts                 // apart, since a failed attempt must leave nothing
	defer open.close()
	add := func(d *record.Delta, _ int64) {
		open.of(d.Video).add(record.Effect{Count: d.Count, Imported: d.Imported, Share: d.Share})
	}
	if err := b.cutAt(ctx, &b.cut, partition, pos, add); err != nil {
		return err
	}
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
	for p := range b.changelog {
		err := b.catchUp(ctx, &b.changelog[p], func(rec *kgo.Record) error { return b.enterTotal(afterCut, rec) })
		if err != nil {
			return err
		}
	}
	return nil
}
