package resize

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/window"
)

// topic holds what is needed to create a topic again as it was.
type topic struct {
	Partitions int               `json:"partitions"`
	Copies     int               `json:"copies"`
	Settings   map[string]string `json:"settings"` // only the settings that were set explicitly for this topic
	MaxBatch   int               `json:"max_batch"`
	ID         window.TopicID    `json:"id"`
}

const maxBatchSetting = "max.message.bytes"

// describe returns the current properties of the named topics.
func (r *Resizer) describe(ctx context.Context, names ...string) (map[string]topic, error) {
	listed, err := r.list.Topics(ctx, names...)
	if err != nil {
		return nil, fmt.Errorf("list topics: %w", err)
	}
	configs, err := r.admin.DescribeTopicConfigs(ctx, names...)
	if err != nil {
		return nil, fmt.Errorf("describe topics: %w", err)
	}
	all := make(map[string]topic)
	for _, name := range names {
		config, err := configs.On(name, nil)
		if err = errors.Join(listed[name].Err, err, config.Err); err != nil {
			return nil, fmt.Errorf("describe topic %s: %w", name, err)
		}
		t := topic{Partitions: len(listed[name].Partitions), Copies: listed[name].Partitions.NumReplicas(),
			Settings: make(map[string]string), ID: listed[name].ID}
		for _, c := range config.Configs {
			if c.Key == maxBatchSetting {
				t.MaxBatch, _ = strconv.Atoi(c.MaybeValue())
			}
			if c.Source == kmsg.ConfigSourceDynamicTopicConfig && c.Value != nil {
				t.Settings[c.Key] = *c.Value
			}
		}
		all[name] = t
	}
	return all, nil
}

// deletePatience bounds how long Kafka may take to forget a deleted topic.
const deletePatience = 30 * time.Second

// createTopic creates a topic, and returns its identity.
func (r *Resizer) createTopic(ctx context.Context, name string, t topic) (window.TopicID, error) {
	s := schema.Topic{Name: name, Partitions: t.Partitions, Copies: t.Copies, State: true, Settings: t.Settings}
	for began := time.Now(); ; {
		id, err := s.Create(ctx, r.admin, cmp.Or(r.cfg.Log, slog.Default()))
		if !errors.Is(err, kerr.TopicAlreadyExists) || time.Since(began) > deletePatience {
			return id, err
		}
		if !wait.Sleep(ctx, 100*time.Millisecond) {
			return id, ctx.Err()
		}
	}
}

// remove deletes the named topics, some of which may be gone already. It first looks up their
// topic ids. Then it writes a mark into the [journal], which fails if another command has taken the lock.
// Finally it deletes the topics by id, not by name. So even if this command is suspended for a long
// time, it cannot delete a newer topic of the same name that another command has created.
//
// If remove has no permission to delete the first topic, it deletes none. After deleting,
// remove waits until Kafka no longer lists the topics. The wait matters for the temporary topic that
// holds the copy: while Kafka lists that topic, processors refuse to start, and the next command would
// assume that a resize was interrupted.
func (r *Resizer) remove(ctx context.Context, l *lock, mark []byte, names ...string) error {
	old, err := r.identify(ctx, names)
	if err != nil || len(old) == 0 {
		return err
	}
	if err := l.mark(ctx, mark); err != nil {
		return err
	}
	for _, name := range names {
		if id, there := old[name]; there {
			if err := r.deleteTopic(ctx, id); err != nil {
				return fmt.Errorf("delete topic %s: %w", name, err)
			}
		}
	}
	var left []string
	err = wait.Until(ctx, 50*time.Millisecond, deletePatience, func() (bool, error) {
		now, err := r.identify(ctx, names)
		left = slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			id, there := old[name]
			return !there || now[name] != id
		})
		return len(left) == 0, err
	})
	if errors.Is(err, wait.ErrTooLong) {
		return fmt.Errorf("topic %s was deleted, but Kafka still lists it after %v", left[0], deletePatience)
	}
	return err
}

// identify returns the identities of the given topics, without those that do not exist.
func (r *Resizer) identify(ctx context.Context, names []string) (map[string]window.TopicID, error) {
	listed, err := kclient.LookUpTopics(ctx, r.cl, names)
	if err != nil {
		return nil, err
	}
	ids := make(map[string]window.TopicID)
	for _, t := range listed {
		if err := kerr.ErrorForCode(t.ErrorCode); err == nil {
			ids[*t.Topic] = t.TopicID
		} else if !errors.Is(err, kerr.UnknownTopicOrPartition) {
			return nil, fmt.Errorf("list topic %s: %w", *t.Topic, err)
		}
	}
	return ids, nil
}

// deleteTopic deletes the topic that has the identity id, if it still exists.
func (r *Resizer) deleteTopic(ctx context.Context, id window.TopicID) error {
	req := kmsg.NewPtrDeleteTopicsRequest()
	req.TimeoutMillis = int32(requestTimeout.Milliseconds())
	topic := kmsg.NewDeleteTopicsRequestTopic()
	topic.TopicID = id
	req.Topics = append(req.Topics, topic)
	resp, err := req.RequestWith(ctx, r.cl)
	if err != nil {
		return err
	}
	for _, t := range resp.Topics {
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil && !errors.Is(err, kerr.UnknownTopicID) {
			return err
		}
	}
	return nil
}

// openPatience bounds how long a resize waits for an open transaction to end. Kafka confirms
// a commit first, and writes the end marker later. While topics were being deleted, Kafka 4.1.1
// was seen to take 34 s to write the marker. A client's abandoned transaction stays
// open for 40 s by default, and for up to 10 s more until the broker notices.
const openPatience = time.Minute

// ranges returns the offsets that each partition of a topic has. It waits for open
// transactions to end, and fails if they do not.
func (r *Resizer) ranges(ctx context.Context, topic string) ([]reader.Range, error) {
	for began := time.Now(); ; {
		all, open, err := r.tryRanges(ctx, topic)
		waited := time.Since(began)
		late := waited > requestTimeout
		unknown := errors.Is(err, kerr.UnknownTopicOrPartition) // a new topic takes a moment to be known everywhere
		if err == nil && open < 0 || err != nil && (late || !unknown) {
			return all, err
		}
		if err == nil && waited > openPatience {
			return nil, fmt.Errorf(`%s/%d has an open transaction: "counter transactions" shows whose it is, and --abort ends it`,
				topic, open)
		}
		if !wait.Sleep(ctx, 50*time.Millisecond) {
			return nil, ctx.Err()
		}
	}
}

// tryRanges returns the offsets that each partition of a topic has, without waiting. The
// result "open" is the number of a partition with an open transaction, or −1 if there is none.
func (r *Resizer) tryRanges(ctx context.Context, topic string) (all []reader.Range, open int, err error) {
	var offsets [3]kadm.ListedOffsets
	for i, list := range []func(context.Context, ...string) (kadm.ListedOffsets, error){
		r.list.Start, r.list.Stable, r.list.End,
	} {
		if offsets[i], err = list(ctx, topic); err == nil {
			err = offsets[i].Error()
		}
		if err != nil {
			return nil, 0, fmt.Errorf("list offsets of %s: %w", topic, err)
		}
	}
	all, open = make([]reader.Range, len(offsets[2][topic])), -1
	for p := range all {
		at := func(list int) int64 { return offsets[list][topic][int32(p)].Offset }
		from, stable, end := at(0), at(1), at(2)
		if all[p] = (reader.Range{Topic: topic, Partition: int32(p), From: from, To: end}); stable < end {
			open = p
		}
	}
	return all, open, nil
}
