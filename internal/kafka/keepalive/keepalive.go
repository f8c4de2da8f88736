// Package keepalive makes kfake time the sessions of a consumer group's members as Kafka does.
//
// A member sends no heartbeats while it waits for the answer to JoinGroup or SyncGroup. Kafka therefore keeps such a
// member alive, and starts its session timer with the answer. kfake differs in two ways:
//
//   - The timer runs on while the member waits. If it expires, kfake drops the member, and never answers it.
//   - A new member may get no timer if its connection closes before the answer. So it stays, although it is dead.
//
// Together, they can keep a group from ever finishing a rebalance. The living members are dropped while they wait for
// the dead one, and each member that is dropped or joins again restarts the deadline of the rebalance.
//
// A heartbeat starts the timer anew, so a [Keeper] corrects both faults by sending heartbeats for waiting members.
package keepalive

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/kclient"
)

// interval is the time between two heartbeats for a member. A session may last that much longer than in Kafka.
const interval = 250 * time.Millisecond

// A Keeper sends heartbeats for the members that wait for a kfake cluster.
type Keeper struct {
	cluster *kfake.Cluster
	client  *kgo.Client

	mu      sync.Mutex      // keeps a goroutine from starting after Close
	ctx     context.Context //nolint:containedctx // canceled by Close
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// New returns a keeper that connects to the cluster with dial. It must be closed before the cluster.
func New(cluster *kfake.Cluster, dial func(ctx context.Context, network, address string) (net.Conn, error)) (
	*Keeper, error,
) {
	client, err := kclient.New(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.Dialer(dial),
		kgo.ClientID("keepalive"))
	if err != nil {
		return nil, fmt.Errorf("create a client for heartbeats: %w", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	return &Keeper{cluster: cluster, client: client, ctx: ctx, cancel: cancel}, nil
}

// Close ends all heartbeats, and waits for them.
func (k *Keeper) Close() {
	k.mu.Lock()
	k.cancel()
	k.mu.Unlock()
	k.running.Wait()
	k.client.Close()
}

// wait is a member's wait for an answer. It lasts as long as the group has this state and this generation.
type wait struct {
	group, member string
	state         string
	generation    int32
}

// Observe takes a request before kfake handles it, so it belongs in a control function. It ignores all requests but
// JoinGroup and SyncGroup.
func (k *Keeper) Observe(req kmsg.Request) {
	switch req := req.(type) {
	case *kmsg.JoinGroupRequest:
		// A join without an id only asks for one, unless the member is static or its client is very old.
		if group := k.cluster.GroupInfo(req.Group); group != nil && req.MemberID != "" {
			k.start(wait{req.Group, req.MemberID, "PreparingRebalance", group.Epoch})
		}
	case *kmsg.SyncGroupRequest:
		k.start(wait{req.Group, req.MemberID, "CompletingRebalance", req.Generation})
	}
}

func (k *Keeper) start(w wait) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.ctx.Err() == nil {
		k.running.Go(func() { k.keep(w) })
	}
}

// keep sends heartbeats while a member waits, and one afterward, which starts the timer of a member that has died.
func (k *Keeper) keep(w wait) {
	for {
		select {
		case <-time.After(interval):
		case <-k.ctx.Done():
			return
		}
		group := k.cluster.GroupInfo(w.group)
		if group == nil {
			return
		}
		req := kmsg.NewPtrHeartbeatRequest()
		req.Group, req.MemberID, req.Generation = w.group, w.member, group.Epoch
		resp, err := req.RequestWith(k.ctx, k.client)
		if err == nil && resp.ErrorCode == kerr.IllegalGeneration.Code {
			continue // a rebalance has just finished, so this heartbeat has not counted
		}
		if group.State != w.state || group.Epoch != w.generation {
			return
		}
	}
}
