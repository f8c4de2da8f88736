package keepalive_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/keepalive"
	"distributed-counter/internal/testing/faketime"
	"distributed-counter/internal/testing/kafkatest"
)

func TestMain(m *testing.M) { faketime.Main(m) }

const session, rebalance = 6 * time.Second, time.Minute

func withCluster(t *testing.T, test func(*testing.T, *kafkatest.Cluster)) {
	synctest.Test(t, func(t *testing.T) {
		cluster := kafkatest.StartInMemory(t)
		keeper, err := keepalive.New(cluster.Cluster, cluster.Net.DialContext)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(keeper.Close)
		cluster.Control(func(req kmsg.Request) (kmsg.Response, error, bool) {
			keeper.Observe(req)
			return nil, nil, false
		})
		test(t, cluster)
	})
}

// member sends only the requests that a test tells it to.
type member struct {
	ctx        context.Context
	client     *kgo.Client
	group, id  string
	generation int32
}

func (m *member) join() error {
	req := kmsg.NewPtrJoinGroupRequest()
	req.Group, req.MemberID = m.group, m.id
	req.SessionTimeoutMillis = int32(session.Milliseconds())
	req.RebalanceTimeoutMillis = int32(rebalance.Milliseconds())
	req.ProtocolType, req.Protocols = "test", []kmsg.JoinGroupRequestProtocol{{Name: "test"}}
	resp, err := req.RequestWith(m.ctx, m.client)
	if err != nil {
		return err
	}
	m.id, m.generation = resp.MemberID, resp.Generation
	if resp.ErrorCode == kerr.MemberIDRequired.Code {
		return m.join()
	}
	return kerr.ErrorForCode(resp.ErrorCode)
}

func (m *member) sync() error {
	req := kmsg.NewPtrSyncGroupRequest()
	req.Group, req.MemberID, req.Generation = m.group, m.id, m.generation
	resp, err := req.RequestWith(m.ctx, m.client)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(resp.ErrorCode)
}

// live sends heartbeats for some time. Whether they counted shows in the group.
func (m *member) live(d time.Duration) {
	for range d / time.Second {
		time.Sleep(time.Second)
		req := kmsg.NewPtrHeartbeatRequest()
		req.Group, req.MemberID, req.Generation = m.group, m.id, m.generation
		_, _ = req.RequestWith(m.ctx, m.client)
	}
}

// begin sends a request, and returns when the member waits for the answer.
func begin(request func() error) <-chan error {
	answer := make(chan error, 1)
	go func() { answer <- request() }()
	synctest.Wait()
	return answer
}

// leaderAndNewcomer returns the leader of a stable group, and a member that has not joined yet.
func leaderAndNewcomer(t *testing.T, cluster *kafkatest.Cluster, group string) (leader, newcomer *member) {
	leader = &member{ctx: t.Context(), client: cluster.Client(), group: group}
	must(t, leader.join())
	must(t, leader.sync())
	return leader, &member{ctx: t.Context(), client: cluster.Client(), group: group}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantMembers(t *testing.T, cluster *kafkatest.Cluster, group, when string, want int) {
	t.Helper()
	if got := len(cluster.GroupInfo(group).Members); got != want {
		t.Fatalf("%s, the group has %d members, want %d", when, got, want)
	}
}

func TestWaitingMembersOutliveTheirSessions(t *testing.T) {
	withCluster(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		leader, follower := leaderAndNewcomer(t, cluster, "group")
		joined := begin(follower.join)
		must(t, leader.join())
		must(t, <-joined)

		synced := begin(follower.sync)
		leader.live(2 * session)
		wantMembers(t, cluster, "group", "while the follower waits for its assignment", 2)
		must(t, leader.sync())
		must(t, <-synced)

		joined = begin(leader.join)
		follower.live(2 * session)
		wantMembers(t, cluster, "group", "while the leader waits for the follower", 2)
		must(t, follower.join())
		must(t, <-joined)

		must(t, leader.sync())
		time.Sleep(session + time.Second)
		wantMembers(t, cluster, "group", "after a session in which nobody waited or sent a heartbeat", 0)
	})
}

// kfake forgets the timer of such a member in half of all cases, at random. So the test tries many groups.
func TestMemberThatDiesWhileItJoinsIsRemoved(t *testing.T) {
	withCluster(t, func(t *testing.T, cluster *kafkatest.Cluster) {
		for i := range 16 {
			group := fmt.Sprint("group-", i)
			leader, newcomer := leaderAndNewcomer(t, cluster, group)
			joined := begin(newcomer.join)
			newcomer.client.Close()
			<-joined
			synctest.Wait()
			must(t, leader.join())
			must(t, leader.sync())
			leader.live(session - time.Second)
			wantMembers(t, cluster, group, "during the dead member's session", 2)
			leader.live(2 * time.Second)
			wantMembers(t, cluster, group, "after the dead member's session", 1)
		}
	})
}
