package audit

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/reader"
	"distributed-counter/internal/record"
)

const (
	// finalsKept is how long the topics of final counts keep their records, and so the proof of an erasure.
	finalsKept = 7 * 24 * time.Hour
	// maxUnmarked bounds the sums of a producer that wait for a mark. A transaction of VIEWER has far fewer.
	maxUnmarked = 1 << 21
)

// readErasures finds the erased videos, since compaction drops a tombstone of the changelog at the next like.
// It returns the time, in ms, before which an erasure may have left no trace.
func (v *pairAudit) readErasures(ctx context.Context) (horizon int64, err error) {
	ranges, err := v.offsets(ctx, v.cfg.Topics.Finals[len(windows)-1])
	if err != nil {
		return 0, err
	}
	horizon = math.MinInt64
	for _, r := range ranges {
		if r.From > 0 {
			horizon = time.Now().Add(-finalsKept).UnixMilli()
		}
		if err := v.read(ctx, r, func(rec *kgo.Record) error { v.noteErasure(rec); return nil }); err != nil {
			return 0, err
		}
	}
	return horizon, nil
}

// readLikes enters the anonymous likes, and the sums that lie between the cut of the totals and that of the pairs.
func (v *pairAudit) readLikes(ctx context.Context) error {
	horizon, err := v.readErasures(ctx)
	if err != nil {
		return err
	}
	p := new(plan)
	if p.ingestion, err = v.settled(ctx, v.cfg.Topics.Ingestion); err != nil {
		return err
	}
	if p.dead, err = v.offsets(ctx, v.cfg.Topics.Dead); err != nil {
		return err
	}
	r, err := v.recount(ctx, &v.cut, p)
	if err != nil {
		return err
	}
	if err := r.readLetters(ctx, &v.cfg); err != nil {
		return err
	}
	for i, rng := range p.ingestion {
		if err := v.readLikesOf(ctx, r, rng, horizon); err != nil {
			return err
		}
		r.forget(&r.keys[i], func(keyHash, int64) bool { return true })
		r.keys[i] = keys{}
	}
	return nil
}

func (v *pairAudit) readLikesOf(ctx context.Context, r *recount, rng reader.Range, horizon int64) error {
	now, err := v.offsets(ctx, rng.Topic) // retention has gone on while other partitions were read
	if err != nil {
		return err
	}
	if int(rng.Partition) < len(now) {
		rng.From = min(max(rng.From, now[rng.Partition].From), rng.To)
	}
	v.cut.partial = v.cut.partial || rng.From > 0
	s := sifter{pairAudit: v, keys: r, horizon: horizon, expired: rng.From > 0, unmarked: make(map[int64][]sum)}
	return v.read(ctx, rng, func(rec *kgo.Record) error {
		s.take(rec)
		return v.books.err
	})
}

// sifter enters the records of one ingestion partition.
type sifter struct {
	*pairAudit
	keys    *recount // finds repeats
	horizon int64    // see readErasures
	expired bool     // Kafka has deleted the first records
	first   int64    // the time of the first record that it has, in ms

	unmarked map[int64][]sum // by producer, the sums since its last mark
}

// sum is a record of VIEWER.
type sum struct {
	video string
	likes int64
}

func (s *sifter) take(rec *kgo.Record) {
	at, likes := rec.Timestamp.UnixMilli(), record.Likes(rec)
	s.first = cmp.Or(s.first, at)
	unchecked := s.keys.ledger.sums.Unchecked
	if repeats := s.keys.repeats(rec, likes); repeats || likes == 0 {
		return
	}
	video, isSum := string(rec.Value), hasHeader(rec, timeHeader)
	inTotal := rec.Offset < s.cut.summed(video, rec.Partition)
	if isSum {
		s.takeSum(rec, sum{video, likes}, inTotal)
	}
	until, erased := s.erased[video]
	if !inTotal || erased && record.Time(rec) < until {
		return // if such a like was late, the total has it as if its record had expired
	}
	a := s.books.of(video)
	if isSum {
		a.Sums.add(likes)
		return
	}
	a.Anonymous.add(likes)
	mayRepeat := s.keys.ledger.sums.Unchecked > unchecked ||
		s.expired && at <= s.first+s.keys.window && hasHeader(rec, keyHeader)
	mayBeErased := at < s.horizon ||
		erased && rec.Attrs.TimestampType() != appendTime && at-maxAhead.Milliseconds() < until
	if mayRepeat || mayBeErased {
		a.Unsure.add(likes)
	}
}

// takeSum holds a sum that the total lacks, until the mark at the end of its transaction shows whether the pairs
// include it. If no mark comes, the transaction ends after the range that is read, and so is in neither cut.
func (s *sifter) takeSum(rec *kgo.Record, n sum, inTotal bool) {
	sums := s.unmarked[rec.ProducerID]
	if !inTotal && len(sums) < maxUnmarked {
		sums = append(sums, n)
		s.unmarked[rec.ProducerID] = sums
	}
	mark, marked := record.MarkOf(rec)
	if !marked {
		return
	}
	delete(s.unmarked, rec.ProducerID)
	if s.inPairs(mark) {
		for _, n := range sums {
			s.books.of(n.video).Ahead += n.likes
		}
	}
}

// inPairs reports whether the pairs were cut after the transaction with the given mark.
func (v *pairAudit) inPairs(m record.Mark) bool {
	if m.Partition < 0 || m.Partition >= int64(len(v.positions)) {
		return true
	}
	cut := v.positions[m.Partition].Mark
	// The epoch comes first, since offsets are used again if the intents lose their end.
	return m.Topic != cut.Topic || cmp.Or(cmp.Compare(m.Epoch, cut.Epoch), cmp.Compare(m.Next, cut.Next)) <= 0
}

// timeHeader is on every sum of VIEWER.
const timeHeader = "viewer-time"

func hasHeader(rec *kgo.Record, name string) bool {
	return slices.ContainsFunc(rec.Headers, func(h kgo.RecordHeader) bool { return h.Key == name })
}
