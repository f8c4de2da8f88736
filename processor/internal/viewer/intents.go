package viewer

import (
	"context"
	"errors"
	"math"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/viewer/ledger"
	"distributed-counter/processor/window"
)

// parse turns the next fetched records into entries.
func (r *leader) parse(ctx context.Context) error {
	f := &r.fetched
	if len(f.Records) == 0 && f.Unreadable == nil && f.Err == nil {
		select {
		case <-r.sub.Ready: // Take signals again if more fetches wait
		default:
		}
		*f = r.sub.Take()
	}
	forwarded := false
	entries, n := r.buffer[:0], min(len(f.Records), ledger.MaxEntries)
	for _, rec := range f.Records[:n] {
		e := ledger.Entry{Offset: rec.Offset, Epoch: rec.LeaderEpoch, At: rec.Timestamp.UnixMilli()}
		if !rec.Attrs.IsControl() {
			e.Intent = r.intentOf(rec)
			if at, ok := forwardedAt(rec); ok && e.Viewer != "" {
				e.Sent = at
			}
		}
		erases := func(other ledger.Entry) bool { return other.Op == pairs.Erase && other.Viewer == e.Viewer }
		if e.Sent > 0 && e.Op == pairs.Erase && slices.ContainsFunc(entries, erases) {
			n = len(entries) // whether it continues an erasure shows once the other one is applied
			break
		}
		forwarded = forwarded || r.mayYield(&e)
		if e.Op == pairs.Add {
			if err := r.leaveOutRemoved(ctx, &e); err != nil {
				return err
			}
		}
		entries = append(entries, e)
	}
	if forwarded {
		if err := r.dropOvertaken(ctx, entries); err != nil {
			return err
		}
	}
	if b := f.Unreadable; n == 0 && b != nil {
		r.malformed(b.First, len(b.Bytes), b.Reason)
		entries, f.Unreadable = append(entries, ledger.Entry{Offset: b.Next - 1, Epoch: b.Epoch}), nil
	}
	if len(entries) == 0 {
		return r.sub.Failed(*f)
	}
	r.buffer, r.entries = entries, entries
	if f.Records = f.Records[n:]; len(f.Records) == 0 {
		f.Records = nil
		r.sub.Processed()
	}
	return nil
}

var errIntent = errors.New("not an intent: the record key is a viewer's id, and the value is + or - and a video's id")

func (r *leader) intentOf(rec *kgo.Record) pairs.Intent {
	in, err := pairs.ParseIntent(rec.Key, rec.Value)
	if err != nil {
		r.malformed(rec.Offset, len(rec.Value), errIntent) // err may quote the record, which may name a viewer
		return pairs.Intent{}
	}
	for _, h := range rec.Headers {
		switch h.Key {
		case pairs.OperatorHeader:
			in.Chore = pairs.ParseChore(h.Value)
		case pairs.ServerHeader:
			in.ByServer = true
		}
	}
	return in
}

func (r *leader) malformed(offset int64, size int, why error) {
	r.stage.Service.intents.WithLabelValues(malformed).Inc()
	r.PassOver(r.Log, r.intents, offset, size, why)
}

// unseen holds what viewers have taken back in a range of the intents. Parcels that are sent together share it.
type unseen struct {
	from, to int64
	removals pairs.Removals
}

// leaveOutRemoved removes the pairs from a parcel that were taken back while it was on its way. Its sender has left
// out those of all earlier intents. The result depends only on the topic, so a replay repeats it.
func (r *leader) leaveOutRemoved(ctx context.Context, e *ledger.Entry) error {
	p, u := e.Parcel, &r.unseen
	if p.Seen < e.Offset-pairs.MaxUnseen {
		p.Rows = nil
		return nil
	}
	if u.removals == nil || u.from != p.Seen {
		*u = unseen{p.Seen, p.Seen, make(pairs.Removals)}
	}
	if u.to < e.Offset {
		in := at(r.intents, r.Partition)
		start, err := r.stage.Readers.Offset(ctx, fetch.AtStart, in, window.NoEpoch)
		if err != nil {
			return err
		}
		err = r.stage.Readers.ReadRange(ctx, in, max(u.to, start), e.Offset, func(rec *kgo.Record) error {
			if len(rec.Key) > 0 && !rec.Attrs.IsControl() {
				if intent, err := pairs.ParseIntent(rec.Key, rec.Value); err == nil {
					u.removals.Note(intent, math.MaxInt64) // it is later than any pair of a file that was read before
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	u.to = e.Offset + 1
	p.Rows = slices.DeleteFunc(p.Rows, u.removals.Cover)
	return nil
}

// After a resize, an intent may wait in a partition that no longer owns its viewer. That partition forwards it, so it
// can arrive behind later intents of the viewer.
//
// It carries the time at which it was first sent. The new owner looks through the intents that it has received since
// that time, and drops the forwarded one if it would undo any of them.

func forwardedAt(rec *kgo.Record) (ms int64, ok bool) {
	for _, h := range rec.Headers {
		if h.Key == pairs.SentHeader {
			ms, err := strconv.ParseInt(string(h.Value), 10, 64)
			return ms, err == nil && ms > 0
		}
	}
	return 0, false
}

func (r *leader) mayYield(e *ledger.Entry) bool { return e.Sent > 0 && !r.ledger.Continues(e) }

// dropOvertaken lets each forwarded entry yield to the later intents that have come before it. The result depends only
// on the topic, so a replay repeats it.
func (r *leader) dropOvertaken(ctx context.Context, entries []ledger.Entry) error {
	forwards, since, end := make(map[string][]*ledger.Entry), int64(math.MaxInt64), int64(0)
	for i := range entries {
		if e := &entries[i]; r.mayYield(e) {
			forwards[e.Viewer], since, end = append(forwards[e.Viewer], e), min(since, e.Sent), e.Offset
		}
	}
	in := at(r.intents, r.Partition)
	from, err := r.stage.Readers.Offset(ctx, fetch.AtTime(since), in, window.NoEpoch)
	if err != nil {
		return err
	}
	return r.stage.Readers.ReadRange(ctx, in, from, end, func(rec *kgo.Record) error {
		waiting := forwards[string(rec.Key)]
		if len(waiting) == 0 || rec.Attrs.IsControl() {
			return nil
		}
		other, err := pairs.ParseIntent(rec.Key, rec.Value)
		if sent, ok := forwardedAt(rec); ok {
			other.Sent = sent
		} else {
			other.Sent = rec.Timestamp.UnixMilli()
		}
		for _, e := range waiting {
			if err == nil && rec.Offset < e.Offset {
				e.YieldTo(other)
			}
		}
		return nil
	})
}
