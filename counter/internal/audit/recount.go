package audit

import (
	"context"
	"errors"
	"hash/maphash"
	"io"
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/record"
)

// recount reads the likes and the final counts, and compares them in a [ledger].
type recount struct {
	cut    *books.Cut
	plan   *plan
	ledger *ledger
	low    []int64 // by ingestion partition: the processors have handled all likes before this offset
	dead   []letters

	keys     []keys // by ingestion partition
	keyCount int    // the number of keys in all partitions together
	keySeed  maphash.Seed
	window   int64 // how long keys are remembered, in ms
}

func newRecount(c *books.Cut, p *plan, cfg *Config) *recount {
	r := &recount{
		cut: c, plan: p, ledger: newLedger(p.panes, p.earlier, p.later, cfg.Videos),
		dead: make([]letters, len(p.ingestion)),
		keys: make([]keys, len(p.ingestion)), keySeed: maphash.MakeSeed(), window: cfg.Keys.Milliseconds(),
	}
	r.ledger.imports = true
	r.ledger.sums.Waiting = p.waiting
	for i := range p.ingestion {
		low, _ := c.Bounds(int32(i))
		r.low = append(r.low, min(low, p.ingestion[i].To))
	}
	return r
}

// stream is a partition that is read in step with the others.
type stream struct {
	reader  *reader.Reader
	take    func(*kgo.Record) (ms int64, err error) // returns the record's place in time
	records []*kgo.Record
	clock   int64
}

// read takes in all records of the plan. It reads the partitions in turns, so that each like
// and its final counts are read at about the same time.
func (r *recount) read(ctx context.Context, cfg *Config) error {
	var streams []*stream
	defer func() {
		for _, s := range streams {
			s.reader.Close()
		}
	}()
	all, done := int64(0), int64(0)
	open := func(ranges []reader.Range, take func(*kgo.Record) (int64, error)) {
		for _, rng := range ranges {
			streams = append(streams, &stream{reader: reader.Open(cfg.Kafka, cfg.Brokers, rng), take: take,
				clock: math.MinInt64})
			all += rng.To - rng.From
		}
	}
	if err := r.readLetters(ctx, cfg); err != nil {
		return err
	}
	open(r.plan.ingestion, r.like)
	for w := range r.plan.finals {
		open(r.plan.finals[w], func(rec *kgo.Record) (int64, error) { return r.final(rec, w) })
	}
	reported := time.Now()
	for left := streams; len(left) > 0; {
		i, until := next(left)
		n, err := left[i].advance(ctx, until+r.cut.Pane.Milliseconds())
		done += n
		var bad *reader.UnreadableError
		switch {
		case errors.Is(err, io.EOF):
			left = append(append([]*stream(nil), left[:i]...), left[i+1:]...)
		case errors.As(err, &bad):
			r.unreadable(bad)
		case err != nil:
			return err
		}
		if cfg.Progress != nil && time.Since(reported) > 100*time.Millisecond {
			cfg.Progress(done, all)
			reported = time.Now()
		}
	}
	return nil
}

// readLetters must come before the likes are read. Dead letters name the unreadable batches, which the audit must skip.
func (r *recount) readLetters(ctx context.Context, cfg *Config) error {
	for _, rng := range r.plan.dead {
		if err := reader.All(ctx, cfg.Kafka, cfg.Brokers, rng, r.letter); err != nil {
			return err
		}
	}
	for i := range r.plan.ingestion {
		r.plan.ingestion[i].Without = r.dead[i].passedOver()
	}
	return nil
}

// next returns the index of the stream that is furthest behind, and the earliest
// clock among the other streams.
func next(streams []*stream) (first int, second int64) {
	second = math.MaxInt64 / 2
	for i, s := range streams {
		switch {
		case i == 0:
		case s.clock < streams[first].clock:
			first, second = i, streams[first].clock
		default:
			second = min(second, s.clock)
		}
	}
	return first, second
}

// advance takes in records until the stream's clock passes the given time, and returns
// their number. It takes in at least one record.
func (s *stream) advance(ctx context.Context, until int64) (n int64, err error) {
	if len(s.records) == 0 {
		if s.records, err = s.reader.Next(ctx); err != nil {
			return 0, err
		}
	}
	for len(s.records) > 0 && (n == 0 || s.clock <= until) {
		at, err := s.take(s.records[0])
		if err != nil {
			return n, err
		}
		s.clock = max(s.clock, at)
		s.records = s.records[1:]
		n++
	}
	return n, nil
}

// A producer may set a like's timestamp itself. That timestamp is at most maxAhead ahead of
// the processors' clocks. The ingestion topic refuses likes that are more than 5 s ahead of
// a broker's clock; the rest of maxAhead allows for differences between the clocks of hosts.
const maxAhead = 10 * time.Second

// appendTime is the type of a timestamp that the broker has set.
const appendTime = 1

func (r *recount) like(rec *kgo.Record) (int64, error) {
	at := rec.Timestamp.UnixMilli()
	if rec.Attrs.TimestampType() != appendTime {
		r.ledger.loose = true
	}
	likes := record.Likes(rec)
	repeats := r.repeats(rec, likes)
	if rec.Offset >= r.low[rec.Partition] &&
		(likes == 0 || rec.Offset >= r.cut.Summed(string(rec.Value), rec.Partition)) {
		r.ledger.sums.Waiting++
		return at, nil
	}
	if likes == 0 {
		r.ledger.sums.Dead++
		r.dead[rec.Partition].add(rec.Offset, 1)
		return at, nil
	}
	if repeats {
		r.ledger.sums.Repeated++
		return at, nil
	}
	if record.EffectOf(rec, likes).Count == (record.Count{}) {
		return at, nil // imported pairs are in no window
	}
	own := record.Time(rec)
	earliest := own
	if r.ledger.loose {
		earliest = min(own, at-maxAhead.Milliseconds())
	}
	pane := r.cut.Pane.Milliseconds()
	if r.ledger.panes.has(record.Pane(at, pane)) && r.elsewhere(rec) {
		r.ledger.findings.add(Finding{What: KeyTwice, Video: string(rec.Value), By: likes, pane: record.Never})
	}
	r.ledger.like(rec.Value, record.Pane(earliest, pane), record.Pane(own, pane), likes)
	return at, nil
}

func (r *recount) final(rec *kgo.Record, window int) (int64, error) {
	if record.IsErasure(rec) {
		r.ledger.erase(string(rec.Key))
		return rec.Timestamp.UnixMilli(), nil
	}
	f, err := record.ParseFinal(rec.Value)
	if err != nil {
		r.ledger.sums.Foreign++ // if this is a damaged final count, the audit reports its likes as missing
		return math.MinInt64, nil
	}
	first := record.Pane(f.Start.UnixMilli(), r.cut.Pane.Milliseconds())
	if r.cut.Published(f.Video, first+windows[window].panes-1) { // skip counts published after the snapshot r.cut
		r.ledger.final(&f, window, first)
	}
	if window > 0 {
		return f.End.Add(2 * r.cut.Pane).UnixMilli(), nil // after its panes, or each would need a balance meanwhile
	}
	return f.End.UnixMilli(), nil
}
