package fleet_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/testing/kafkatest"
)

// The processors are down for longer than the retention.
func TestStatusAnnouncesAndRemembersALoss(t *testing.T) {
	inPairSite(t, func(s *pairSite) {
		admin := kadm.NewClient(kafkatest.NewClient(s, s.Cfg.Client...))
		inputs := []string{s.Cfg.Topics.Ingestion, "intents"}
		want := func(problems int, text string) {
			s.Helper()
			status, err := s.fleet.Look(s.Context())
			s.Must(err)
			s.Log(status.Warnings)
			if len(status.Problems) != problems || len(status.Warnings) != len(inputs) || !s.warns(text) {
				s.Errorf("problems %v and warnings %v, want one warning for each topic, with %q", status.Problems, status.Warnings, text)
			}
		}
		stop := s.start()
		s.click(pairs.Like, "cat", 5, 2)
		time.Sleep(10 * time.Second)
		stop()
		time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(90 * time.Second)))
		expires := time.Now().Add(time.Hour)
		s.click(pairs.Unlike, "cat", 5, 2)
		s.anonymous("dog", 5)
		_, err := admin.AlterTopicConfigs(s.Context(), []kadm.AlterConfig{{Name: "retention.ms", Value: new("3600000")}}, inputs...)
		s.Must(err)
		time.Sleep(10 * time.Minute)
		want(1, expires.Format("2006-01-02 15:04:"))

		ends, err := admin.ListEndOffsets(s.Context(), inputs...)
		s.Must(err)
		_, err = admin.DeleteRecords(s.Context(), ends.Offsets())
		s.Must(err)
		for range 2 {
			stop = s.start()
			time.Sleep(20 * time.Second)
			want(0, "repeat the erasures")
			stop()
		}
		defer s.start()()
		s.click(pairs.Unlike, "cat", 5, 2)
		s.want = map[string]int64{}
		s.check()
	})
}
