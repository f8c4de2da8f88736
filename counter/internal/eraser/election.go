package eraser

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/kafka/kclient"
)

const (
	// sessionTimeout is how long a killed eraser keeps its successor waiting.
	sessionTimeout = 15 * time.Second
	leaveWithin    = 2 * time.Second
)

// election is a membership in the erasers' group. The member that gets partition 0 is elected. It reads no record
// through the group, and commits no offset.
//
// Each member states its trouble in its user data, which Kafka keeps in memory for "counter status". The balancer needs
// none, since a cooperative member also lists its partitions.
type election struct {
	kgo.GroupBalancer
	topic  string
	client *kgo.Client
	cancel context.CancelFunc // ends the client's requests

	mu      sync.Mutex      // guards the rest
	term    context.Context //nolint:containedctx // it is a signal: nil or ended unless this member is elected
	endTerm context.CancelFunc
	failure error // why the member is not in the group
	trouble string
}

// join joins the group for a topic. Each term ends with ctx at the latest.
func join(ctx context.Context, c *cluster.Cluster, topic, trouble string) (*election, error) {
	e := &election{GroupBalancer: kgo.CooperativeStickyBalancer(), topic: topic, trouble: trouble, endTerm: func() {}}
	assigned := func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
		e.mu.Lock()
		defer e.mu.Unlock()
		e.failure = nil
		if slices.Contains(partitions[topic], 0) {
			e.term, e.endTerm = context.WithCancel(ctx)
		}
	}
	revoked := func(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
		e.mu.Lock()
		defer e.mu.Unlock()
		if slices.Contains(partitions[topic], 0) {
			e.endTerm()
		}
	}
	alive, cancel := context.WithCancel(context.WithoutCancel(ctx))
	client, err := kclient.New(c.Options(
		kgo.WithContext(alive), kgo.WithHooks(e), kgo.AlwaysRetryEOF(),
		kgo.ConsumerGroup(Group(&c.Config)), kgo.SessionTimeout(sessionTimeout), kgo.DisableAutoCommit(),
		kgo.OnPartitionsAssigned(assigned), kgo.OnPartitionsRevoked(revoked), kgo.OnPartitionsLost(revoked),
		kgo.Balancers(e), kgo.ConsumeTopics(topic))...)
	if err != nil {
		cancel()
		return nil, fmt.Errorf("create client: %w", err)
	}
	client.PauseFetchTopics(topic)
	e.client, e.cancel = client, cancel
	return e, nil
}

// troublePrefix begins the user data of a member that has trouble. The text follows.
const troublePrefix = "trouble: "

// JoinGroupMetadata implements [kgo.GroupBalancer].
func (e *election) JoinGroupMetadata(topics []string, assigned map[string][]int32, generation int32) []byte {
	plain := e.GroupBalancer.JoinGroupMetadata(topics, assigned, generation)
	e.mu.Lock()
	defer e.mu.Unlock()
	var meta kmsg.ConsumerMemberMetadata
	if e.trouble == "" || meta.ReadFrom(plain) != nil {
		return plain
	}
	meta.UserData = []byte(troublePrefix + e.trouble)
	return meta.AppendTo(nil)
}

// state tells the group of a change in the member's trouble. That ends no term.
func (e *election) state(trouble string) {
	e.mu.Lock()
	changed := trouble != e.trouble
	e.trouble = trouble
	e.mu.Unlock()
	if changed {
		e.client.ForceRebalance()
	}
}

// Trouble returns why one of the group's members cannot work, or "".
func Trouble(members []kadm.DescribedGroupMember) string {
	for _, m := range members {
		if meta, ok := m.Join.AsConsumer(); ok {
			if trouble, ok := strings.CutPrefix(string(meta.UserData), troublePrefix); ok {
				return trouble
			}
		}
	}
	return ""
}

// OnGroupManageError implements [kgo.HookGroupManageError].
func (e *election) OnGroupManageError(err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.failure = err
}

// elected returns a context that ends when this member is no longer elected. It is nil if the member is not.
func (e *election) elected() (context.Context, error) {
	e.client.PollFetches(nil) //nolint:staticcheck // nil does not wait; the client would keep each error of the group
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.term == nil || e.term.Err() != nil {
		return nil, e.failure
	}
	return e.term, e.failure
}

// leave lets another eraser take over at once.
func (e *election) leave() {
	ctx, cancel := context.WithTimeout(context.Background(), leaveWithin)
	defer cancel()
	_ = e.client.LeaveGroupContext(ctx) // otherwise the session times out
	e.cancel()
	e.client.Close()
}
