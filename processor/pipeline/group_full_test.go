package pipeline_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// If the consumer groups are full, a processor reports the broker's refusal as its reason for not being ready. The
// processor begins to count as soon as it can join the groups.
func TestGroupThatIsFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		health := reports(&s.cfg)
		full := s.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.JoinGroup}, TopLevel: true, Err: kerr.GroupMaxSizeReached, Count: -1})
		s.start()
		s.like("cat", 3)
		time.Sleep(20 * time.Second)
		if why := health.of("count"); !strings.Contains(why, kerr.GroupMaxSizeReached.Error()) {
			t.Errorf("the reason for not being ready is %q, want it to include the broker's error", why)
		}
		full.Remove()
		time.Sleep(time.Minute)
		s.want("cat", 3)
	})
}
