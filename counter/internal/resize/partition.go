package resize

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// partition is the state of an old repartition partition, built from its records: first
// the records in its changelog, then the records in the partition itself.
type partition struct {
	pos      window.Position // the last position; pos.Group is empty if the changelog has no position
	replaced map[string]bool // videos whose last record was written by another program
	resend   bool            // an operator has asked for running counts of all videos
	parcels  bool            // imported totals wait to be applied
	rest     *window.Unpublished
}

// changelog takes in a record of the changelog.
func (p *partition) changelog(rec *kgo.Record) {
	switch string(rec.Key) {
	case window.PositionKey:
		if pos, err := window.ParsePosition(rec.Value); err == nil {
			p.pos, p.resend = pos, false
		}
		return
	case string(schema.ResendKey):
		p.resend = true
		return
	}
	if isVideo(rec) {
		delete(p.replaced, string(rec.Key))
	} else if likes.CheckVideoID(rec.Key) == nil {
		if p.replaced == nil {
			p.replaced = make(map[string]bool)
		}
		p.replaced[string(rec.Key)] = true
	}
}

// isVideo reports whether a record of the changelog holds the published counts of a
// video, or erases them.
func isVideo(rec *kgo.Record) bool {
	if likes.CheckVideoID(rec.Key) != nil {
		return false
	}
	_, erased := schema.ErasedUntil(rec)
	_, err := window.ParseVideo(rec.Value)
	return erased || err == nil
}

// begin is called after the last record of the changelog has been read. It checks that the repartition
// partition belongs to that changelog, and that the partition still has the unpublished likes.
func (p *partition) begin(number int, repartition, changelog window.TopicID, has reader.Range) error {
	why := ""
	switch {
	case p.pos.Group == "":
		why = "its changelog has no checkpoint"
	case p.pos.From != repartition || p.pos.To != changelog:
		why = "the repartition topic or the changelog was recreated, and no processor has counted in the new topic yet"
	case p.pos.Replay < has.From || p.pos.Replay > has.To:
		why = "Kafka has lost likes that are not published yet"
	case len(p.replaced) > 0:
		why = "another program has written into the changelog, and has replaced the records of " +
			terminal.Count(int64(len(p.replaced)), "video[s]")
	}
	if why != "" {
		return fmt.Errorf("repartition partition %d cannot be moved, since %s: %s", number, why, settle)
	}
	p.rest = window.NewUnpublished(p.pos)
	return nil
}

// fold takes in a record of the repartition partition. Like a processor, it skips
// any record that cannot be folded. If a skipped record held likes, this partition's progress will
// differ from the progress of the other partitions. [divide] detects that difference and returns an error.
func (p *partition) fold(rec *kgo.Record) {
	if string(rec.Key) == window.ParcelKey {
		parcel, err := window.ParseParcel(rec.Value)
		p.parcels = p.parcels || err == nil && parcel.Continues(&p.pos.Imports)
		return
	}
	_ = p.rest.Fold(rec.Offset, rec.Value)
}
