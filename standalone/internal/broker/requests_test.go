package broker

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// The tests of package keepalive show what these heartbeats are good for.
func TestJoiningMemberGetsAHeartbeat(t *testing.T) {
	t.Parallel()
	b := open(t, t.TempDir())
	heartbeats := make(chan string, 1)
	cluster := b.running.cluster
	cluster.ControlKey(kmsg.Heartbeat.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		cluster.DropControl()
		heartbeats <- req.(*kmsg.HeartbeatRequest).MemberID
		return nil, nil, false
	})
	cl, join := b.client(), kmsg.NewPtrJoinGroupRequest()
	join.Group, join.SessionTimeoutMillis = "group", int32(patience.Milliseconds())
	join.ProtocolType, join.Protocols = "test", []kmsg.JoinGroupRequestProtocol{{Name: "test"}}
	for range 2 { // the first answer has only the member's id
		resp, err := join.RequestWith(t.Context(), cl)
		must(t, err)
		join.MemberID = resp.MemberID
	}
	select {
	case member := <-heartbeats:
		if member != join.MemberID {
			t.Errorf("the heartbeat is for %q, want %q", member, join.MemberID)
		}
	case <-time.After(patience):
		t.Error("the broker has sent no heartbeat for the member")
	}
}
