package audit

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/reader"
	"distributed-counter/internal/record"
	"distributed-counter/internal/wait"
)

// ViewersReport is the result of [Viewers]. It is a proof if there are no Findings, and no video is Undecided.
type ViewersReport struct {
	Pairs     int64 `json:"pairs"`
	Viewers   int64 `json:"viewers"`   // who have a pair
	Anonymous int64 `json:"anonymous"` // likes minus unlikes that are in the totals, and belong to no pair
	Foreign   int64 `json:"foreign"`   // records in the topic of pairs that cannot be parsed
	// Videos is how many videos have pairs or a total. Each of them is Equal, Undecided, Changing or a finding.
	Videos int64 `json:"videos"`
	Equal  int64 `json:"equal"`
	// Undecided videos differ by no more than imported totals, or likes that Kafka no longer has, can explain.
	Undecided     int64     `json:"undecided"`
	UndecidedList []Finding `json:"undecided_list"` // the first thousand
	// Changing videos were being erased or imported during the audit, and were not compared.
	Changing int64         `json:"changing"`
	Findings int           `json:"findings"`
	List     []Finding     `json:"list"` // the first thousand findings
	Took     time.Duration `json:"took_ns"`
}

// pairAudit is one run of [Viewers].
type pairAudit struct {
	*auditor
	cut       cut
	changelog []reader.Range          // To is where each partition's totals were cut
	positions []record.ViewerPosition // where each partition's pairs were cut
	erased    map[string]int64        // by video, the end of the erased panes, in ms

	books     books
	report    ViewersReport
	findings  findings
	done, all int64 // records
	shown     time.Time
}

// Viewers checks, on a running counter, that the total of each video equals its pairs plus its anonymous likes.
// It changes nothing, and ignores Config.Since and Config.Until. An error means that there is no result.
func Viewers(ctx context.Context, cfg Config) (*ViewersReport, error) {
	a, err := newAuditor(cfg)
	if err != nil {
		return nil, err
	}
	defer a.admin.Close()
	v := &pairAudit{auditor: a, erased: make(map[string]int64)}
	defer v.books.close()
	t := cfg.Topics
	err = a.whileSame(ctx, func() error { return v.run(ctx) }, t.Changelog, t.Ingestion, t.Intents, t.Pairs)
	if err != nil {
		return nil, err
	}
	return &v.report, nil
}

func (v *pairAudit) run(ctx context.Context) error {
	began, t := time.Now(), v.cfg.Topics
	for _, topic := range []string{t.Changelog, t.Pairs, t.Finals[len(windows)-1], t.Ingestion} {
		ranges, err := v.offsets(ctx, topic)
		if err != nil {
			return err
		}
		for _, r := range ranges {
			v.all += r.To - r.From
		}
	}
	// The package comment gives the reasons for this order.
	for _, step := range []func(context.Context) error{v.readTotals, v.readPairs, v.readLikes, v.readChanges} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	if err := v.compare(ctx); err != nil {
		return err
	}
	v.report.Findings, v.report.List, v.report.Took = v.findings.count, v.findings.sorted(0), time.Since(began)
	return nil
}

// read passes the records of a range to see, and shows the progress.
func (v *pairAudit) read(ctx context.Context, r reader.Range, see func(*kgo.Record) error) error {
	before := v.done
	v.done += r.To - r.From
	return reader.All(ctx, v.cfg.Kafka, v.cfg.Brokers, r, func(rec *kgo.Record) error {
		if v.cfg.Progress != nil && time.Since(v.shown) > 100*time.Millisecond {
			v.cfg.Progress(min(before+rec.Offset-r.From, v.all), v.all)
			v.shown = time.Now()
		}
		return see(rec)
	})
}

// maxRounds bounds the rounds of [pairAudit.catchUp]. Each reads what was written during the one before.
const maxRounds = 100

// catchUp reads a compacted partition from r.To on, and advances r.To, until see has got the newest record of every key
// before r.To. That is a last stable offset, and so lies between two transactions of the partition's only writer.
//
// If an offset is missing, compaction may have dropped a record in favor of one beyond the end. That one exists
// already, so another round finds it.
func (v *pairAudit) catchUp(ctx context.Context, r *reader.Range, see func(*kgo.Record) error) error {
	for range maxRounds {
		now, err := v.offsets(ctx, r.Topic)
		if err != nil {
			return err
		}
		if int(r.Partition) >= len(now) || now[r.Partition].To < r.To {
			return fmt.Errorf("%s/%d has lost its end during the audit: try again", r.Topic, r.Partition)
		}
		r.From, r.To = max(r.To, now[r.Partition].From), now[r.Partition].To
		next, gap := r.From, false
		err = v.read(ctx, *r, func(rec *kgo.Record) error {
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

// readTotals enters the published and the open likes of each video, and notes in v.cut which likes these are.
func (v *pairAudit) readTotals(ctx context.Context) (err error) {
	if v.changelog, err = v.used(ctx, v.cfg.Topics.Changelog); err != nil {
		return err
	}
	v.cut.owners = make([]owner, len(v.changelog))
	for p := range v.changelog {
		v.changelog[p].To = 0
		for range cutAttempts {
			if err = v.readTotalsOf(ctx, p); !errors.Is(err, kerr.OffsetOutOfRange) {
				break
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (v *pairAudit) readTotalsOf(ctx context.Context, partition int) error {
	r, pos := &v.changelog[partition], v.cut.owners[partition].pos
	err := v.catchUp(ctx, r, func(rec *kgo.Record) error {
		if !record.IsPosition(rec.Key) {
			return v.enterTotal(atCut, rec)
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
	v.cut.owners[partition].pos = pos // for another attempt
	pending, err := v.cutAt(ctx, &v.cut, partition, pos)
	for at, n := range pending {
		open := v.books.of(at.video)
		open.Counted.Likes += int64(n.Likes)
		open.Counted.Unlikes += int64(n.Unlikes)
	}
	return errors.Join(err, v.books.err)
}

// enterTotal takes a record of the changelog.
func (v *pairAudit) enterTotal(when entry, rec *kgo.Record) error {
	if !record.IsLike(rec.Key) {
		return nil
	}
	if _, err := record.ParsePublished(rec.Value); err != nil && !record.IsErasure(rec) {
		return nil // another program wrote it, and processors write the counts again
	}
	v.noteErasure(rec)
	return v.books.publish(when, rec.Key, rec.Value)
}

func (v *pairAudit) noteErasure(rec *kgo.Record) {
	if until := record.ErasedUntil(rec); until > v.erased[string(rec.Key)] {
		v.erased[string(rec.Key)] = until
	}
}

// readChanges enters the changelog's records since the cut, which show what was erased or imported meanwhile.
func (v *pairAudit) readChanges(ctx context.Context) error {
	for p := range v.changelog {
		err := v.catchUp(ctx, &v.changelog[p], func(rec *kgo.Record) error { return v.enterTotal(afterCut, rec) })
		if err != nil {
			return err
		}
	}
	return nil
}

// settled is like [auditor.offsets], but first waits until the transactions that are open in the topic have ended.
func (a *auditor) settled(ctx context.Context, topic string) ([]reader.Range, error) {
	const patience, pause = time.Minute, 50 * time.Millisecond
	ends, err := a.admin.ListEndOffsets(ctx, topic)
	if err = errors.Join(err, ends.Error()); err != nil {
		return nil, fmt.Errorf("list offsets of %s: %w", topic, err)
	}
	for began := time.Now(); ; {
		ranges, err := a.offsets(ctx, topic)
		open := false
		for _, r := range ranges {
			open = open || r.To < ends[topic][r.Partition].Offset
		}
		switch {
		case err != nil || !open:
			return ranges, err
		case time.Since(began) > patience:
			return nil, fmt.Errorf(`a transaction in %s has been open for over %v: see "counter transactions"`, topic, patience)
		case !wait.Sleep(ctx, pause):
			return nil, ctx.Err()
		}
	}
}

// compare judges each video.
func (v *pairAudit) compare(ctx context.Context) error {
	closed, pairsImported := make(map[string]bool), false
	for _, pos := range v.positions {
		for _, c := range pos.Closed {
			closed[c.Video] = true
		}
		pairsImported = pairsImported || len(pos.Imports) > 0
	}
	var undecided findings
	r := &v.report
	err := v.books.each(func(video string, a *account) error {
		if a.isEmpty() {
			return nil
		}
		r.Videos++
		r.Anonymous += a.Anonymous.net()
		differs := Finding{What: PairsOff, Video: video, By: a.difference(), pane: record.Never}
		_, erased := v.erased[video]
		switch least, most := a.explained(erased || v.cut.partial, pairsImported); {
		case a.changed || closed[video]:
			r.Changing++
		case differs.By == 0:
			r.Equal++
		case least <= differs.By && differs.By <= most:
			undecided.add(differs)
		default:
			v.findings.add(differs)
		}
		return ctx.Err()
	})
	r.Undecided, r.UndecidedList = int64(undecided.count), undecided.sorted(0)
	return err
}
