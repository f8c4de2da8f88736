package viewer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/procedure"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/window"
)

// complete returns the position in a record or a store's head, and whether all of its rows come with it.
func complete(value []byte) (pairs.Position, bool) {
	pos, err := pairs.ParsePosition(value)
	return pos, err == nil && !pos.Refill
}

// further reports whether a store has intents that the changelog's last position lacks. A position with a later
// epoch has other intents, which have taken the offsets of lost ones.
func (s *stage) further(stored, last *pairs.Position) bool {
	if stored.Topic != last.Topic {
		return stored.Owners == last.Owners && stored.Topic == s.idOf(s.Viewers.Intents)
	}
	return stored.Owners == last.Owners && stored.Next > last.Next && (stored.Epoch < 0 || stored.Epoch >= last.Epoch)
}

func (s *stage) idOf(topic string) string { return fmt.Sprintf("%x", s.TopicID(topic)) }

func (t *viewerTask) brokersTime(ours time.Time) time.Time {
	_, latest, _ := t.Clock.At(time.Now())
	return latest.Add(time.Until(ours))
}

// lostEnd reports whether the changelog has lost the last record that a store has.
func (t *viewerTask) lostEnd(ctx context.Context, h pairstore.Head, last *kgo.Record) (bool, error) {
	if h.Next-1 > last.Offset {
		return true, nil
	}
	start, err := t.Offset(ctx, fetch.AtStart, t.pairs)
	if err != nil {
		return false, err
	}
	// The record is better evidence than the epoch, of which a leader knows only a lower bound.
	r, err := t.stage.first(ctx, at(t.pairs, t.Partition), max(h.Next-1, start), h.Next)
	switch t.epoch = h.Epoch; {
	case r != nil && h.Position != nil:
		t.epoch = r.LeaderEpoch
		return !bytes.Equal(r.Value, h.Position), nil
	case err != nil || h.Epoch == window.NoEpoch:
		return false, err
	}
	end, err := t.EpochEnd(ctx, t.pairs, h.Epoch)
	return end >= 0 && end < h.Next, err
}

// checkDeleted holds the task unless the present topic has replaced the one from which the store was filled. The id
// of the intents shows that cluster and fleet are the same. If they were deleted too, only the operator knows.
func (t *viewerTask) checkDeleted(ctx context.Context, h pairstore.Head, stored *pairs.Position) error {
	if slices.Contains(t.TopicSet.NewNames, t.pairs) {
		return nil
	}
	name, err := t.nameOf(ctx, fmt.Sprintf("%x", h.Topic))
	if err == nil && (name != "" || stored.Topic != t.stage.idOf(t.intents)) {
		return t.otherTopic()
	}
	return err
}

func (t *viewerTask) otherTopic() error {
	return health.Holdf("this processor's store of pairs for partition %d was filled from another topic than the present %s, and may be the last copy of its pairs: %s",
		t.Partition, t.pairs, procedure.FillNewTopic.With(procedure.Values{Topics: []string{t.pairs}}))
}

// nameOf returns the name of the topic with an id, or "".
func (t *viewerTask) nameOf(ctx context.Context, id string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	listed, err := t.Kafka.Admin.ListTopics(ctx)
	if err != nil {
		return "", fmt.Errorf("list topics: %w", err)
	}
	for name, topic := range listed {
		if fmt.Sprintf("%x", topic.ID[:]) == id {
			return name, nil
		}
	}
	return "", nil
}

// setAside replaces the open store with an empty one, and keeps its folder.
func (t *viewerTask) setAside(why string) error {
	if err := t.closeStore(); err != nil {
		return err
	}
	folder, err := pairstore.SetAside(t.stage.DataDir, t.Partition)
	if errors.Is(err, fs.ErrNotExist) {
		t.Log.Warn("the store of pairs in memory is emptied, and restored from Kafka", "topic", t.pairs, "cause", why)
		return cmp.Or(t.destroyStore(), t.openStore())
	}
	if err != nil {
		return err
	}
	t.Log.Warn("a store of pairs was set aside: delete its folder once you have seen that the pairs are right",
		"topic", t.pairs, "cause", why, "folder", folder)
	return t.openStore()
}
