package feed

import (
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/resume"
	"distributed-counter/likes"
)

// intake turns records into counts, history and changes for the audience. It knows no offsets. Its errors are those of
// the disk, and after one, the same record may be taken again.
type intake struct {
	cfg      *env
	counts   *counts.Counts
	history  atomic.Pointer[history.History] // others read it
	erasures resume.Erasures                 // nil without a disk
	erased   bool                            // a tombstone has come since the last save
	changes  changes
	decoder  likes.Decoder
	warned   sync.Once // about a foreign record

	// Looking these up for each record would take a tenth of its time.
	running, finals prometheus.Counter // of the records
	now             time.Time          // when the present batch was begun
}

// uses says where a record goes.
type uses uint8

const (
	toCounts uses = 1 << iota
	toHistory
	toAudience
	sparesHistory // overrides toHistory, and holds for tombstones too
)

// prefetch makes taking up to counts.MostPrefetched records quicker. The key of a count is its video.
func (in *intake) prefetch(records []*kgo.Record) {
	var ids [counts.MostPrefetched][]byte
	for i, r := range records {
		ids[i] = r.Key
	}
	in.counts.Prefetch(ids[:len(records)])
}

// take stores the counts of one record.
func (in *intake) take(r *kgo.Record, u uses) error {
	if r.Attrs.IsControl() {
		return nil // the end of a transaction: only its offset matters
	}
	if until, is := erasedUntil(r); is {
		return in.takeErasure(r, until, u)
	}
	if r.Topic == in.cfg.Topics.Live {
		in.takeRunning(r, u)
		return nil
	}
	return in.takeFinal(r, u)
}

func (in *intake) takeRunning(r *kgo.Record, u uses) {
	live, err := in.decoder.RunningCounts(r.Value)
	if err == nil {
		err = likes.CheckVideoID([]byte(live.Video))
	}
	if !in.accept(r, in.running, err, u) {
		return
	}
	in.counts.SetRunning(&live)
	if in.wanted(live.Video, r, u) {
		in.changes.add(change{running: live, window: runningCounts, written: r.Timestamp, spans: in.traces(r)}, false)
	}
}

func (in *intake) takeFinal(r *kgo.Record, u uses) error {
	window, final, err := in.parseFinal(r)
	if !in.accept(r, in.finals, err, u) || in.counts.Erased(&final) {
		return nil
	}
	if u&toCounts != 0 {
		in.counts.SetFinal(window, &final)
	}
	if u&toHistory != 0 && u&sparesHistory == 0 {
		if err := in.history.Load().Add(window, &final); err != nil {
			return err
		}
	}
	if in.wanted(final.Video, r, u) {
		in.changes.add(change{final: final, window: window, written: r.Timestamp}, in.cfg.isRecent(final))
	}
	return nil
}

// parseFinal returns the final count in a record, and the index of its window in likes.Windows.
func (in *intake) parseFinal(r *kgo.Record) (window int, final likes.Final, err error) {
	final, err = in.decoder.Final(r.Value)
	if err == nil {
		err = likes.CheckVideoID([]byte(final.Video))
	}
	if err != nil {
		return 0, final, err
	}
	window = slices.Index(in.cfg.Topics.Aggregations[:], r.Topic)
	if window < 0 || final.Type != likes.Windows[window].Name {
		return 0, final, fmt.Errorf("a final count of the window type %q is in the wrong topic", final.Type)
	}
	return window, final, nil
}

// accept reports whether a record has been parsed, and counts it, unless only the history reads it.
func (in *intake) accept(r *kgo.Record, kind prometheus.Counter, malformed error, u uses) bool {
	switch {
	case u&toCounts == 0:
	case malformed == nil:
		kind.Inc()
	default:
		in.cfg.metrics.foreign.Inc()
		in.warned.Do(func() {
			in.cfg.Log.Warn("skipped a record that is not a count; further such records are skipped without a log line",
				"topic", r.Topic, "partition", r.Partition, "offset", r.Offset, "err", malformed)
		})
	}
	return malformed == nil
}

// erasedUntil returns up to when a record erases the video in its key, if it is a tombstone.
func erasedUntil(r *kgo.Record) (until time.Time, is bool) {
	at := slices.IndexFunc(r.Headers, func(h kgo.RecordHeader) bool { return h.Key == likes.ErasedUntil })
	if r.Value != nil || at < 0 {
		return until, false
	}
	ms, err := strconv.ParseInt(string(r.Headers[at].Value), 10, 64)
	return time.UnixMilli(ms), err == nil && likes.CheckVideoID(r.Key) == nil
}

// takeErasure erases a video. It does so also in a history that takes no counts for now, since the tombstone might
// expire before the history catches up.
func (in *intake) takeErasure(r *kgo.Record, until time.Time, u uses) error {
	id, running := likes.VideoID(r.Key), r.Topic == in.cfg.Topics.Live
	in.counts.NoteErasure(id, until)
	in.erased = true
	if u&sparesHistory == 0 {
		if err := in.history.Load().Erase(id, until); err != nil {
			return err
		}
	}
	if u&toCounts == 0 {
		return nil
	}
	in.erasures.Add(id, until, running)
	if err := in.counts.Erase(id, until, running); err != nil {
		return err
	}
	if running && u&toAudience != 0 {
		none := in.counts.None(id, r.Timestamp)
		in.changes.add(change{running: none, window: runningCounts, written: r.Timestamp}, false)
	}
	return nil
}

// selective is an Audience that knows which videos it has clients for. Most videos have none, and collecting their
// changes would take a tenth of a busy gateway's time.
type selective interface{ Follows(likes.VideoID) bool }

// wanted reports whether the audience needs a change, which must be in the table already: a client that comes later
// finds it there. A change that is not wanted counts as passed on.
func (in *intake) wanted(id likes.VideoID, r *kgo.Record, u uses) bool {
	if u&toAudience == 0 {
		return false
	}
	// A collected change must be replaced, or a client that comes meanwhile would get it after a newer one.
	if s, is := in.cfg.Audience.(selective); !is || s.Follows(id) || in.changes.videos[id] {
		return true
	}
	in.cfg.metrics.age.Observe(in.now.Sub(r.Timestamp).Seconds())
	return false
}

// passOn passes the collected changes on to the audience.
func (in *intake) passOn() {
	if len(in.changes.list) == 0 {
		return
	}
	for _, c := range in.changes.list {
		clients := 0
		in.counts.Hold(c.video(), func() { // keeps the order that feed.Audience describes
			if c.window == runningCounts {
				clients = in.cfg.Audience.Running(c.running)
			} else {
				in.cfg.Audience.Final(c.window, c.final)
			}
		})
		endSpans(c.spans, clients)
		in.cfg.metrics.age.Observe(time.Since(c.written).Seconds())
	}
	in.changes.reset()
}
