package transaction

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// topics holds what a producer knows about the topics that it writes to.
type topics struct {
	cl     *kgo.Client
	byName map[string]*topic
	asked  time.Time     // when the leaders were looked up; zero forces a new look-up
	shared *Leaders      // may be nil
	early  time.Duration // by which they expire sooner, so that one producer asks before the others do
}

type topic struct {
	id      [16]byte // zero if the brokers do not support topic ids
	leaders map[int32]leader
}

type leader struct {
	broker, epoch int32
}

// topicsFor is how long the producer caches the leaders. The cache must expire, because a
// failed write does not reveal every change: if a broker has lost the leadership and
// regained it, writes still succeed, but the cached leader epoch is out of date.
const topicsFor = 10 * time.Second

// errReplaced is the error for a topic whose id has changed. What a task writes depends on
// what it wrote earlier, and the new topic lacks those records. So the producer must not
// write to the new topic. Before Kafka 4.1, a produce request identifies its topic by name,
// not by id. Such old brokers accept writes to the new topic, so the producer notices the
// new id only when it next looks up the leaders, within topicsFor.
var errReplaced = fmt.Errorf("the topic was deleted and created again: %w", kerr.UnknownTopicID)

// forget makes the next call of locate ask the brokers.
func (t *topics) forget() { t.asked = time.Time{} }

// byLeader groups located partitions by their leaders, and keeps their order.
func (t *topics) byLeader(partitions []*Partition) map[int32][]*Partition {
	all := make(map[int32][]*Partition, 1)
	for _, p := range partitions {
		l, _ := t.leader(p)
		all[l.broker] = append(all[l.broker], p)
	}
	return all
}

// locate makes sure that the leaders of the partitions are known.
func (t *topics) locate(ctx context.Context, partitions []*Partition) error {
	known := time.Since(t.asked) < topicsFor-t.early
	for _, p := range partitions {
		_, ok := t.leader(p)
		known = known && ok
	}
	if known || len(partitions) == 0 {
		return nil
	}
	found, err := t.lookUp(ctx, partitions)
	if err != nil {
		return fmt.Errorf("find the leaders: %w", err)
	}
	resp := found.resp
	for _, other := range t.byName {
		clear(other.leaders) // the leaders of other topics are looked up when they are needed
	}
	t.asked = found.asked
	failed := make(map[string]error)
	for i := range resp.Topics {
		if listed := &resp.Topics[i]; listed.Topic != nil {
			failed[*listed.Topic] = t.learn(listed)
		}
	}
	for _, p := range partitions {
		if err := failed[p.topic]; err != nil {
			return p.failed(err)
		} else if _, ok := t.leader(p); !ok {
			return p.failed(whyNoLeader(resp, p))
		}
	}
	return nil
}

// lookUp asks for the topics of the partitions. Unless the leaders were forgotten, another producer's answer will do.
func (t *topics) lookUp(ctx context.Context, partitions []*Partition) (lookUp, error) {
	var names []kmsg.MetadataRequestTopic
	var key strings.Builder
	for i, p := range partitions { // sorted by topic
		if i == 0 || p.topic != partitions[i-1].topic {
			names = append(names, kmsg.MetadataRequestTopic{Topic: &p.topic})
			key.WriteString(p.topic + " ")
		}
	}
	if found, ok := t.shared.recent(key.String(), t.asked); ok && !t.asked.IsZero() {
		return found, nil
	}
	asked := time.Now()
	resp, err := askAny(ctx, func(ctx context.Context) (*kmsg.MetadataResponse, error) {
		req := kmsg.NewPtrMetadataRequest()
		req.Topics = names
		return req.RequestWith(ctx, t.cl)
	})
	if err != nil {
		return lookUp{}, err
	}
	found := lookUp{asked, resp}
	t.shared.share(key.String(), found)
	return found, nil
}

func (t *topics) learn(listed *kmsg.MetadataResponseTopic) error {
	if err := kerr.ErrorForCode(listed.ErrorCode); err != nil {
		return err
	}
	known := t.byName[*listed.Topic]
	if known == nil {
		known = &topic{id: listed.TopicID, leaders: make(map[int32]leader)}
		t.byName[*listed.Topic] = known
	}
	if known.id != listed.TopicID {
		return errReplaced
	}
	for _, p := range listed.Partitions {
		if p.Leader != noBroker {
			known.leaders[p.Partition] = leader{p.Leader, p.LeaderEpoch}
		}
	}
	return nil
}

func (t *topics) leader(p *Partition) (leader, bool) {
	known := t.byName[p.topic]
	if known == nil {
		return leader{}, false
	}
	l, ok := known.leaders[p.number]
	return l, ok
}

// whyNoLeader returns the error for a partition that has no leader in a response.
func whyNoLeader(resp *kmsg.MetadataResponse, p *Partition) error {
	for _, t := range resp.Topics {
		for _, listed := range t.Partitions {
			if t.Topic != nil && *t.Topic == p.topic && listed.Partition == p.number {
				return kerr.LeaderNotAvailable
			}
		}
	}
	return kerr.UnknownTopicOrPartition
}
