package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/race"
)

// boundTimeouts sets the brokers' bounds for the timeouts of sessions and transactions, in milliseconds.
func (s *storage) boundTimeouts(leastSession, mostSession, mostTransaction string) {
	s.t.Helper()
	_, err := kadm.NewClient(s.cl).AlterBrokerConfigs(s.t.Context(), []kadm.AlterConfig{
		{Name: "group.min.session.timeout.ms", Value: &leastSession},
		{Name: "group.max.session.timeout.ms", Value: &mostSession},
		{Name: "transaction.max.timeout.ms", Value: &mostTransaction},
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

// hideBrokerSettings makes Kafka refuse requests for the settings of a broker.
func (s *storage) hideBrokerSettings() {
	s.cluster.ControlKey(int16(kmsg.DescribeConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.cluster.KeepControl()
		asked := r.(*kmsg.DescribeConfigsRequest).Resources[0]
		if asked.ResourceType != kmsg.ConfigResourceTypeBroker {
			return nil, nil, false
		}
		resp := r.ResponseKind().(*kmsg.DescribeConfigsResponse)
		resp.Resources = []kmsg.DescribeConfigsResponseResource{{
			ResourceType: asked.ResourceType, ResourceName: asked.ResourceName,
			ErrorCode: kerr.ClusterAuthorizationFailed.Code,
		}}
		return resp, nil, true
	})
}

// If the brokers refuse the default timeouts, a processor adopts timeouts that they allow, logs
// one line for each timeout, and counts likes as usual.
func TestDefaultTimeoutsFollowTheBrokers(t *testing.T) {
	race.SkipSlow(t)
	for _, tc := range []struct {
		name, least, most    string
		hidden               bool
		session, transaction string
	}{
		{"the brokers demand a longer session timeout", "12000", "13000", false, "12s", "4s"},
		{"the brokers demand a shorter session timeout", "1000", "4000", false, "4s", "4s"},
		{"a longer session timeout, found without the brokers' settings", "12000", "60000", true, "15s", "3s"},
		{"a shorter session timeout, found without the brokers' settings", "1000", "4000", true, "3s", "3s"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newStorage(t)
				s.boundTimeouts(tc.least, tc.most, "4000")
				if tc.hidden {
					s.hideBrokerSettings()
				}
				s.start()
				s.like("cat", 3)
				time.Sleep(30 * time.Second)
				s.want("cat", 3)
				s.wantLine("setting=COUNTER_SESSION_TIMEOUT refused=6s timeout="+tc.session, 1)
				s.wantLine("setting=COUNTER_TRANSACTION_TIMEOUT refused=10s timeout="+tc.transaction, 1)
				s.wantLine("_TIMEOUT", 2)
			})
		})
	}
}

// If none of the timeouts that the processor tries is within the brokers' bounds, the log names the setting once.
func TestNoSessionTimeoutFits(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		s := newStorage(t)
		s.boundTimeouts("7000", "8000", "900000")
		s.hideBrokerSettings()
		s.start()
		time.Sleep(30 * time.Second)
		s.wantLine("set COUNTER_SESSION_TIMEOUT", 1)
		s.stop()
		s.cfg.SessionTimeout = 7 * time.Second
		s.start()
		s.like("cat", 3)
		time.Sleep(30 * time.Second)
		s.want("cat", 3)
	})
}
