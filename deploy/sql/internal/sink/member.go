package sink

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
)

// member copies this instance's share of the final counts, as a member of the consumer group. After an error it is
// discarded, since only the database knows what was stored.
type member struct {
	*sink
	requests *kgo.Client // is in no group
	admin    *kadm.Client
	joined   atomic.Bool // the group has given it its share, which may be empty

	goal    *goal     // what the member must read to be current; nil once it has
	checked time.Time // when it last asked Kafka for a goal

	mu     sync.Mutex
	stored map[partition]int64 // what likes_offsets should have for this share
	next   map[partition]int64 // the next offset to read in each partition of the share
}

type offsets = map[string]map[int32]kgo.Offset

// copyFinals joins the group, and copies final counts until ctx ends or something fails.
func (s *sink) copyFinals(ctx context.Context) error {
	requests, err := kclient.New(s.kafka...)
	if err != nil {
		return fmt.Errorf("connect to Kafka: %w", err)
	}
	defer requests.Close()
	if err := s.admit(ctx, requests); err != nil {
		return err
	}
	m := &member{
		sink: s, requests: requests, admin: kadm.NewClient(requests), checked: time.Now(),
		stored: make(map[partition]int64), next: make(map[partition]int64),
	}
	client, err := kclient.New(append(slices.Clip(s.kafka),
		kgo.ConsumeTopics(s.topics.Aggregations[:]...),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.KeepControlRecords(), // a partition ends with one
		// The group serves only to divide the work among instances of this program. The offsets come
		// from the database, not from the group.
		kgo.ConsumerGroup(s.group),
		kgo.ClientID(clientPrefix+s.id),
		kgo.ConsumeResetOffset(kgo.NoResetOffset()), // the client would pass over expired counts in silence
		kgo.DisableAutoCommit(),
		kgo.AdjustFetchOffsetsFn(m.resume),
		kgo.BlockRebalanceOnPoll(), // a partition moves to another instance only between two transactions
		kgo.OnPartitionsAssigned(m.gain),
		kgo.OnPartitionsRevoked(m.lose),
		kgo.OnPartitionsLost(m.dropOut),
	)...)
	if err != nil {
		return fmt.Errorf("connect to Kafka: %w", err)
	}
	defer client.CloseAllowingRebalance()
	for ctx.Err() == nil {
		if err := m.copyBatch(ctx, client); err != nil {
			return err
		}
		client.AllowRebalance()
		if err := m.check(ctx); err != nil {
			return err
		}
	}
	return nil
}

// admit finds out whether this instance may write, before it is ready or joins the group. If Kafka is away, an earlier
// refusal stands. Without one, the member goes on, and checks again before it writes.
func (s *sink) admit(ctx context.Context, client *kgo.Client) error {
	if err := s.checkGap(ctx); err != nil {
		return err
	}
	_, err := s.checkOrigins(ctx, client, s.finals)
	switch refusal := s.refused.Load(); {
	case isDatabaseError(err):
		return err
	case err != nil && refusal != nil:
		return refusal
	case err == nil:
		s.refused.Store(nil)
		if err := s.checkGroup(ctx, client); err != nil {
			return err
		}
	}
	if !s.finals.isFailing() { // otherwise, only a write proves that the database is back
		s.finals.stored()
	}
	return nil
}

// copyBatch stores the next records. If none come for a while, it checks that the database still has the earlier ones.
func (m *member) copyBatch(ctx context.Context, client *kgo.Client) error {
	polling, cancel := context.WithTimeout(ctx, checkEvery*m.beat)
	defer cancel()
	fetches := client.PollRecords(polling, atOnce)
	for _, failed := range fetches.Errors() {
		switch {
		case errors.Is(failed.Err, polling.Err()), isDropped(failed.Err):
		case isDisconnected(failed):
			m.finals.failed(failed.Err)
		default:
			return fmt.Errorf("read final counts: %w", failed.Err)
		}
	}
	if refusal := m.refused.Load(); refusal != nil {
		return refusal
	}
	counts := fetches.Records()
	// A file has no failover, and opening it locks readers out of DuckDB.
	worthChecking := m.db.server && m.joined.Load() || m.finals.isFailing()
	if len(counts) > 0 || polling.Err() != nil && worthChecking {
		if err := m.store(ctx, counts); err != nil {
			return err
		}
	}
	fetches.EachRecord(func(r *kgo.Record) { m.moveTo(partition{r.Topic, r.Partition}, r.Offset+1) })
	return nil
}

// isDropped reports whether the group has gone on without this member, as it does if the database holds a rebalance up.
// The client then joins again by itself.
func isDropped(err error) bool {
	return errors.Is(err, kerr.UnknownMemberID) || errors.Is(err, kerr.IllegalGeneration)
}

// isForgotten reports whether Kafka has lost records, a topic or the group. A new member then finds out what is left.
func isForgotten(err error) bool {
	return errors.Is(err, kerr.UnknownTopicID) || errors.Is(err, kerr.GroupIDNotFound) ||
		errors.Is(err, kerr.OffsetOutOfRange)
}

// isDisconnected reports whether the client has lost its group or a broker, as when brokers move, elect a leader, or
// are away behind a proxy. The client then connects again by itself.
func isDisconnected(failed kgo.FetchError) bool {
	if failed.Topic != "" {
		_, closed := errors.AsType[*kgo.ErrFirstReadEOF](failed.Err)
		_, ofNetwork := errors.AsType[*net.OpError](failed.Err)
		return closed || ofNetwork
	}
	if answer, is := errors.AsType[*kerr.Error](failed.Err); is {
		return answer.Retriable
	}
	return !isDatabaseError(failed.Err)
}

func (m *member) store(ctx context.Context, records []*kgo.Record) error {
	if m.windowless {
		records = nil // the transaction only shows that the database works
	}
	changes, err := statements(records, m.topics)
	if err != nil {
		return err
	}
	m.finals.waits(records)
	if _, err := m.db.transact(ctx, m.finals, append(m.guard(), changes...)); err != nil {
		return fmt.Errorf("store final counts: %w", err)
	}
	m.remember(nextOffsets(records))
	m.finals.stored()
	return nil
}

// guard returns the script that fails unless the database has the offsets that this member has stored.
func (m *member) guard() script {
	m.mu.Lock()
	defer m.mu.Unlock()
	return expectOffsets(m.stored)
}

func (m *member) remember(stored map[partition]int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.Copy(m.stored, stored)
}

func (m *member) moveTo(p partition, next int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.next[p] = next
}

func (m *member) gain(_ context.Context, _ *kgo.Client, moved map[string][]int32) {
	for topic, parts := range moved {
		for _, part := range parts {
			m.moveTo(partition{topic, part}, 0) // until resume knows better
		}
	}
	m.joined.Store(true)
	if m.includesLead(moved) {
		m.leads.Store(true)
	}
}

func (m *member) lose(_ context.Context, _ *kgo.Client, moved map[string][]int32) {
	if m.includesLead(moved) {
		m.leads.Store(false)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	hasMoved := func(p partition, _ int64) bool { return slices.Contains(moved[p.topic], p.part) }
	maps.DeleteFunc(m.stored, hasMoved)
	maps.DeleteFunc(m.next, hasMoved)
}

// dropOut notes that the member is outside its group, so that nobody may be copying its share.
func (m *member) dropOut(ctx context.Context, client *kgo.Client, share map[string][]int32) {
	m.joined.Store(false)
	m.lose(ctx, client, share)
}

// includesLead reports whether the first partition of final counts has moved, whose owner also writes the mirrors.
// Their topics stay out of the group, so that a missing permission or a resize cannot disturb it.
func (m *member) includesLead(moved map[string][]int32) bool {
	return slices.Contains(moved[m.topics.Aggregations[0]], 0)
}
