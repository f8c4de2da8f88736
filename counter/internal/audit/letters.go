package audit

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/record"
)

// letters checks, for one ingestion partition, that every record is either a like or has
// a dead letter. The check does not keep a list of the records that need a dead letter. Instead, each such
// record increases the fields "missing" and "offsets", and the record's dead letter decreases them by the
// same amounts. So both fields must be zero in the end.
type letters struct {
	missing int64
	offsets uint64 // a sum of hashes
	last    record.Letter
	batches []reader.Range // the batches that the processors could not read
}

// letter takes in a dead letter. A processor that has to read records again also
// writes their dead letters again, in the same order: such repeated dead letters
// are skipped.
func (r *recount) letter(rec *kgo.Record) error {
	letter, err := record.ParseLetter(rec)
	if err != nil || letter.Partition >= len(r.plan.ingestion) ||
		letter.Topic != r.plan.ingestion[letter.Partition].Topic {
		return nil // another program wrote this record
	}
	l, rng := &r.dead[letter.Partition], r.plan.ingestion[letter.Partition]
	if letter.Offset <= l.last.Offset && letter.Time <= l.last.Time {
		return nil
	}
	l.last = letter
	summed := letter.Offset < r.low[letter.Partition]
	switch {
	case letter.Offset < rng.From:
	case letter.Batch > 0:
		l.batches = append(l.batches, reader.Range{From: letter.Offset, To: letter.Offset + letter.Batch})
		if summed {
			r.ledger.sums.PassedOver += letter.Batch
		}
		if letter.Readable() {
			r.ledger.findings.add(Finding{What: Readable, Video: r.partition(letter.Partition), By: letter.Batch,
				pane: record.Never})
		}
	case summed:
		l.add(letter.Offset, -1)
	}
	return nil
}

// passedOver returns the offsets of the batches that processors could not read,
// in order.
func (l *letters) passedOver() []reader.Range {
	slices.SortFunc(l.batches, func(a, b reader.Range) int { return cmp.Compare(a.From, b.From) })
	return l.batches
}

// unreadable takes in a batch that the audit has failed to read. This batch has no dead letter, because
// the audit skips batches with dead letters. If the batch is in the ingestion topic and the processors
// have already passed it, unreadable notes that a dead letter is missing.
func (r *recount) unreadable(batch *reader.UnreadableError) {
	if batch.Topic == r.plan.ingestion[0].Topic && batch.From < r.low[batch.Partition] {
		r.ledger.sums.PassedOver += batch.To - batch.From
		r.dead[batch.Partition].add(batch.From, 1)
	}
}

func (l *letters) add(offset, n int64) {
	const odd = 0x9e3779b97f4a7c15 // spreads neighboring offsets over all bits
	h := (uint64(offset) + 1) * odd
	l.missing += n
	l.offsets += uint64(n) * (h ^ h>>29) * odd
}

func (r *recount) partition(p int) string { return fmt.Sprintf("%s/%d", r.plan.ingestion[p].Topic, p) }

func (r *recount) deadLetters() {
	for p, l := range r.dead {
		if l.missing != 0 || l.offsets != 0 {
			r.ledger.findings.add(Finding{What: DeadOff, Video: r.partition(p), By: l.missing, pane: record.Never})
		}
	}
}
