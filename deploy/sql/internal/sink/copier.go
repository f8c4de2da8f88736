package sink

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
)

// These times are in beats.
const (
	checkEvery = 10 // between two looks at a topic or an idle server, and at most before a retry
	sweepAfter = 60 // from the start of a pass until it may end, so that a new topic has time to be filled
)

// These bound a transaction in a backlog.
const (
	backlogRecords = 10 * atOnce    // they are all in memory
	backlogTime    = firstLimit / 5 // the other tables wait meanwhile
)

// nextBatch returns how many records the next transaction may have, after one that had so many and took so long.
//
// A transaction in a file rewrites each page of an index that it touches, and keys come in random order. So ten times
// the records cost far less than ten times as much, and this estimate is on the safe side.
func nextBatch(records int, took time.Duration) int {
	fitting := time.Duration(records) * backlogTime / max(took, time.Millisecond)
	return int(min(max(fitting, atOnce), backlogRecords))
}

// errReplaced means that a mirror needs a new pass.
var errReplaced = errors.New("the topic no longer continues what the table holds")

// keep keeps a mirror up to date whenever this instance leads, until ctx ends. It logs a failure and tries again, so
// that final counts flow while the topic is being replaced, or while a permission is missing.
func (s *sink) keep(ctx context.Context, m mirror, st *status) {
	absent := false // is checked once each time that this instance leads, because a look locks readers out of DuckDB
	for ; ctx.Err() == nil; wait.Sleep(ctx, s.beat) {
		if !s.leads.Load() || s.refused.Load() != nil {
			absent = false
			if !s.finals.isHeldUp() && s.refused.Load() == nil { // the table is another instance's work
				st.current(time.Now())
			}
			continue
		}
		var err error
		if !absent {
			absent, err = m.isAbsent(ctx, s.db, st)
		}
		if absent {
			st.hide()
			continue
		}
		if err == nil {
			st.show(s.health)
			err = s.copyMirror(ctx, &m, st)
		}
		if err == nil || ctx.Err() != nil || errors.Is(err, errReplaced) {
			continue
		}
		if errors.Is(err, kerr.TopicAuthorizationFailed) {
			err = s.denial(ctx, &m, st, err)
		}
		st.failed(err)
		wait.Sleep(ctx, checkEvery*s.beat)
	}
}

// denial describes a missing permission. That makes the program unready only if the table has rows, which are getting
// old, since an operator who wants only final counts need not grant the other topics.
func (s *sink) denial(ctx context.Context, m *mirror, st *status, cause error) error {
	denied := fmt.Errorf("grant this program's Kafka user Read on the topic %s: %w", m.topic, cause)
	rows, err := s.db.transact(ctx, st, verbatim(m.anyRow()))
	if len(rows) > 0 {
		return refusef("%v", denied)
	}
	return errors.Join(denied, err)
}

// copier copies one topic into its mirror. After an error it is discarded, since its progress may not be stored.
type copier struct {
	*sink
	*mirror
	status   *status
	client   *kgo.Client
	progress progress
	batch    int       // the most records for the next transaction
	goal     *extent   // what the mirror must hold to be current; nil once it does
	checked  time.Time // when the topic was last looked at
	denied   bool      // the user may not read the settings of the topic
	// emptied has the offsets that an empty table had reached. A row from before them shows that it is being refilled.
	emptied map[int32]int64
}

// copyMirror copies a mirror's topic until this instance no longer leads, or until something fails.
func (s *sink) copyMirror(ctx context.Context, m *mirror, st *status) error {
	client, err := kclient.New(append(slices.Clip(s.kafka),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.KeepControlRecords(), // a partition ends with one
		kgo.ConsumeResetOffset(kgo.NoResetOffset()),
		kgo.MetadataMinAge(s.beat),
	)...)
	if err != nil {
		return fmt.Errorf("connect to Kafka: %w", err)
	}
	defer client.Close()
	if s.windowless {
		m.erase = nil // a table with that name is another program's
	}
	c := &copier{sink: s, mirror: m, status: st, client: client, batch: atOnce}
	err = c.resume(ctx)
	for err == nil && s.leads.Load() && s.refused.Load() == nil {
		if err = c.copyBatch(ctx); err == nil {
			err = c.check(ctx)
		}
	}
	return err
}

// resume starts to read at the stored offsets, or begins a new pass.
func (c *copier) resume(ctx context.Context) (err error) {
	p := &c.progress
	if *p, err = c.load(ctx, c.db, c.status); err != nil {
		return err
	}
	if p.empty {
		c.emptied = p.Next
	}
	t, err := c.describe(ctx)
	if err != nil {
		return err
	}
	ids, err := c.checkOrigins(ctx, c.client, c.status) // after describe, so that it sees topics at least as new
	if err != nil {
		return err
	}
	origin, exists := ids[c.origin]
	if !exists {
		return fmt.Errorf("the topic %s is missing", c.origin)
	}
	unrecorded := !p.empty && p.Origin != origin
	var lost map[int32]int64
	if p.Newest > 0 {
		if lost, err = follow.Rewritten(ctx, c.client, c.topic, p.Next, p.Newest); err != nil {
			return err
		}
	}
	if !p.fits(t) || len(lost) > 0 || t.at.Sub(p.Current) > t.reliable {
		c.log.Info("reading a topic from its start", "table", c.table, "topic", c.topic)
		lapsed := c.erase != nil && len(lost) == 0 && p.keepsKeys(t)
		*p = progress{version: p.version, Source: t.source, Pass: t.at.UnixMicro(), Next: t.starts, Current: t.at}
		p.Lapsed = lapsed
		p.Moving = c.settles != nil
	}
	p.Origin = origin
	if unrecorded { // a quiet table may store nothing for an hour
		if err := c.store(ctx, c.db, c.status, p, nil); err != nil {
			return err
		}
	}
	c.goal, c.checked = &t, t.at
	from := make(map[int32]kgo.Offset)
	for part, next := range p.Next {
		from[part] = kgo.NewOffset().At(next)
	}
	c.client.AddConsumePartitions(map[string]map[int32]kgo.Offset{c.topic: from})
	return nil
}

// copyBatch stores the records that arrive within a beat, if any.
func (c *copier) copyBatch(ctx context.Context) error {
	polling, cancel := context.WithTimeout(ctx, c.beat)
	defer cancel()
	// A transaction writes only the last record of each key, so it pays to gather records.
	var records []*kgo.Record
	for len(records) < c.batch && polling.Err() == nil {
		fetches := c.client.PollRecords(polling, c.batch-len(records))
		for _, failed := range fetches.Errors() {
			if !errors.Is(failed.Err, polling.Err()) {
				return c.readFailed(ctx, failed.Err)
			}
		}
		records = append(records, fetches.Records()...)
	}
	moving := c.progress.Moving
	statements, err := c.changes(records, &c.progress)
	if moving != c.progress.Moving {
		c.goal = nil // it may be from before the last move
	}
	if err != nil || len(statements) == 0 {
		return errors.Join(err, ctx.Err())
	}
	if err := c.checkPartitions(ctx); err != nil {
		return err
	}
	if slices.ContainsFunc(records, c.refills) {
		c.emptied = nil
		c.status.log.Warn(refilling)
	}
	c.status.waits(records)
	began := time.Now()
	if err := c.store(ctx, c.db, c.status, &c.progress, statements); err != nil {
		return err
	}
	c.batch = nextBatch(len(records), time.Since(began))
	c.status.stored()
	return nil
}

// refills reports whether a record brings back a row that an empty table has had.
func (c *copier) refills(r *kgo.Record) bool {
	if r.Offset >= c.emptied[r.Partition] || r.Attrs.IsControl() {
		return false
	}
	_, values, _ := c.row(r, len(c.progress.Next))
	return values != nil
}

// checkPartitions returns errReplaced if the tombstones just read may belong to keys that have moved to new partitions.
func (c *copier) checkPartitions(ctx context.Context) error {
	if c.settles == nil {
		return nil
	}
	topics, err := listTopics(ctx, c.client, c.topic)
	if err != nil {
		return err
	}
	if len(topics) != 1 || len(topics[0].Partitions) != len(c.progress.Next) {
		return errReplaced
	}
	return nil
}

// readFailed returns the error for a failed fetch. If Kafka has lost records that the mirror holds, it also makes
// the next copier begin a new pass, for which the offsets might look valid again.
func (c *copier) readFailed(ctx context.Context, err error) error {
	var lost *kgo.ErrDataLoss
	if errors.As(err, &lost) || errors.Is(err, kerr.OffsetOutOfRange) {
		c.progress.Source = ""
		err = errors.Join(err, c.store(ctx, c.db, c.status, &c.progress, nil))
	}
	return fmt.Errorf("read the topic: %w", err)
}

// check notes when the mirror is current, ends a pass, and notices that the topic was replaced.
func (c *copier) check(ctx context.Context) error {
	p := &c.progress
	if c.goal != nil && p.reached(c.goal.ends) {
		goal := c.goal
		c.goal = nil
		if err := c.caughtUp(ctx, goal); err != nil {
			return err
		}
		c.status.current(goal.at)
		return nil
	}
	if time.Since(c.checked) < checkEvery*c.beat {
		return nil
	}
	t, err := c.describe(ctx)
	if err != nil {
		return err
	}
	if !p.fits(t) || p.Swept && t.at.Sub(p.Current) > t.reliable {
		return errReplaced
	}
	c.checked = t.at
	if c.goal == nil {
		c.goal = &t
	} else {
		c.status.behind(unreadRecords)
	}
	return c.checkProgress(ctx)
}

// checkProgress notices that a failover has undone transactions, even if no record comes that would be stored.
func (c *copier) checkProgress(ctx context.Context) error {
	if !c.db.server {
		return nil
	}
	stored, err := c.storedProgress(ctx, c.db, c.status)
	if err == nil && stored.version != c.progress.version {
		return errors.New(offsetsChanged)
	}
	return err
}

// recentGoal is less than the time for which compaction spares new records. The last record of a key before an older
// goal may have given way to one beyond it, so the pass may not have seen a key that was never erased.
const recentGoal = 20 * time.Second

// caughtUp records that the mirror holds everything that was committed at the time of the goal.
func (c *copier) caughtUp(ctx context.Context, goal *extent) error {
	p, at := &c.progress, goal.at
	inDoubt := p.Lapsed && time.Since(at) > recentGoal
	switch {
	case !p.Swept && !p.Moving && !inDoubt && at.Sub(time.UnixMicro(p.Pass)) >= sweepAfter*c.beat:
		p.Swept, p.Current = true, at
		if err := c.store(ctx, c.db, c.status, p, c.sweep(p)); err != nil {
			return err
		}
		c.log.Info("a table is complete", "table", c.table)
	case at.Sub(p.Current) > min(time.Hour, goal.reliable/4): // seldom, because a write locks readers out of DuckDB
		p.Current = at
		return c.store(ctx, c.db, c.status, p, nil)
	}
	return nil
}

// extent describes a topic at one time.
type extent struct {
	at           time.Time
	reliable     time.Duration   // how long the mirror may rely on tombstones
	source       string          // as in progress
	starts, ends map[int32]int64 // each partition's first offset and last stable offset
}

func (c *copier) describe(ctx context.Context) (extent, error) {
	t := extent{at: time.Now().UTC(), starts: make(map[int32]int64), ends: make(map[int32]int64)}
	admin := kadm.NewClient(c.client)
	topics, err := admin.ListTopics(ctx, c.topic)
	if err = errors.Join(err, topics.Error()); err != nil {
		return t, fmt.Errorf("describe the topic: %w", err)
	}
	t.source = fmt.Sprintf("%x/%d", [16]byte(topics[c.topic].ID), len(topics[c.topic].Partitions))
	starts, err := admin.ListStartOffsets(ctx, c.topic)
	if err = errors.Join(err, starts.Error()); err != nil {
		return t, fmt.Errorf("list first offsets: %w", err)
	}
	ends, err := admin.ListCommittedOffsets(ctx, c.topic)
	if err = errors.Join(err, ends.Error()); err != nil {
		return t, fmt.Errorf("list last stable offsets: %w", err)
	}
	starts.Each(func(o kadm.ListedOffset) { t.starts[o.Partition] = o.Offset })
	ends.Each(func(o kadm.ListedOffset) { t.ends[o.Partition] = o.Offset })
	t.reliable, err = c.reliableFor(ctx, admin)
	return t, err
}

// reliableFor returns how long the mirror may rely on tombstones. It does not ask again after a denial, since the
// brokers log each one.
func (c *copier) reliableFor(ctx context.Context, admin *kadm.Client) (_ time.Duration, err error) {
	var configs kadm.ResourceConfigs
	if !c.denied {
		configs, err = admin.DescribeTopicConfigs(ctx, c.topic)
	}
	if errors.Is(err, kerr.TopicAuthorizationFailed) {
		c.denied = true
		c.log.Warn("assuming that a topic keeps tombstones for a day: grant this program's Kafka user DescribeConfigs on it, and restart the program", "topic", c.topic)
	} else if err != nil {
		return 0, fmt.Errorf("read the topic's settings: %w", err)
	}
	return kclient.TombstonesReliable(configs, c.topic, c.tombstones), nil
}
