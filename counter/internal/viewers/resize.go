package viewers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/operator"
	"distributed-counter/counter/reader"
	"distributed-counter/internal/pairs"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/window"
)

const (
	maxOwners     = 1000
	moveRows      = 10_000 // in one transaction
	resizeTimeout = 40 * time.Second
)

// Resize is the plan to spread the viewers over more partitions.
type Resize struct {
	From  int   `json:"from"`
	To    int   `json:"to"`
	Pairs int64 `json:"pairs"`
	Done  bool  `json:"-"` // there is nothing to do
}

// PlanResize checks that the viewers can be spread over n partitions. It changes nothing.
func (t *Topics) PlanResize(ctx context.Context, n int) (*Resize, error) {
	s, err := t.resizable(ctx, n)
	if err != nil {
		return nil, err
	}
	return &Resize{From: s[0].Owners, To: n, Pairs: s.Pairs(), Done: t.resized(s, n)}, nil
}

// resizable returns the positions that exist: those of the old partitions, and of any that a resize has begun.
func (t *Topics) resizable(ctx context.Context, n int) (State, error) {
	if err := t.bothExist(); err != nil {
		return nil, err
	}
	if least := max(len(t.Intents.Partitions), len(t.Likes.Partitions)); n < least || n > maxOwners {
		return nil, fmt.Errorf("choose %d to %d partitions: for fewer, export the pairs into a new fleet", least, maxOwners)
	}
	positions, err := t.Positions(ctx)
	if err != nil {
		return nil, err
	}
	if p := slices.Index(positions, nil); p == 0 || p > 0 && p < positions[0].Owners {
		return nil, t.noPosition(p)
	} else if p > 0 {
		positions = positions[:p]
	}
	s := State(positions)
	switch {
	case len(s) < s[0].Owners:
		return nil, fmt.Errorf(`topic %s has fewer partitions than its positions say: "counter status" shows what to do`, t.Pairs.Likes)
	case t.resized(s, n):
		return s, nil
	case len(t.Intents.Partitions) > s[0].Owners || len(t.Likes.Partitions) > s[0].Owners:
		// Tasks hold until the resize is done, so nothing else could be finished first.
	case len(s.Closed()) > 0:
		return nil, fmt.Errorf("the erasure of video %q is unfinished: run counter erase again first", s.Closed()[0])
	case s.NoImport() != nil:
		return nil, s.NoImport()
	}
	if err := t.Running(ctx); err == nil {
		return nil, errors.New("processors are running: stop them first")
	} else if !errors.Is(err, ErrStopped) {
		return nil, err
	}
	return s, nil
}

func (t *Topics) resized(s State, n int) bool {
	return s[0].Owners == n && len(t.Intents.Partitions) == n
}

// Resize spreads the viewers over n partitions. The ingestion topic has the given number of partitions. Resize can be
// repeated after any failure, also with a greater n: tasks hold until the position of partition 0 has the new number,
// and each transaction moves whole rows.
func (t *Topics) Resize(ctx context.Context, n, ingestion int, progress func(done, all int64)) error {
	// The plan may have waited long for its confirmation.
	if s, err := t.resizable(ctx, n); err != nil || t.resized(s, n) {
		return err
	}
	if err := t.grow(ctx, n); err != nil {
		return err
	}
	producer, err := t.fenceAll(ctx, n)
	if err != nil {
		return err
	}
	defer producer.Close()
	m := &mover{t: t, producer: producer, touched: make([]bool, n)}
	// A task that began before the topics grew is in the group by now, and any later one holds.
	if m.state, err = t.resizable(ctx, n); err != nil || t.resized(m.state, n) {
		return err
	}
	ranges, err := t.Committed(ctx)
	if err != nil {
		return err
	}
	for p := len(m.state); p < n; p++ {
		first := *m.state[0] // for its group
		first.Mark = pairs.Mark{Topic: t.intentsID(), Partition: int32(p), Epoch: -1}
		first.Ingestion, first.Pairs = int32(p%ingestion), 0
		m.state, m.touched[p] = append(m.state, &first), true
	}
	m.shareWork()
	meter := newMeter(ranges, progress)
	for _, r := range ranges {
		if err := m.moveFrom(ctx, r, meter); err != nil {
			return err
		}
	}
	for p := 1; p < n; p++ {
		m.state[p].Owners, m.touched[p] = n, true
	}
	if err := m.commit(ctx); err != nil {
		return err
	}
	m.state[0].Owners, m.touched[0] = n, true
	return m.commit(ctx)
}

// grow adds partitions to both topics, and waits until they have leaders.
func (t *Topics) grow(ctx context.Context, n int) error {
	ctx, cancel := context.WithTimeout(ctx, resizeTimeout)
	defer cancel()
	for _, topic := range []kadm.TopicDetail{t.Likes, t.Intents} {
		if len(topic.Partitions) == n {
			continue
		}
		added, err := t.Admin.UpdatePartitions(ctx, n, topic.Topic)
		if err = errors.Join(err, added.Error()); err != nil {
			return fmt.Errorf("add partitions to %s: %w", topic.Topic, err)
		}
	}
	for {
		now, err := Find(ctx, t.Kafka)
		if err == nil && now != nil && len(now.Likes.Partitions) == n && len(now.Intents.Partitions) == n {
			if _, err = now.Committed(ctx); err == nil {
				t.Intents, t.Likes = now.Intents, now.Likes
				return nil
			}
		}
		if !wait.Sleep(ctx, 100*time.Millisecond) {
			return fmt.Errorf("wait for the new partitions: %w", errors.Join(ctx.Err(), err))
		}
	}
}

// fenceAll ends the transactions of all tasks, and returns a producer with the id of task 0. Since all moves are
// written with that id, a second resize fences the first.
func (t *Topics) fenceAll(ctx context.Context, n int) (p *operator.Producer, err error) {
	for i := int32(n) - 1; i >= 0 && err == nil; i-- {
		if p != nil {
			p.Close()
		}
		fencing, cancel := context.WithTimeout(ctx, patience)
		p, err = operator.Fence(fencing, t.client(), window.TransactionalID(t.Pairs.Likes, i), resizeTimeout)
		cancel()
	}
	return p, err
}

// mover writes rows to their new partitions.
type mover struct {
	t        *Topics
	producer *operator.Producer
	state    State
	records  []*kgo.Record
	touched  []bool // by partition: the next transaction writes its position
}

// shareWork gives all partitions the same imports and closed videos. Either can be unfinished only if Kafka's tools
// have added partitions. Such imports end, since their parcels would be cut elsewhere, and purges begin again.
func (m *mover) shareWork() {
	var imports []pairs.Imported
	for _, id := range m.state.Imports() {
		imports = append(imports, pairs.Imported{ID: id, Done: true})
	}
	var closed []pairs.Closed
	for _, v := range m.state.Closed() {
		closed = append(closed, pairs.Closed{Video: v})
	}
	for _, id := range m.state.Unfinished() {
		m.t.sayf("Warning: import %s cannot be finished now. The totals keep the likes of its missing pairs.", id)
	}
	for _, pos := range m.state {
		pos.Imports, pos.Closed = imports, closed
	}
}

// moveFrom moves the rows that a partition no longer owns.
func (m *mover) moveFrom(ctx context.Context, r reader.Range, meter *meter) error {
	var leaving rows
	defer leaving.Close()
	owner := func(row pairs.Row) int32 { return pairs.Owner(row.Viewer, len(m.state)) }
	err := m.t.read(ctx, r, meter, func(rec *kgo.Record) error {
		return leaving.add(rec, func(row pairs.Row) bool { return owner(row) != r.Partition })
	})
	if err != nil {
		return err
	}
	return leaving.each(func(row pairs.Row) error {
		key, to := row.AppendKey(nil), owner(row)
		m.write(to, key, row.AppendValue(nil))
		m.write(r.Partition, key, nil)
		if !row.IsTally() {
			m.state[to].Pairs++
			m.state[r.Partition].Pairs--
		}
		if len(m.records) < 2*moveRows {
			return nil
		}
		meter.add(0)
		return m.commit(ctx)
	})
}

func (m *mover) write(p int32, key, value []byte) {
	m.records = append(m.records, &kgo.Record{Topic: m.t.Pairs.Likes, Partition: p, Key: key, Value: value})
	m.touched[p] = true
}

func (m *mover) commit(ctx context.Context) error {
	for p, touched := range m.touched {
		if touched {
			m.write(int32(p), []byte(pairs.PositionKey), m.state[p].Encode())
		}
	}
	ctx, cancel := context.WithTimeout(ctx, resizeTimeout)
	defer cancel()
	err := m.producer.Commit(ctx, m.records...)
	m.records = nil
	clear(m.touched)
	if err != nil {
		return fmt.Errorf("write to %s: %w", m.t.Pairs.Likes, err)
	}
	return nil
}
