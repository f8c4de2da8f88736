package member_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
)

// boundTimeouts sets the brokers' bounds for the timeouts of sessions and transactions, in milliseconds.
func boundTimeouts(s *pipelinetest.Storage, leastSession, mostSession, mostTransaction string) {
	s.T.Helper()
	_, err := kadm.NewClient(s.Client).AlterBrokerConfigs(s.T.Context(), []kadm.AlterConfig{
		{Name: "group.min.session.timeout.ms", Value: &leastSession},
		{Name: "group.max.session.timeout.ms", Value: &mostSession},
		{Name: "transaction.max.timeout.ms", Value: &mostTransaction},
	})
	if err != nil {
		s.T.Fatal(err)
	}
}

// hideBrokerSettings makes Kafka refuse requests for the settings of a broker.
func hideBrokerSettings(s *pipelinetest.Storage) {
	s.Kafka.ControlKey(int16(kmsg.DescribeConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.Kafka.KeepControl()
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
				s := pipelinetest.NewStorage(t)
				boundTimeouts(s, tc.least, tc.most, "4000")
				if tc.hidden {
					hideBrokerSettings(s)
				}
				s.Start()
				s.Like("cat", 3)
				time.Sleep(30 * time.Second)
				s.Want("cat", 3)
				s.WantLine("setting=COUNTER_SESSION_TIMEOUT refused=6s timeout="+tc.session, 1)
				s.WantLine("setting=COUNTER_TRANSACTION_TIMEOUT refused=10s timeout="+tc.transaction, 1)
				s.WantLine("_TIMEOUT", 2)
			})
		})
	}
}

// If none of the timeouts that the processor tries is within the brokers' bounds, the log names the setting once.
func TestNoSessionTimeoutFits(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		boundTimeouts(s, "7000", "8000", "900000")
		hideBrokerSettings(s)
		s.Start()
		time.Sleep(30 * time.Second)
		s.WantLine("set COUNTER_SESSION_TIMEOUT", 1)
		s.Stop()
		s.Cfg.SessionTimeout = 7 * time.Second
		s.Start()
		s.Like("cat", 3)
		time.Sleep(30 * time.Second)
		s.Want("cat", 3)
	})
}

// Brokers limit the timeouts of groups and transactions. If the operator has set a
// value outside these limits, the error names the setting to change.
func TestTimeoutsThatBrokersRefuse(t *testing.T) {
	for _, mended := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			cfg, kafka := pipelinetest.New(t)
			kafka.ControlKey(int16(kmsg.JoinGroup), func(r kmsg.Request) (kmsg.Response, error, bool) {
				kafka.KeepControl()
				if r.(*kmsg.JoinGroupRequest).SessionTimeoutMillis >= 10_000 {
					return nil, nil, false
				}
				resp := r.ResponseKind().(*kmsg.JoinGroupResponse)
				resp.ErrorCode = kerr.InvalidSessionTimeout.Code
				return resp, nil, true
			})
			kafka.ControlKey(int16(kmsg.InitProducerID), func(r kmsg.Request) (kmsg.Response, error, bool) {
				kafka.KeepControl()
				if r.(*kmsg.InitProducerIDRequest).TransactionTimeoutMillis <= 5_000 {
					return nil, nil, false
				}
				resp := r.ResponseKind().(*kmsg.InitProducerIDResponse)
				resp.ErrorCode = kerr.InvalidTransactionTimeout.Code
				return resp, nil, true
			})
			health := new(pipelinetest.Health)
			cfg.Health, cfg.SessionTimeout, cfg.TransactionTimeout = health, 10*time.Second, 10*time.Second
			if mended {
				cfg.TransactionTimeout = 5 * time.Second
			}
			stop := pipelinetest.Start(t, cfg)
			time.Sleep(20 * time.Second)
			if why := health.Of("count"); mended && !health.Ready() || !mended && !strings.Contains(why, "set COUNTER_TRANSACTION_TIMEOUT") {
				t.Errorf("valid timeout: %v, problems: %v; want a problem naming the setting only if invalid",
					mended, health)
			}
			stop()
			cfg.SessionTimeout, cfg.Metrics = 100*time.Millisecond, prometheus.NewRegistry() // the least that the setting allows
			if err := pipelinetest.RunFor(t, cfg, 20*time.Second); err != nil {
				t.Fatal(err)
			}
			if why := health.Of("count"); !strings.Contains(why, "set COUNTER_SESSION_TIMEOUT") {
				t.Errorf("health of count is %q, want it to name COUNTER_SESSION_TIMEOUT", why)
			}
		})
	}
}
