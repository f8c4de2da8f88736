package member

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
)

// offsets returns the next offset of each task that no other process has taken over.
func (m *member) offsets() map[int32]int64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := make(map[int32]int64, len(m.running))
	for p, r := range m.running {
		if at, ok := r.task.Progress.Position(); ok && !r.revoked && !r.task.Relieved.Load() {
			all[p] = at
		}
	}
	return all
}

// taskNotes returns the notes of a task that can change while its offset does not.
func (m *member) taskNotes(t *task.Task) offsetmeta.Offset {
	p := &t.Progress
	noted := offsetmeta.Offset{
		Losses: t.Losses.All(), Behind: t.Losses.Behind(), Trim: t.Trim(), Obstacle: t.TopicSet.Obstacle(m.info.Topic),
		Final: p.Final.Get(), Sent: p.Sent.Get(), Keys: p.Keys.Get(), Hold: p.Hold.Get(), Crowded: p.Crowded.Get(),
	}
	if t.Partition == 0 {
		noted.Bytes = t.TopicSet.SizeLimits(m.info.Topic)
		noted.Retention = retention.Of(t.TopicSet.Configs(), m.info.Topic)
		noted.Refused = m.info.Trims && t.TopicSet.Refused(m.info.Topic)
	}
	if waited := p.Waited(); waited >= offsetmeta.LongWait {
		noted.Waits = waited.Truncate(time.Second)
	}
	return noted
}

// notesOf returns all notes of a task's offset in a topic. [task.Recall] must come first.
func (m *member) notesOf(t *task.Task, topicID [16]byte) offsetmeta.Offset {
	noted := m.taskNotes(t)
	noted.Admin = m.groups.AdminAddr
	noted.Topic = hex.EncodeToString(topicID[:])
	noted.Same = m.info.Same
	noted.Read = m.readAddr()
	if t.Partition == 0 {
		noted.Fleet = m.env.TopicSet.Fleet
	}
	return noted
}

// readAddr returns the address at which gateways read from the stage, or "" if they do not.
func (m *member) readAddr() string {
	host, port, err := net.SplitHostPort(m.groups.AdminAddr)
	if !m.info.Reads || err != nil {
		return ""
	}
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host = m.groups.Peers.Host
	}
	return net.JoinHostPort(host, port)
}

// commitOffsets commits the offsets of the group. Tasks resume from their positions, and not from these offsets,
// which are read by gateways, by tools that measure lag, and by any other program that takes the group over. Three
// safeguards rest on them too, and deleting the group disarms all three: VIEWER waits for lost pairs, a starting
// processor checks the fleet's names, and losses are remembered.
func (m *member) commitOffsets(ctx context.Context, offsets map[int32]int64) error {
	id, generation := m.cl.GroupMetadata()
	if id == "" || generation < 0 {
		return nil // not in the group
	}
	return m.commitAs(ctx, id, generation, offsets)
}

// commitAs commits offsets as a given member. If the group has no members, Kafka also accepts offsets from a client
// outside the group. Such a client passes an empty id and the generation -1.
func (m *member) commitAs(ctx context.Context, id string, generation int32, offsets map[int32]int64) error {
	m.mu.Lock()
	tasks := m.tasksThat(func(r *runningTask) bool {
		_, has := offsets[r.task.Partition]
		return has && r.task.Leads()
	})
	m.mu.Unlock()
	// The commit replaces the notes of the tasks' predecessors.
	if err := task.Recall(ctx, tasks...); err != nil || len(tasks) == 0 {
		return err
	}
	topic := kmsg.NewOffsetCommitRequestTopic()
	// The request's version decides whether the topic's name or its id is sent.
	topic.Topic, topic.TopicID = m.info.Topic, m.env.TopicID(m.info.Topic)
	for _, t := range tasks {
		p := t.Partition
		metadata := m.notesOf(t, topic.TopicID).String()
		partition := kmsg.NewOffsetCommitRequestTopicPartition()
		partition.Partition, partition.Offset, partition.Metadata = p, offsets[p], &metadata
		topic.Partitions = append(topic.Partitions, partition)
	}
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	// The client's own commit waits for the end of a rebalance, behind a lock
	// that no context can interrupt. So send a raw request. During a rebalance it
	// may be refused, but then the next commit makes up for it.
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Group, req.MemberID, req.Generation = m.info.ConsumerGroup, id, generation
	req.Topics = append(req.Topics, topic)
	resp, err := req.RequestWith(ctx, m.cl)
	if err != nil {
		return fmt.Errorf("commit offsets of group %s: %w", m.info.ConsumerGroup, err)
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			err = errors.Join(err, kerr.ErrorForCode(p.ErrorCode))
		}
	}
	return err
}

// changingNotes returns the notes that can change while the offsets do not.
func (m *member) changingNotes() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	var all strings.Builder
	for _, t := range m.tasksOf() {
		all.WriteString(m.taskNotes(t).String() + ";")
	}
	return all.String()
}

// run commits the offsets whenever they, their notes or the group have changed, and otherwise at [every.OffsetRefresh].
// It returns when ctx is done.
func (m *member) run(ctx context.Context) {
	var last string  // describes the last commit
	var at time.Time // when that was
	for wait.Sleep(ctx, max(every.OffsetCommit, m.groups.Leisure)) {
		offsets := m.offsets()
		id, generation := m.cl.GroupMetadata()
		now := fmt.Sprint(id, generation, offsets, m.changingNotes())
		if now == last && time.Since(at) < every.OffsetRefresh {
			continue
		}
		if err := m.commitOffsets(ctx, offsets); err != nil {
			if ctx.Err() == nil {
				m.env.Log.Debug("cannot commit offsets", "group", m.info.ConsumerGroup, "err", err)
			}
			now = ""
		}
		last, at = now, time.Now()
	}
}
