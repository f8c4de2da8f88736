package feed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/kv"
	"distributed-counter/internal/kafka/follow"
)

// load returns the saved state, or nil if there is none. A state that cannot be read has the format 0.
func (f *Feed) load() (*savedState, error) {
	row, err := f.cfg.Store.Get([]byte{kv.StateKey})
	if err != nil {
		return nil, &kv.Error{Err: err}
	}
	if row == nil {
		return nil, nil
	}
	s := new(savedState)
	if json.Unmarshal(row, s) != nil {
		*s = savedState{}
	}
	return s, nil
}

// planResume adds to a plan what [Feed.resume] needs to know from Kafka.
func (f *Feed) planResume(ctx context.Context, kafka *kadm.Client, p *plan) error {
	if f.cfg.Store == nil || f.isReading(p.layout, f.topics()) {
		return nil
	}
	f.save()
	s, err := f.load()
	if s == nil || f.checkFormat(s) != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	p.rewritten = s.Rewound
	for _, topic := range f.topics() {
		lost, err := follow.Rewritten(ctx, kafka, topic, s.Topics[topic].Next, s.newest())
		if err != nil {
			return err
		}
		p.rewritten = p.rewritten || len(lost) > 0
	}
	if s.fits(*p) == nil {
		return nil
	}
	// A partition whose own answer is an error, as for a batch that nobody can read, is read from its start.
	since := s.newest() - recall*f.cfg.Pane.Milliseconds()
	if p.unread, err = kafka.ListOffsetsAfterMilli(ctx, since, f.cfg.Topics.Aggregations[:]...); err != nil {
		return fmt.Errorf("list offsets: %w", err)
	}
	return nil
}

// resume goes on from as much of the store as fits the topics: counts and history, only the history, or nothing.
// The feed has no counts yet, and is about to read the final counts of the windows that end after 'since'.
func (f *Feed) resume(p plan, since time.Time) error {
	s, err := f.load()
	if err != nil {
		return err
	}
	if s == nil {
		return f.beginEmpty(p, since)
	}
	if err := f.checkFormat(s); err != nil {
		return f.setAside(p, since, err)
	}
	// A history that is switched off gets no new counts. If it stayed, the gap would go unnoticed later.
	if f.cfg.HistoryBytes == 0 {
		if err := f.cfg.Store.Clear([]byte{kv.HistoryKey}, []byte{kv.HistoryKey + 1}); err != nil {
			return fmt.Errorf("clear the history on disk: %w", err)
		}
		s.History = history.State{}
	}
	misfit := s.fits(p)
	switch {
	case misfit == nil:
		f.resumeCounts(s)
	case s.Restored == nil && !s.continues(p, f.cfg.Topics.Aggregations[:]):
		return f.setAside(p, since, fmt.Errorf("the history may be of another fleet, or lack erasures: %w", misfit))
	default:
		f.cfg.Log.Warn("cannot resume from the counts on disk: keeping the history, and reading all counts again",
			"err", misfit)
		f.rewindHistory(s, p)
		if err := f.clearFrom(kv.HistoryKey+1, p); err != nil {
			return err
		}
	}
	f.saving.past = s.History
	f.resetPast(s.At, &s.History)
	if s.Format == 1 {
		f.cfg.Log.Info("adding hours, days and the all-time ranking to the counts on disk")
		f.allTime.set(top{More: true})
		return errors.Join(f.history.SumOldRows(), f.refillAllTime())
	}
	return nil
}

func (f *Feed) checkFormat(s *savedState) error {
	if s.Format < 1 || s.Format > storeFormat || s.Pane != f.cfg.Pane {
		return fmt.Errorf("the counts on disk have format %d and panes of %v, expected format %d and panes of %v",
			s.Format, s.Pane, storeFormat, f.cfg.Pane)
	}
	if _, can := f.cfg.Store.(Scanner); s.Format == 1 && !can {
		return kv.ErrNoScan
	}
	return nil
}

// fits returns an error unless the saved counts can go on with these topics.
func (s *savedState) fits(p plan) error {
	for name, topic := range p.layout {
		saved, is := s.Topics[name]
		if !is {
			return fmt.Errorf("the disk has no current counts of topic %s", name)
		}
		if saved.ID != topic.id.String() {
			return fmt.Errorf("topic %s has been replaced by a new one", name)
		}
		for n, at := range saved.Next {
			here := partition{name, n}
			if p.rewritten = p.rewritten || at > p.until[here]; at < p.starts[here] {
				return fmt.Errorf("partition %s/%d has offsets %d to %d, but the offset saved on disk is %d",
					name, n, p.starts[here], p.until[here], at)
			}
		}
	}
	if p.rewritten {
		return errors.New("the topics have lost counts that are on disk, or Kafka's folder was put back from a copy")
	}
	return nil
}

// continues reports whether one of the topics of final counts is still the same, and has all that was not read of it.
// That proves that the fleet is the same, and that no erasure is missed, since each writes to all of these topics.
func (s *savedState) continues(p plan, finals []string) bool {
	return slices.ContainsFunc(finals, func(name string) bool {
		whole := s.Topics[name].ID == p.layout[name].id.String()
		for at, start := range p.starts {
			whole = whole && (at.topic != name || s.Topics[name].Next[at.n] >= start)
		}
		return whole
	})
}

func (f *Feed) resumeCounts(s *savedState) {
	f.next = make(offsets)
	for _, name := range f.topics() {
		for n, next := range s.Topics[name].Next {
			f.next[partition{name, n}] = next
		}
		for n, epoch := range s.Topics[name].Epochs {
			f.epochs[partition{name, n}] = epoch
		}
	}
	f.values.saved.Store(s.Videos)
	for i := range f.boards {
		f.boards[i].restore(s.Boards[i])
	}
	f.allTime.set(s.AllTime)
	f.saving.resumed, f.saving.newest = true, s.newest()
	maps.Copy(f.saving.away, s.Away)
}

// rewindHistory moves f.next back to where a saved history ends, so that it gets all later counts and erasures.
// Reading a count again changes nothing. If Kafka has deleted some, the history is complete only after them.
func (f *Feed) rewindHistory(s *savedState, p plan) {
	topics := s.Topics
	if s.Restored != nil {
		topics = s.Restored
	}
	for at := range f.next {
		window := slices.Index(f.cfg.Topics.Aggregations[:], at.topic)
		if window < 0 {
			continue
		}
		unread, start := p.unread[at.topic][at.n], p.starts[at]
		next, gap := unread.Offset, start > 0 && unread.Offset <= start
		if saved := topics[at.topic]; saved.ID == p.layout[at.topic].id.String() {
			next, gap = min(next, saved.Next[at.n]), saved.Next[at.n] < start
		}
		f.next[at] = min(f.next[at], max(next, start))
		if gap {
			first := time.Now()
			if unread.Timestamp > 0 {
				first = time.UnixMilli(unread.Timestamp)
			}
			s.History.FilledByTopic[window] = max(s.History.FilledByTopic[window], first.UnixMilli())
			s.At = slices.MaxFunc([]time.Time{s.At, first}, time.Time.Compare)
		}
	}
}

// setAside begins without the saved history, after the store has made a copy of it, if it can.
func (f *Feed) setAside(p plan, since time.Time, why error) error {
	f.cfg.Log.Warn("cannot resume from the counts and the history on disk: reading all counts again", "err", why)
	if keeper, can := f.cfg.Store.(kv.Keeper); can {
		if err := keeper.SetAside(); err != nil {
			return err
		}
	}
	return f.beginEmpty(p, since)
}

func (f *Feed) beginEmpty(p plan, since time.Time) error {
	f.resetPast(since, nil)
	return f.clearFrom(kv.StateKey, p)
}

// clearFrom deletes the rows whose keys begin with this byte or a higher one. The counts of videos are the last rows.
func (f *Feed) clearFrom(first byte, p plan) error {
	if err := f.cfg.Store.Clear([]byte{first}, []byte{kv.EndOfKeys}); err != nil {
		return fmt.Errorf("clear the counts on disk: %w", err)
	}
	records := int64(0)
	for at, end := range p.until {
		records += end - f.next[at]
	}
	f.values.written = newFilter(records)
	return nil
}
