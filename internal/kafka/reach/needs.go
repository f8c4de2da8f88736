package reach

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Needs names what a fleet keeps in the cluster. A broker is needed if it leads a partition of one of the topics, or
// coordinates one of the groups or transactions.
type Needs struct {
	Topics []string
	Groups []string
	// Positions are those of the Topics that have a task for each partition. TaskID returns its transactional id.
	Positions []string
	TaskID    func(topic string, partition int32) string
	// Steady has the needed brokers probed all the time, so that all processes notice a failure together.
	Steady bool

	rack string // of the clients, whom the brokers may send to a follower there
}

// The kinds of coordinators.
const (
	ofGroups       = 0
	ofTransactions = 1
)

// Brokers returns the ids of the needed brokers. It leaves out what does not exist, or is hidden from this user.
func (n *Needs) Brokers(ctx context.Context, cl kmsg.Requestor) (map[int32]bool, error) {
	req := kmsg.NewPtrMetadataRequest()
	for _, topic := range n.Topics {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
	}
	layout, err := req.RequestWith(ctx, cl)
	if err != nil {
		return nil, fmt.Errorf("find the leaders: %w", err)
	}
	found, tasks := n.ofTopics(layout)
	for kind, keys := range [][]string{ofGroups: n.Groups, ofTransactions: tasks} {
		if len(keys) == 0 {
			continue
		}
		req := kmsg.NewPtrFindCoordinatorRequest()
		req.CoordinatorType, req.CoordinatorKeys = int8(kind), keys
		resp, err := req.RequestWith(ctx, cl)
		if err != nil {
			return nil, fmt.Errorf("find the coordinators: %w", err)
		}
		for _, c := range resp.Coordinators {
			if c.ErrorCode == 0 {
				found[c.NodeID] = true
			}
		}
		if len(resp.Coordinators) == 0 { // brokers before Kafka 3.0 take no list of keys, so any may be needed
			for _, b := range layout.Brokers {
				found[b.NodeID] = true
			}
		}
	}
	return found, nil
}

// ofTopics returns the brokers that serve the topics, and the transactional ids of the tasks.
func (n *Needs) ofTopics(layout *kmsg.MetadataResponse) (brokers map[int32]bool, tasks []string) {
	near := make(map[int32]bool)
	for _, b := range layout.Brokers {
		near[b.NodeID] = n.rack != "" && b.Rack != nil && *b.Rack == n.rack
	}
	brokers = make(map[int32]bool)
	for _, t := range layout.Topics {
		for _, p := range t.Partitions {
			brokers[p.Leader] = true
			for _, follower := range p.ISR {
				if near[follower] && !near[p.Leader] {
					brokers[follower] = true
				}
			}
			if t.Topic != nil && slices.Contains(n.Positions, *t.Topic) {
				tasks = append(tasks, n.TaskID(*t.Topic, p.Partition))
			}
		}
	}
	return brokers, tasks
}
