package sink

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// listTimeout bounds the requests for a goal. Nothing is copied meanwhile.
const listTimeout = 10 * time.Second

// goal holds the first and the last stable offsets that the topics of final counts had at one time.
type goal struct {
	at           time.Time
	starts, ends kadm.ListedOffsets
}

// check notes whether the table is current. A poll cannot show that, since it is as silent in an outage as in a quiet
// hour. It returns an error if the member must leave.
func (m *member) check(ctx context.Context) error {
	m.confirm()
	if time.Since(m.checked) < checkEvery*m.beat {
		return nil
	}
	newest, err := m.listGoal(ctx)
	m.checked = time.Now()
	switch {
	case ctx.Err() != nil:
	case errors.Is(err, kerr.UnknownTopicOrPartition) && m.isNew(ctx):
		m.finals.awaitsTopics()
	case err != nil:
		m.goal = nil
		m.finals.failed(err)
	case !m.joined.Load():
		m.finals.behind("joining the group " + m.group)
	case m.goal != nil:
		m.finals.behind(unreadRecords)
		m.goal.starts = newest.starts
	default:
		m.goal = newest
		m.confirm()
	}
	if m.finals.isIncomplete() {
		if err := m.checkGap(ctx); err != nil {
			return err
		}
	}
	if err != nil {
		return nil
	}
	return m.checkGroup(ctx, m.requests)
}

// isNew reports whether nothing shows that the topics have ever existed. Otherwise, they are lost, or this is the wrong
// Kafka.
func (m *member) isNew(ctx context.Context) bool {
	if m.joined.Load() {
		return false
	}
	stored, err := m.db.transact(ctx, m.finals, verbatim("SELECT 1 FROM likes_offsets LIMIT 1;\n"))
	return err == nil && len(stored) == 0
}

// confirm reports the table as current if the member has reached its goal.
func (m *member) confirm() {
	if m.goal != nil && m.hasReached(m.goal) {
		m.finals.current(m.goal.at)
		m.goal = nil
	}
}

func (m *member) hasReached(g *goal) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for p, next := range m.next {
		if max(next, g.starts[p.topic][p.part].Offset) < g.ends[p.topic][p.part].Offset {
			return false
		}
	}
	return m.joined.Load()
}

func (m *member) listGoal(ctx context.Context) (*goal, error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	at := time.Now()
	starts, err := m.admin.ListStartOffsets(ctx, m.topics.Aggregations[:]...)
	if err = errors.Join(err, starts.Error()); err != nil {
		return nil, fmt.Errorf("ask Kafka where the final counts begin: %w", err)
	}
	ends, err := m.admin.ListCommittedOffsets(ctx, m.topics.Aggregations[:]...)
	if err = errors.Join(err, ends.Error()); err != nil {
		return nil, fmt.Errorf("ask Kafka where the final counts end: %w", err)
	}
	return &goal{at, starts, ends}, nil
}
