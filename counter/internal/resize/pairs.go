package resize

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/window"
)

const (
	maxOwners     = 1000
	moveRows      = 10_000 // in one transaction
	resizeTimeout = 40 * time.Second
)

// ViewersPlan is the plan to spread the viewers over more partitions.
type ViewersPlan struct {
	From  int   `json:"from"`
	To    int   `json:"to"`
	Pairs int64 `json:"pairs"`
	Done  bool  `json:"-"` // there is nothing to do
}

// PlanViewers checks that the viewers can be spread over n partitions. It changes nothing.
func PlanViewers(ctx context.Context, t *viewers.Topics, n int) (*ViewersPlan, error) {
	s, err := resizable(ctx, t, n)
	if err != nil {
		return nil, err
	}
	return &ViewersPlan{From: s[0].Owners, To: n, Pairs: s.Pairs(), Done: resized(t, s, n)}, nil
}

// resizable returns the positions that exist: those of the old partitions, and of any that a resize has begun.
func resizable(ctx context.Context, t *viewers.Topics, n int) (viewers.State, error) {
	if err := t.BothExist(); err != nil {
		return nil, err
	}
	if least := max(len(t.Intents.Partitions), len(t.Pairs.Partitions)); n < least || n > maxOwners {
		return nil, fmt.Errorf("choose %d to %d partitions: for fewer, export the viewers' likes into a new fleet", least, maxOwners)
	}
	positions, err := t.Positions(ctx)
	if err != nil {
		return nil, err
	}
	if p := slices.Index(positions, nil); p == 0 || p > 0 && p < positions[0].Owners {
		return nil, t.NoPosition(p)
	} else if p > 0 {
		positions = positions[:p]
	}
	s := viewers.State(positions)
	switch {
	case len(s) < s[0].Owners:
		return nil, fmt.Errorf(`topic %s has fewer partitions than its positions say: "counter status" shows what to do`, t.Config.Pairs)
	case resized(t, s, n):
		return s, nil
	case len(t.Intents.Partitions) > s[0].Owners || len(t.Pairs.Partitions) > s[0].Owners:
		// Tasks hold until the resize is done, so nothing else could be finished first.
	case len(s.Closed()) > 0:
		return nil, fmt.Errorf("the erasure of video %q is unfinished: run counter erase again first", s.Closed()[0])
	case s.NoImport() != nil:
		return nil, s.NoImport()
	}
	if err := t.Running(ctx); err == nil {
		return nil, errors.New("processors are running: stop them first")
	} else if !errors.Is(err, viewers.ErrStopped) {
		return nil, err
	}
	return s, nil
}

func resized(t *viewers.Topics, s viewers.State, n int) bool {
	return s[0].Owners == n && len(t.Intents.Partitions) == n
}

// Viewers spreads the viewers over n partitions. The ingestion topic has the given number of partitions. Viewers can be
// repeated after any failure, also with a greater n: tasks hold until the position of partition 0 has the new number,
// and each transaction moves whole rows.
func Viewers(ctx context.Context, t *viewers.Topics, n, ingestion int, progress func(done, all int64)) error {
	// The plan may have waited long for its confirmation.
	if s, err := resizable(ctx, t, n); err != nil || resized(t, s, n) {
		return err
	}
	if err := grow(ctx, t, n); err != nil {
		return err
	}
	producer, err := fenceAll(ctx, t, n)
	if err != nil {
		return err
	}
	defer producer.Close()
	m := &mover{t: t, producer: producer, touched: make([]bool, n)}
	// A task that began before the topics grew is in the group by now, and any later one holds.
	if m.state, err = resizable(ctx, t, n); err != nil || resized(t, m.state, n) {
		return err
	}
	ranges, err := t.PairRanges(ctx)
	if err != nil {
		return err
	}
	for p := len(m.state); p < n; p++ {
		first := *m.state[0] // for its group
		first.Mark = pairs.Mark{Topic: t.IntentsID(), Partition: int32(p), Epoch: -1}
		first.Ingestion, first.Pairs, first.Added = int32(p%ingestion), 0, 0
		first.Erasing, first.Dropped = nil, pairs.Dropped{}
		m.state, m.touched[p] = append(m.state, &first), true
	}
	m.shareWork()
	m.moveErasures()
	meter := books.NewMeter(ranges, progress)
	for _, r := range ranges {
		if err := m.moveFrom(ctx, r, meter); err != nil {
			return err
		}
	}
	if m.strays {
		if err := m.recount(ctx, progress); err != nil {
			return err
		}
	}
	for p := 1; p < n; p++ {
		m.state[p].Owners, m.touched[p] = n, true
	}
	if err := m.commit(ctx); err != nil {
		return err
	}
	m.state[0].Owners = n
	return m.commit(ctx)
}

// grow adds partitions to both topics, and waits until they have leaders.
func grow(ctx context.Context, t *viewers.Topics, n int) error {
	ctx, cancel := context.WithTimeout(ctx, cluster.RequestTimeout)
	defer cancel()
	for _, topic := range []kadm.TopicDetail{t.Pairs, t.Intents} {
		if len(topic.Partitions) == n {
			continue
		}
		added, err := t.Cluster.Admin.UpdatePartitions(ctx, n, topic.Topic)
		err = errors.Join(err, added.Error())
		if err != nil && !errors.Is(err, kerr.InvalidPartitions) { // a repeated request finds them added
			return fmt.Errorf("add partitions to %s: %w", topic.Topic, err)
		}
	}
	for {
		now, err := viewers.Find(ctx, t.Cluster)
		if err == nil && now != nil && len(now.Pairs.Partitions) == n && len(now.Intents.Partitions) == n {
			if _, err = now.PairRangesCutShort(ctx); err == nil {
				t.Intents, t.Pairs = now.Intents, now.Pairs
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
func fenceAll(ctx context.Context, t *viewers.Topics, n int) (p *cluster.Producer, err error) {
	for i := int32(n) - 1; i >= 0 && err == nil; i-- {
		if p != nil {
			p.Close()
		}
		fencing, cancel := context.WithTimeout(ctx, 2*cluster.FencePatience)
		id := window.TransactionalID(t.Config.Pairs, i)
		p, err = cluster.NewProducer(fencing, t.Cluster.Options(), id, resizeTimeout)
		cancel()
	}
	return p, err
}

// mover writes rows to their new partitions.
type mover struct {
	t        *viewers.Topics
	producer *cluster.Producer
	state    viewers.State
	records  []*kgo.Record
	touched  []bool // by partition: the next transaction writes its position
	strays   bool   // some rows were not where the old number of partitions puts them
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
		m.t.Cluster.Sayf("Warning: import %s cannot be finished now. Its missing likes stay in the totals.", id)
	}
	for _, pos := range m.state {
		pos.Imports, pos.Closed = imports, closed
	}
}

// moveErasures gives each unfinished erasure to its viewer's new partition. Without it, that partition would also take
// back the likes that the viewer has given since the erasure began.
func (m *mover) moveErasures() {
	for from, pos := range m.state {
		pos.Erasing = slices.DeleteFunc(pos.Erasing, func(e pairs.Erasure) bool {
			to := pairs.Owner(e.Viewer, len(m.state))
			if int(to) == from {
				return false
			}
			m.state[to].Erasing = append(m.state[to].Erasing, e)
			m.touched[from], m.touched[to] = true, true
			return true
		})
	}
}

// moveFrom moves the rows that a partition no longer owns.
func (m *mover) moveFrom(ctx context.Context, r reader.Range, meter *books.Meter) error {
	var leaving viewers.Rows
	defer leaving.Close()
	owner := func(row pairs.Row) int32 { return pairs.Owner(row.Viewer, len(m.state)) }
	stray := func(row pairs.Row) bool { return pairs.Owner(row.Viewer, m.state[0].Owners) != r.Partition }
	err := m.t.Read(ctx, r, meter, func(rec *kgo.Record) error {
		return leaving.Take(rec, func(row pairs.Row) bool { return owner(row) != r.Partition || stray(row) })
	})
	if err != nil {
		return err
	}
	return leaving.Live(func(row pairs.Row) error {
		m.strays = m.strays || stray(row)
		key, to := row.AppendKey(nil), owner(row)
		if to == r.Partition {
			return nil
		}
		m.write(to, key, row.AppendValue(nil))
		m.write(r.Partition, key, nil)
		if !row.IsTally() {
			m.state[to].Pairs++
			m.state[r.Partition].Pairs--
		}
		if len(m.records) < 2*moveRows {
			return nil
		}
		meter.Add(0)
		return m.commit(ctx)
	})
}

func (m *mover) write(p int32, key, value []byte) {
	m.records = append(m.records, &kgo.Record{Topic: m.t.Config.Pairs, Partition: p, Key: key, Value: value})
	m.touched[p] = true
}

func (m *mover) commit(ctx context.Context) error {
	m.touched[0] = true // the partition of the transactional id must show the outcome, in case Kafka loses a marker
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
		return fmt.Errorf("write to %s: %w", m.t.Config.Pairs, err)
	}
	return nil
}
