package feed

import (
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/kv"
	"distributed-counter/likes"
)

// take stores the counts of one record. Once the feed has caught up, take also adds the counts to the
// changes that the Audience will receive. take returns an error only if the store fails.
// After an error, it is safe to call take again with the same record.
func (f *Feed) take(r *kgo.Record) error {
	if r.Attrs.IsControl() {
		return nil // the end of a transaction: only its offset matters
	}
	if erasure, err := f.takeErasure(r); erasure {
		return err
	}
	var err error
	kind := "running"
	if r.Topic == f.cfg.Topics.Live {
		err = f.takeRunning(r)
	} else {
		kind = "final"
		err = f.takeFinal(r)
	}
	if err != nil {
		if failed := (*kv.Error)(nil); errors.As(err, &failed) {
			return err
		}
		f.metrics.foreign.Inc()
		f.metrics.foreignOnce.Do(func() {
			f.cfg.Log.Warn("skipped a record that is not a count; further such records are skipped without a log line",
				"topic", r.Topic, "partition", r.Partition, "offset", r.Offset, "err", err)
		})
		return nil
	}
	f.metrics.records.WithLabelValues(kind).Inc()
	return nil
}

func (f *Feed) takeRunning(r *kgo.Record) error {
	live, err := f.decoder.RunningCounts(r.Value)
	if err == nil {
		err = likes.CheckVideoID([]byte(live.Video))
	}
	if err != nil {
		return err
	}
	if err := f.changeTotal(live.Video, func(v *values) { v.setRunning(&live) }); err != nil {
		return err
	}
	if f.wanted(live.Video, r) {
		f.changes.add(change{running: live, window: runningCounts, written: r.Timestamp, spans: f.traces(r)}, false)
	}
	for i := range f.boards {
		f.boards[i].update(live.Windows[i], Ranked{live.Video, live.Windows[i].InTime(), live.Windows[i].Unlikes,
			live.Total})
	}
	return nil
}

func (f *Feed) takeFinal(r *kgo.Record) error {
	i, final, err := f.parseFinal(&f.decoder, r)
	if err != nil {
		return err
	}
	if f.erased(&final) {
		return nil
	}
	if err := f.values.change(final.Video, func(v *values) { v.setFinal(i, &final) }); err != nil {
		return err
	}
	closed := likes.WindowCount{Start: final.Start, End: final.End}
	f.boards[i].update(closed, Ranked{final.Video, final.InTime(), final.Unlikes, final.Total})
	if err := f.history.Add(i, &final); err != nil {
		return err
	}
	if f.wanted(final.Video, r) {
		f.changes.add(change{final: final, window: i, written: r.Timestamp}, f.Recent(final))
	}
	return nil
}

// parseFinal returns the final count in a record, and the index of its window in likes.Windows.
func (f *Feed) parseFinal(with *likes.Decoder, r *kgo.Record) (window int, final likes.Final, err error) {
	final, err = with.Final(r.Value)
	if err == nil {
		err = likes.CheckVideoID([]byte(final.Video))
	}
	if err != nil {
		return 0, final, err
	}
	window = slices.Index(f.cfg.Topics.Aggregations[:], r.Topic)
	if window < 0 || final.Type != likes.Windows[window].Name {
		return 0, final, fmt.Errorf("a final count of the window type %q is in the wrong topic", final.Type)
	}
	return window, final, nil
}
